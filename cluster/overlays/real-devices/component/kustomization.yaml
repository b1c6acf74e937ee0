# Leaves out the simulated devices.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: '{$patch: delete, apiVersion: apps/v1, kind: Deployment, metadata: {name: starling-simulator, namespace: starling}}'
  - patch: '{$patch: delete, apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: starling-simulator, namespace: starling}}'
