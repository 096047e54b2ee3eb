# Ingress for phones (Gateway API). Each overlay sets its host and class; the Secret orleanspim-tls holds the host's certificate.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: orleanspim
spec:
  gatewayClassName: eg
  listeners:
    - name: https
      protocol: HTTPS
      port: 443
      hostname: pim.example.com
      tls:
        certificateRefs:
          - name: orleanspim-tls
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: orleanspim
spec:
  parentRefs:
    - name: orleanspim
  rules:
    - backendRefs:
        - name: orleanspim-gateway
          port: 80
      timeouts:
        # No timeout: a 2 GiB archive uploads at the client's speed, and is answered only after the import. Many proxies default to 15 s.
        request: 0s
