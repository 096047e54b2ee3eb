{{- with .Values.canary.tag }}
{{- $image := printf "%s:%s" $.Values.image.repository . }}
{{- $replicas := ternary 0 $.Values.silo.replicas $.Values.canary.stopped }}
{{ include "orleanspim.silos" (dict "root" $ "name" "silo-canary" "image" $image "replicas" $replicas) }}
{{- /* Stopped gateways keep running, because the repair needs their memory. */}}
{{- if $.Values.canary.gateways }}
---
{{ include "orleanspim.gateways" (dict "root" $ "name" "gateway-canary" "image" $image) }}
{{- end }}
{{- end }}
