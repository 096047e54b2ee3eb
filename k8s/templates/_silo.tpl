{{/* The Deployment of the silos. Takes `root`, `name` (the pods' name label), `image` and `replicas`. */}}
{{- define "orleanspim.silos" -}}
{{- $root := .root -}}
{{- $values := .root.Values -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orleanspim-{{ .name }}
  namespace: {{ $root.Release.Namespace }}
  labels:
    app.kubernetes.io/name: {{ .name }}
  {{- if $values.vault.enabled }}
  annotations:
    # For scripts/pim.sh.
    orleanspim/vault-namespace: {{ $values.vault.namespace }}
  {{- end }}
spec:
  replicas: {{ .replicas }}
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ .name }}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {{ .name }}
        # Prometheus scrapes the pods that have this label.
        app.kubernetes.io/part-of: orleanspim
        azure.workload.identity/use: "true"
        orleanspim/regions: "true"
      annotations:
        {{- include "orleanspim.scrape" . | nindent 8 }}
        orleanspim/settings: {{ include "orleanspim.siloData" $root | sha256sum | quote }}
    spec:
      serviceAccountName: orleanspim-silo
      priorityClassName: orleanspim
      terminationGracePeriodSeconds: 45
      {{- include "orleanspim.pod" $root | nindent 6 }}
      {{- include "orleanspim.spread" .name | nindent 6 }}
      containers:
        - name: silo
          image: {{ .image }}
          envFrom:
            - configMapRef:
                name: orleanspim-silo
            - secretRef:
                name: {{ $values.secrets.silo }}
          env:
            {{- include "orleanspim.siloVariables" $root | nindent 12 }}
          ports:
            - name: admin
              containerPort: 8081
            - name: silo
              containerPort: 11111
            - name: orleans
              containerPort: 30000
          {{- include "orleanspim.probes" 2 | nindent 10 }}
          {{- include "orleanspim.drain" . | nindent 10 }}
          resources: {{- toYaml $values.silo.resources | nindent 12 }}
          {{- include "orleanspim.containerSecurity" . | nindent 10 }}
          volumeMounts:
            - name: temporary
              mountPath: /tmp
            {{- include "orleanspim.credentialMounts" $root | nindent 12 }}
            {{- if $values.mutualTls }}{{ include "orleanspim.certificateMount" . | nindent 12 }}{{ end }}
      volumes:
        {{- include "orleanspim.credentialVolumes" (dict "root" $root "secret" $values.secrets.siloCredentials) | nindent 8 }}
        - name: temporary
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
        {{- if $values.mutualTls }}{{ include "orleanspim.certificateVolume" $root | nindent 8 }}{{ end }}
---
{{ include "orleanspim.budget" (dict "name" .name "replicas" $values.silo.replicas "namespace" $root.Release.Namespace) }}
{{- end }}

{{/* The items of `env` for every silo, also the collector's. Takes the root context. */}}
{{- define "orleanspim.siloVariables" -}}
- name: Pim__Role
  value: silo
# Other pods reach this silo at its pod IP.
- name: Pim__Silo__Address
  valueFrom:
    fieldRef:
      fieldPath: status.podIP
# Without a CPU limit, .NET would size its threads, and the service its queues, for all cores of the machine.
- name: DOTNET_PROCESSOR_COUNT
  value: {{ quote .Values.silo.processors }}
{{- if .Values.mutualTls }}
{{ include "orleanspim.namespaceVariable" . }}
{{ include "orleanspim.certificateVariables" . }}
{{- end }}
{{- end }}
