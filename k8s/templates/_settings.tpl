{{/* Turns the values into the settings of each process. Each definition prints a YAML mapping, or a single value. */}}

{{/* All stores, under `list`. Each has its values, and also `value` (its path in them), `prefix` (of its settings) and `file` (of its credential). */}}
{{- define "orleanspim.stores" -}}
{{- $stores := list -}}
{{- range $index, $region := .Values.regions -}}
  {{- $names := dict "value" (printf "regions[%d]" $index) "prefix" (printf "Pim__Regions__%d" $index) "file" $region.name -}}
  {{- $stores = append $stores (merge $names $region) -}}
{{- end -}}
{{- with .Values.standby -}}
  {{- $stores = append $stores (merge (dict "value" "standby" "prefix" "Pim__Standby" "file" .name) .) -}}
{{- end -}}
{{- $vault := pick .Values.vault "azure" "s3" "identities" -}}
{{- $stores = append $stores (merge (dict "value" "vault" "prefix" "Pim__Vault" "file" "vault") $vault) -}}
{{- dict "list" $stores | toYaml -}}
{{- end }}

{{/* The settings of one store. Takes `store`, `role`, and `folder` with the credential files. */}}
{{- define "orleanspim.storeSettings" -}}
{{- $store := .store -}}
{{- $identity := get ($store.identities | default dict) .role -}}
{{- $prefix := printf "%s__%s" $store.prefix (ternary "Azure" "S3" (hasKey $store "azure")) -}}
{{- with $store.name }}
{{ $store.prefix }}__Name: {{ quote . }}
{{- end }}
{{- range $name, $value := $store.azure | default $store.s3 }}
{{ $prefix }}__{{ title $name }}: {{ quote $value }}
{{- end }}
{{- if not $identity }}
{{ $prefix }}__CredentialFile: {{ .folder }}/{{ $store.file }}
{{- else if $store.azure }}
{{ $prefix }}__ClientId: {{ quote $identity }}
{{- else }}
{{ $prefix }}__RoleArn: {{ quote $identity }}
{{ $prefix }}__WebIdentityTokenFile: /var/run/secrets/aws/{{ $store.file }}
{{- end }}
{{- end }}

{{/* The regions, as one role uses them. Takes `root` and `role`. */}}
{{- define "orleanspim.regionSettings" -}}
{{- range $store := (include "orleanspim.stores" .root | fromYaml).list | initial }}
{{- include "orleanspim.storeSettings" (dict "store" $store "role" $.role "folder" "/credentials") }}
{{- end }}
{{- end }}

{{/* The vault, as one role uses it. Takes `root`, `role` and `folder`. */}}
{{- define "orleanspim.vaultSettings" -}}
{{- $store := (include "orleanspim.stores" .root | fromYaml).list | last }}
{{- include "orleanspim.storeSettings" (dict "store" $store "role" .role "folder" .folder) }}
{{- end }}

{{/* The audience of the token for each store with IAM roles. Another provider could replay a token, so it gets none that Amazon accepts. */}}
{{- define "orleanspim.tokenAudiences" -}}
{{- range $store := (include "orleanspim.stores" . | fromYaml).list }}
{{- if and $store.s3 $store.identities }}
{{ quote $store.file }}: {{ $store.s3.stsEndpoint | default "sts.amazonaws.com" | quote }}
{{- end }}
{{- end }}
{{- end }}

{{- define "orleanspim.usesIamRoles" -}}
{{- if include "orleanspim.tokenAudiences" . | trim }}true{{ end }}
{{- end }}

{{/* The ports of all stores, as items of a network policy's `ports`. */}}
{{- define "orleanspim.storagePorts" -}}
{{- $ports := list "443" -}}
{{- range $store := (include "orleanspim.stores" . | fromYaml).list -}}
  {{- $place := $store.azure | default $store.s3 | default dict -}}
  {{- range $url := compact (list $place.containerUri $place.endpoint $place.stsEndpoint) -}}
    {{- $ports = append $ports (regexFind ":[0-9]+$" (urlParse $url).host | trimPrefix ":") -}}
  {{- end -}}
{{- end -}}
{{- range $port := $ports | compact | uniq }}
- port: {{ $port }}
  protocol: TCP
{{- end }}
{{- end }}

{{/*
Prints the `data` of a ConfigMap. Takes `own`, the chart's settings as YAML, and `extra`, a list of mappings from the values; later ones win.
A process without regions gets no extra setting for one, because it would refuse a region that has no location.
*/}}
{{- define "orleanspim.data" -}}
{{- $settings := fromYaml .own -}}
{{- $hasRegions := hasKey $settings "Pim__Regions__0__Name" -}}
{{- range $extra := .extra -}}
  {{- range $name, $value := $extra -}}
    {{- if or $hasRegions (not (regexMatch "^Pim__(Regions|Standby)__" $name)) -}}
      {{- /* Helm reads every number as a float, and would print a large one with an exponent. */ -}}
      {{- $_ := set $settings $name (ternary $value (toJson $value) (kindIs "string" $value)) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
data:
{{- range $name, $value := $settings }}
  {{ $name }}: {{ quote $value }}
{{- end }}
{{- end }}

{{/* The stated version lets an image of 0.7.0 ignore the settings that it lacks. Takes the root context. */}}
{{- define "orleanspim.commonSettings" -}}
Pim__DataPath: /tmp/data
Pim__Admin__Url: http://0.0.0.0:8081
Pim__SettingsVersion: 0.8.0
Logging__Console__FormatterName: pim-json
{{- if .Values.mutualTls }}
Pim__TokensNeedTls: "true"
{{- end }}
{{- end }}

{{- define "orleanspim.clusterId" -}}
{{ .Values.clusterId | default (trimPrefix "orleanspim-" .Release.Namespace) | quote }}
{{- end }}

{{/* Without certificates, silos and gateways start only with this statement. */}}
{{- define "orleanspim.meshSettings" -}}
{{- if not .Values.mutualTls }}
Pim__Silo__MeshProvidesMtls: "true"
{{- end }}
{{- end }}

{{- define "orleanspim.proxySettings" -}}
{{- range $index, $network := .Values.ingress.proxies }}
Pim__Gateway__Proxies__{{ $index }}: {{ quote $network }}
{{- end }}
{{- end }}

{{/* The settings of a process with the regions of one role, which is `silo` or `collector`. Takes `root` and `role`. */}}
{{- define "orleanspim.siloSettings" -}}
{{ include "orleanspim.commonSettings" .root }}
Pim__Cluster__Id: {{ include "orleanspim.clusterId" .root }}
Pim__Silo__Port: "11111"
Pim__Silo__GatewayPort: "30000"
{{- if .root.Values.mutualTls }}
Pim__Silo__AdminTlsPort: "8443"
{{- end }}
{{- include "orleanspim.meshSettings" .root }}
AZURE_TOKEN_CREDENTIALS: prod
{{- if .root.Values.vault.enabled }}
Pim__Vault__Url: http://orleanspim-vault.{{ .root.Values.vault.namespace }}:8081
{{- end }}
{{- include "orleanspim.regionSettings" . }}
{{- end }}

{{- define "orleanspim.siloData" -}}
{{- $own := include "orleanspim.siloSettings" (dict "root" . "role" "silo") -}}
{{- include "orleanspim.data" (dict "own" $own "extra" (list .Values.settings.all .Values.settings.silo)) -}}
{{- end }}

{{- define "orleanspim.gatewaySettings" -}}
{{ include "orleanspim.commonSettings" . }}
Pim__Cluster__Id: {{ include "orleanspim.clusterId" . }}
Pim__Gateway__Url: http://0.0.0.0:8080
Pim__Gateway__Silos__0: orleanspim-silo:30000
{{- include "orleanspim.meshSettings" . }}
{{- include "orleanspim.proxySettings" . }}
{{- end }}

{{- define "orleanspim.gatewayData" -}}
{{- $own := include "orleanspim.gatewaySettings" . -}}
{{- include "orleanspim.data" (dict "own" $own "extra" (list .Values.settings.all .Values.settings.gateway)) -}}
{{- end }}

{{/* The shards of a full restore that run at once. */}}
{{- define "orleanspim.restoreParallelism" -}}
{{ min .Values.restore.shards (.Values.restore.parallelism | default .Values.restore.shards) }}
{{- end }}

{{/* Their CPU requests in whole cores, from which the vault process estimates the duration of a restore. */}}
{{- define "orleanspim.restoreCores" -}}
{{- $request := toString .Values.restore.resources.requests.cpu -}}
{{- $cores := ternary (divf (trimSuffix "m" $request) 1000) (float64 $request) (hasSuffix "m" $request) -}}
{{ mulf $cores (include "orleanspim.restoreParallelism" .) | int | max 1 }}
{{- end }}

{{- define "orleanspim.vaultProcessSettings" -}}
{{ include "orleanspim.commonSettings" . }}
Pim__Vault__ScratchPath: /scratch
Pim__Vault__RestoreCores: {{ include "orleanspim.restoreCores" . | quote }}
AZURE_TOKEN_CREDENTIALS: prod
{{- include "orleanspim.regionSettings" (dict "root" . "role" "vault") }}
{{- include "orleanspim.vaultSettings" (dict "root" . "role" "vault" "folder" "/credentials") }}
{{- end }}

{{- define "orleanspim.vaultData" -}}
{{- $own := include "orleanspim.vaultProcessSettings" . -}}
{{- include "orleanspim.data" (dict "own" $own "extra" (list .Values.settings.all .Values.settings.vault)) -}}
{{- end }}
