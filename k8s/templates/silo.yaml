{{- if not .Values.trial.enabled }}
{{ include "orleanspim.silos" (dict "root" . "name" "silo" "image" (include "orleanspim.image" .) "replicas" .Values.silo.replicas) }}
---
# The identities of the regions trust this service account.
{{ include "orleanspim.account" (dict "name" "silo" "namespace" .Release.Namespace) }}
---
# Gateways discover silos through this service.
apiVersion: v1
kind: Service
metadata:
  name: orleanspim-silo
  namespace: {{ .Release.Namespace }}
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: silo
  ports:
    - name: orleans
      port: 30000
      targetPort: orleans
---
{{ include "orleanspim.adminService" (dict "pods" "silo" "namespace" .Release.Namespace "hasTls" .Values.mutualTls) }}
{{- end }}
