# Scales between three and ten nodes by CPU use.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [../../../../k8s/optional]
