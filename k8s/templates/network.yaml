{{- if not .Values.trial.enabled }}
# Deny all traffic except as allowed below. The policy orleanspim-outbound also allows mail, push messages and external calendars.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleanspim-deny
  namespace: {{ .Release.Namespace }}
spec:
  podSelector: {}
  policyTypes:
    - Ingress
    - Egress
---
# All pods may reach DNS, and a trace collector in this Kubernetes cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleanspim-names
  namespace: {{ .Release.Namespace }}
spec:
  podSelector: {}
  policyTypes:
    - Egress
  egress:
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
    - to:
        - namespaceSelector: {}
      ports:
        - port: 4317
          protocol: TCP
        - port: 4318
          protocol: TCP
---
# Only pods that need the regions may reach them (HTTPS) and the instance metadata endpoint that provides their identity.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleanspim-regions
  namespace: {{ .Release.Namespace }}
spec:
  podSelector:
    matchLabels:
      orleanspim/regions: "true"
  policyTypes:
    - Egress
  egress:
    - ports:
        {{- include "orleanspim.storagePorts" . | trim | nindent 8 }}
    - to:
        - ipBlock:
            cidr: 169.254.169.254/32
      ports:
        - port: 80
          protocol: TCP
---
# The collector's pod runs a full silo, so it has the same rules.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleanspim-silo
  namespace: {{ .Release.Namespace }}
spec:
  podSelector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [silo, silo-canary, collector]}
  policyTypes:
    - Ingress
    - Egress
  ingress:
    # From other silos.
    - from:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [silo, silo-canary, collector]}
      ports:
        - port: 11111
          protocol: TCP
    # From gateways only.
    - from:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [gateway, gateway-canary]}
      ports:
        - port: 30000
          protocol: TCP
    # Operators and Prometheus.
    - from:
        {{- include "orleanspim.operators" . | nindent 8 }}
      ports:
        - port: 8081
          protocol: TCP
        {{- if .Values.mutualTls }}
        - port: 8443
          protocol: TCP
        {{- end }}
  egress:
    - to:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [silo, silo-canary, collector]}
      ports:
        - port: 11111
          protocol: TCP
    # Silos monitor the vault process.
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ .Values.vault.namespace }}
      ports:
        - port: 8081
          protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleanspim-gateway
  namespace: {{ .Release.Namespace }}
spec:
  podSelector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [gateway, gateway-canary]}
  policyTypes:
    - Ingress
    - Egress
  ingress:
    # From the proxy. The client address that it forwards is trusted.
    - from:
        {{- include "orleanspim.namespaces" (dict "label" "orleanspim/ingress" "name" .Values.ingress.namespace) | nindent 8 }}
      ports:
        - port: 8080
          protocol: TCP
    # During a rollout, gateways pass requests to each other.
    - from:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [gateway, gateway-canary]}
      ports:
        - port: 8080
          protocol: TCP
    - from:
        {{- include "orleanspim.operators" . | nindent 8 }}
      ports:
        - port: 8081
          protocol: TCP
  egress:
    - to:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [silo, silo-canary, collector]}
      ports:
        - port: 30000
          protocol: TCP
    - to:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [gateway, gateway-canary]}
      ports:
        - port: 8080
          protocol: TCP
{{- end }}
