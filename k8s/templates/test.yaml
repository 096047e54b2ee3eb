# `helm test` stores and reads a contact through the gateways' Service.
{{- $hasTls := and .Values.mutualTls (not .Values.trial.enabled) }}
apiVersion: v1
kind: Pod
metadata:
  name: orleanspim-test
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: test
    {{- if .Values.trial.enabled }}
    orleanspim/volumes: "true"
    {{- end }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  {{- include (ternary "orleanspim.trialPod" "orleanspim.pod" .Values.trial.enabled) . | nindent 2 }}
  containers:
    - name: pim
      command: [dotnet, /app/pim/pim.dll]
      {{- if $hasTls }}
      args: [smoke-test, "http://orleanspim-gateway", --url, "https://orleanspim-admin:8443", --ca-file, /certificates/ca.crt]
      {{- else }}
      args: [smoke-test, "http://orleanspim-gateway", --url, "http://orleanspim-admin:8081"]
      {{- end }}
      {{- if .Values.trial.enabled }}
      {{- include "orleanspim.trialContainer" . | nindent 6 }}
      {{- else }}
      image: {{ include "orleanspim.image" . }}
      env:
        - name: PIM_ADMIN_TOKEN
          valueFrom:
            secretKeyRef:
              name: {{ .Values.secrets.silo }}
              key: Pim__Admin__Token
      resources:
        requests:
          cpu: 50m
          memory: 128Mi
        limits:
          memory: 512Mi
      {{- include "orleanspim.containerSecurity" . | nindent 6 }}
      {{- end }}
  {{- if $hasTls }}
      volumeMounts: {{- include "orleanspim.certificateMount" . | nindent 8 }}
  volumes:
    - name: cluster-certificate
      secret:
        secretName: {{ .Values.secrets.clusterCertificate }}
        items:
          - {key: ca.crt, path: ca.crt}
  {{- end }}
{{- if not .Values.trial.enabled }}
{{- range $pods, $port := dict "silo" (ternary 8443 8081 $hasTls) "gateway" 8080 }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleanspim-test-to-{{ $pods }}
  namespace: {{ $.Release.Namespace }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: test
  policyTypes:
    - Egress
  egress:
    - to:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [{{ $pods }}, {{ $pods }}-canary]}
      ports:
        - port: {{ $port }}
          protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleanspim-{{ $pods }}-from-test
  namespace: {{ $.Release.Namespace }}
spec:
  podSelector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [{{ $pods }}, {{ $pods }}-canary]}
  policyTypes:
    - Ingress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: test
      ports:
        - port: {{ $port }}
          protocol: TCP
{{- end }}
{{- end }}
