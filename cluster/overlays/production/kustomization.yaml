# An example of several choices together. Copy this folder beside itself, and keep the lines that apply.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../../k8s]
components:
  - ../real-devices/component
  - ../own-database/component
  - ../autoscaler/component
  - ../ingress/component
  - ../tls/component
images:
  - {name: starling, newName: starling, newTag: latest}
