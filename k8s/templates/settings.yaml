{{- if not .Values.trial.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: orleanspim-silo
  namespace: {{ .Release.Namespace }}
{{ include "orleanspim.siloData" . }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: orleanspim-gateway
  namespace: {{ .Release.Namespace }}
{{ include "orleanspim.gatewayData" . }}
---
# The collector reads these after the silos' settings.
apiVersion: v1
kind: ConfigMap
metadata:
  name: orleanspim-collector
  namespace: {{ .Release.Namespace }}
{{ include "orleanspim.data" (dict "own" (include "orleanspim.regionSettings" (dict "root" . "role" "collector"))) }}
---
# No pod reads this. For a recovery, scripts/pim.sh copies it into the Secret orleanspim-vault-reader, with a credential that can only read.
apiVersion: v1
kind: ConfigMap
metadata:
  name: orleanspim-vault-location
  namespace: {{ .Release.Namespace }}
{{- $reader := include "orleanspim.vaultSettings" (dict "root" . "role" "reader" "folder" "/reader") }}
{{ include "orleanspim.data" (dict "own" $reader "extra" (list .Values.settings.vault)) }}
{{- if .Values.vault.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: orleanspim-vault
  namespace: {{ .Values.vault.namespace }}
{{ include "orleanspim.vaultData" . }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: orleanspim-vault-pruner
  namespace: {{ .Values.vault.namespace }}
{{- $pruner := include "orleanspim.vaultSettings" (dict "root" . "role" "pruner" "folder" "/credentials") }}
{{- $extra := list (dict "AZURE_TOKEN_CREDENTIALS" "prod") .Values.settings.all .Values.settings.vault }}
{{ include "orleanspim.data" (dict "own" $pruner "extra" $extra) }}
{{- end }}
{{- end }}
