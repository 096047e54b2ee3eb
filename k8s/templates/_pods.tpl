{{/* The parts that several pods share. Unless a comment says otherwise, each takes the root context. */}}

{{- define "orleanspim.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* The fields of every pod's spec. */}}
{{- define "orleanspim.pod" -}}
automountServiceAccountToken: false
securityContext:
  runAsNonRoot: true
  runAsUser: 1654
  runAsGroup: 1654
  fsGroup: 1654
  {{- if .Values.trial.enabled }}
  # Otherwise each start would make the keys on the volume readable for the group.
  fsGroupChangePolicy: OnRootMismatch
  {{- end }}
  seccompProfile:
    type: RuntimeDefault
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "orleanspim.containerSecurity" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
      - ALL
{{- end }}

{{- define "orleanspim.scrape" -}}
prometheus.io/scrape: "true"
prometheus.io/port: "8081"
prometheus.io/path: /metrics
{{- end }}

{{/* Takes the seconds between two readiness probes. */}}
{{- define "orleanspim.probes" -}}
# Liveness depends on no store and no other process.
livenessProbe:
  httpGet:
    path: /health/live
    port: admin
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 3
# A process does not answer while it waits for its regions, which may take long.
startupProbe:
  httpGet:
    path: /health/live
    port: admin
  periodSeconds: 5
  timeoutSeconds: 5
  failureThreshold: 120
readinessProbe:
  httpGet:
    path: /health/ready
    port: admin
  periodSeconds: {{ . }}
  timeoutSeconds: 5
  failureThreshold: 2
{{- end }}

{{- define "orleanspim.drain" -}}
# Callers need time to learn that this pod is terminating before it drains.
lifecycle:
  preStop:
    sleep:
      seconds: 10
{{- end }}

{{/* Takes the pods' name label. */}}
{{- define "orleanspim.spread" -}}
# Spreads the pods over machines, and over zones where possible.
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
    nodeTaintsPolicy: Honor
    matchLabelKeys:
      - pod-template-hash
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: {{ . }}
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: {{ . }}
{{- end }}

{{/* Takes `name`, the pods' name label, `replicas` and `namespace`. */}}
{{- define "orleanspim.budget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orleanspim-{{ .name }}
  namespace: {{ .namespace }}
spec:
  minAvailable: {{ sub .replicas 1 }}
  # A pod that is not ready serves no requests, so it must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ .name }}
{{- end }}

{{/* Takes `name` and `namespace`. */}}
{{- define "orleanspim.account" -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: orleanspim-{{ .name }}
  namespace: {{ .namespace }}
automountServiceAccountToken: false
{{- end }}

{{/* Takes `resources` and `scratch`. A pod that requests no ephemeral storage is the first to be evicted from a full disk. */}}
{{- define "orleanspim.resourcesWithScratch" -}}
{{- $scratch := dict "requests" (dict "ephemeral-storage" .scratch) -}}
resources: {{- merge $scratch .resources | toYaml | nindent 2 }}
{{- end }}

{{/* The variables, the mount and the volume of mutual TLS. Each is an item of a list. */}}
{{- define "orleanspim.certificateVariables" -}}
- name: Pim__Cluster__Certificate__Path
  value: /certificates/tls.crt
- name: Pim__Cluster__Certificate__KeyPath
  value: /certificates/tls.key
- name: Pim__Cluster__Certificate__AuthorityPath
  value: /certificates/ca.crt
{{- end }}

{{- define "orleanspim.certificateMount" -}}
- name: cluster-certificate
  mountPath: /certificates
  readOnly: true
{{- end }}

{{- define "orleanspim.certificateVolume" -}}
- name: cluster-certificate
  secret:
    secretName: {{ .Values.secrets.clusterCertificate }}
{{- end }}

{{/* The mounts of a container that uses the regions or the vault. */}}
{{- define "orleanspim.credentialMounts" -}}
- name: credentials
  mountPath: /credentials
  readOnly: true
{{- if include "orleanspim.usesIamRoles" . }}
- name: aws
  mountPath: /var/run/secrets/aws
  readOnly: true
{{- end }}
{{- end }}

{{/* Their volumes. Takes `root`, and `secret` with the credential files. */}}
{{- define "orleanspim.credentialVolumes" -}}
# One file for each store that has no identity. A new credential needs no restart.
- name: credentials
  secret:
    secretName: {{ .secret }}
    optional: true
{{- if include "orleanspim.usesIamRoles" .root }}
- name: aws
  projected:
    sources:
      {{- range $path, $audience := include "orleanspim.tokenAudiences" .root | fromYaml }}
      - serviceAccountToken: {audience: {{ quote $audience }}, path: {{ $path }}}
      {{- end }}
{{- end }}
{{- end }}

{{/* Tells the doctor and the silos to print the commands of scripts/pim.sh. An item of `env`. */}}
{{- define "orleanspim.namespaceVariable" -}}
- name: PIM_KUBERNETES_NAMESPACE
  valueFrom:
    fieldRef:
      fieldPath: metadata.namespace
{{- end }}

{{/* A field of the pods that may run while the service is stopped. */}}
{{- define "orleanspim.runsWhileStopped" -}}
# `pim.sh stop` forbids all pods without a deadline. This one is a year.
activeDeadlineSeconds: 31536000
{{- end }}
