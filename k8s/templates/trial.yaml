{{- if .Values.trial.enabled }}
{{- range $name := list "data" "vault" }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: orleanspim-{{ $name }}
  namespace: {{ $.Release.Namespace }}
  # An uninstall keeps the data and the keys, and the next install under this name continues with them.
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteOnce]
  {{- with $.Values.trial.storageClass }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ $.Values.trial.size }}
---
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: orleanspim-node
  namespace: {{ .Release.Namespace }}
{{ include "orleanspim.trialData" . }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orleanspim-node
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: node
spec:
  replicas: 1
  # Only one node can use a data folder.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: node
  template:
    metadata:
      labels:
        app.kubernetes.io/name: node
        app.kubernetes.io/part-of: orleanspim
        orleanspim/volumes: "true"
      annotations:
        {{- include "orleanspim.scrape" . | nindent 8 }}
        orleanspim/settings: {{ include "orleanspim.trialData" . | sha256sum | quote }}
    spec:
      terminationGracePeriodSeconds: 45
      {{- include "orleanspim.trialPod" . | nindent 6 }}
      containers:
        - name: node
          {{- include "orleanspim.trialContainer" . | nindent 10 }}
          ports:
            - name: http
              containerPort: 8080
            - name: admin
              containerPort: 8081
          {{- include "orleanspim.probes" 2 | nindent 10 }}
---
{{ include "orleanspim.gatewayService" (dict "name" "gateway" "pods" "node" "namespace" .Release.Namespace) }}
---
{{ include "orleanspim.adminService" (dict "pods" "node" "namespace" .Release.Namespace) }}
---
# The template from which k8s/scripts/pim.sh runs the doctor and the recoveries.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orleanspim-recovery
  namespace: {{ .Release.Namespace }}
spec:
  suspend: true
  schedule: "0 0 1 1 *"
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/name: recovery
    spec:
      backoffLimit: 0
      ttlSecondsAfterFinished: 604800
      template:
        metadata:
          labels:
            app.kubernetes.io/name: recovery
            orleanspim/volumes: "true"
        spec:
          restartPolicy: Never
          {{- include "orleanspim.runsWhileStopped" . | nindent 10 }}
          {{- include "orleanspim.trialPod" . | nindent 10 }}
          containers:
            - name: pim
              command: [dotnet, /app/pim/pim.dll]
              args: [doctor]
              {{- include "orleanspim.trialContainer" . | nindent 14 }}
{{- end }}
