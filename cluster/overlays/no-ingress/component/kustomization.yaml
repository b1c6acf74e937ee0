# Leaves out the Ingress. Reach the dashboard with `kubectl -n starling port-forward service/starling 8080:80`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: '{$patch: delete, apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: starling, namespace: starling}}'
