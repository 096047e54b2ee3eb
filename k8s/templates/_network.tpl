{{/* The namespaces that may connect, as items of a network policy's `from`. Takes `label`, and `name` of one more namespace. */}}
{{- define "orleanspim.namespaces" -}}
- namespaceSelector:
    matchLabels:
      {{ .label }}: "true"
{{- with .name }}
- namespaceSelector:
    matchLabels:
      kubernetes.io/metadata.name: {{ . }}
{{- end }}
{{- end }}

{{/* Those that may reach the admin ports. Takes the root context. */}}
{{- define "orleanspim.operators" -}}
{{ include "orleanspim.namespaces" (dict "label" "orleanspim/operators" "name" .Values.monitoring.namespace) }}
{{- end }}
