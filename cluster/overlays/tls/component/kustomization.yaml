# Ends TLS at the Ingress, with the certificate in the Secret starling-tls. List it after `ingress`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: Ingress, name: starling}
    patch: |
      - {op: add, path: /spec/tls, value: [{hosts: [the-host-of-the-rule], secretName: starling-tls}]}
      # Traefik would also serve plain HTTP; ingress-nginx redirects it.
      - {op: add, path: /metadata/annotations/traefik.ingress.kubernetes.io~1router.entrypoints, value: websecure}
replacements:
  - source: {kind: Ingress, name: starling, fieldPath: spec.rules.0.host}
    targets: [{select: {kind: Ingress, name: starling}, fieldPaths: [spec.tls.0.hosts.0]}]
