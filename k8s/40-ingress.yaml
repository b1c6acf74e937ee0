# Exposes the dashboard and the API. Keys travel in clear text until a certificate is set (see `tls` below).
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: starling
  namespace: starling
  labels: {app.kubernetes.io/name: starling, app.kubernetes.io/part-of: starling}
  annotations:
    # Without these, ingress-nginx buffers the stream and rejects large bodies. Traefik (k3s) needs none. Both preserve
    # Host and set X-Forwarded-Proto, which the dashboard requires.
    nginx.ingress.kubernetes.io/proxy-buffering: "off"
    nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"
    nginx.ingress.kubernetes.io/proxy-body-size: 33m
spec:
  # The default ingress class applies (`kubectl get ingressclass`). If there is none, ingress-nginx ignores this
  # Ingress until its class is named:
  # ingressClassName: nginx
  # A Secret of type kubernetes.io/tls, as cert-manager makes them (docs/operate/security.md):
  # tls: [{hosts: [iot.k3s.local], secretName: starling-tls}]
  rules:
    - host: iot.k3s.local
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: starling
                port: {name: http}
