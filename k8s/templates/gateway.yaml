{{- if not .Values.trial.enabled }}
{{ include "orleanspim.gateways" (dict "root" . "name" "gateway" "image" (include "orleanspim.image" .)) }}
{{- end }}
