{{/* Refuses values that contradict each other, before anything is installed. It renders no object. values.schema.json checks each value by itself. */}}
{{- $errors := list -}}
{{- $values := .Values -}}

{{- if not $values.image.repository -}}
  {{- $errors = append $errors "image.repository is missing. Set it to the image in your registry." -}}
{{- end -}}

{{- range $role, $settings := $values.settings -}}
  {{- range $name, $_ := $settings -}}
    {{- $path := printf "settings.%s.%s" $role $name -}}
    {{- $isKey := regexMatch "(?i)__(RecordKeys__.*|RecoveryKeys__.*|SyncTokenKey|Secrets__.*)$" $name -}}
    {{- $isPassword := regexMatch "(?i)(Token|Password|Secret|_ACCESS_KEY|^OTEL_.*HEADERS)$" $name -}}
    {{- if or $isKey $isPassword -}}
      {{- $errors = append $errors (printf "%s is a secret. Put it into the process's Secret, where Helm can neither store nor replace it." $path) -}}
    {{- else if regexMatch "(?i)^Pim__(Role|DataPath|(Recreate|Restore)__.*)$" $name -}}
      {{- $errors = append $errors (printf "%s is set by the chart and by scripts/pim.sh. Remove it." $path) -}}
    {{- else if regexMatch "(?i)^Pim__(Regions__[0-9]+|Standby|Vault)__(Name|Path|(Azure|S3)__(Co|Cl|Cr|Bu|En|Ac|Se|Ro).*)$" $name -}}
      {{- $errors = append $errors (printf "%s names a store or its credential. Use the values regions, standby and vault." $path) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- if and $values.canary.percent (not $values.canary.gateways) -}}
  {{- $errors = append $errors "canary.percent needs canary.gateways." -}}
{{- end -}}

{{- if and $values.monitoring.enabled (not $values.monitoring.namespace) -}}
  {{- $errors = append $errors "monitoring.namespace is missing." -}}
{{- end -}}

{{- if $values.trial.enabled -}}
  {{- $hasStores := or $values.regions $values.standby $values.vault.azure $values.vault.s3 -}}
  {{- if or $hasStores $values.canary.tag -}}
    {{- $errors = append $errors "trial.enabled cannot be combined with regions, standby, a location in vault, or canary.tag." -}}
  {{- end -}}
  {{- if lookup "v1" "Secret" .Release.Namespace $values.secrets.silo -}}
    {{- $errors = append $errors "trial.enabled would put an empty node in the place of this namespace's cluster. Use another namespace." -}}
  {{- end -}}
{{- else if not $values.regions -}}
  {{- $errors = append $errors "regions is missing. Pass your values file, or set trial.enabled=true for one node on volumes." -}}
{{- else -}}
  {{- if lookup "apps/v1" "Deployment" .Release.Namespace "orleanspim-node" -}}
    {{- $errors = append $errors "regions would replace this namespace's trial, whose data does not move. Use another namespace, or uninstall the trial." -}}
  {{- end -}}
  {{- if not (has (len $values.regions) (list 3 5)) -}}
    {{- $errors = append $errors (printf "regions has %d entries, but a quorum needs three or five." (len $values.regions)) -}}
  {{- end -}}
  {{- if and $values.standby (not $values.standby.name) -}}
    {{- $errors = append $errors "standby.name is missing." -}}
  {{- end -}}
  {{- if eq $values.vault.namespace .Release.Namespace -}}
    {{- $errors = append $errors "vault.namespace is the release's namespace, so whoever can read the silos' Secrets could read the vault's. Use another." -}}
  {{- end -}}

  {{- $secrets := dict -}}
  {{- range $role, $name := $values.secrets -}}
    {{- with get $secrets $name -}}
      {{- $errors = append $errors (printf "secrets.%s is the Secret of secrets.%s. Each needs its own." $role .) -}}
    {{- end -}}
    {{- $_ := set $secrets $name $role -}}
  {{- end -}}

  {{- $names := dict "vault" "the vault's credential file" -}}
  {{- $places := dict -}}
  {{- $accounts := dict -}}
  {{- $identities := dict -}}
  {{- range $store := (include "orleanspim.stores" . | fromYaml).list -}}
    {{- $isVault := eq $store.value "vault" -}}
    {{- with $store.name -}}
      {{- if hasKey $names . -}}
        {{- $errors = append $errors (printf "%s.name is '%s', the name of %s." $store.value . (get $names .)) -}}
      {{- end -}}
      {{- $_ := set $names . $store.value -}}
    {{- end -}}

    {{- /* The place is the container or the bucket. The account is what one stolen credential or one closed contract takes away. */ -}}
    {{- $path := "" -}}
    {{- $place := "" -}}
    {{- $account := "" -}}
    {{- if eq (empty $store.azure) (empty $store.s3) -}}
      {{- $errors = append $errors (printf "%s needs either azure or s3." $store.value) -}}
    {{- else if $store.azure -}}
      {{- $url := urlParse (lower $store.azure.containerUri) -}}
      {{- $path = printf "%s.azure.containerUri" $store.value -}}
      {{- $account = trimSuffix ":443" $url.host -}}
      {{- $place = printf "%s/%s" $account (trimAll "/" $url.path) -}}
      {{- if $url.query -}}
        {{- $errors = append $errors (printf "%s has a SAS token, which Helm would store. Put the token into the credential file." $path) -}}
      {{- end -}}
    {{- else -}}
      {{- $server := (urlParse (lower ($store.s3.endpoint | default ""))).host | trimSuffix ":443" -}}
      {{- $isAmazon := or (empty $server) (hasSuffix ".amazonaws.com" $server) -}}
      {{- $path = printf "%s.s3.bucket" $store.value -}}
      {{- $place = printf "%s/%s" (ternary "amazon" $server $isAmazon) $store.s3.bucket -}}
      {{- $account = ternary (printf "amazon %s" ($store.s3.owner | default "")) $server $isAmazon -}}
      {{- if not (or $store.s3.region $store.s3.endpoint) -}}
        {{- $errors = append $errors (printf "%s.s3 needs region or endpoint." $store.value) -}}
      {{- end -}}
      {{- if and $isVault (or $store.s3.owner $store.s3.withoutVersioning) -}}
        {{- $errors = append $errors "vault.s3.owner and vault.s3.withoutVersioning exist only for regions." -}}
      {{- end -}}
    {{- end -}}
    {{- if and $place (hasKey $places $place) -}}
      {{- $errors = append $errors (printf "%s names the store of %s. Each region and the vault need their own." $path (get $places $place)) -}}
    {{- else if and $place (or $store.azure (not $isVault)) (hasKey $accounts $account) -}}
      {{- $advice := "Use another account or provider; buckets at Amazon must each name their owner." -}}
      {{- $errors = append $errors (printf "%s is in the account of %s, whose loss would take both. %s" $path (get $accounts $account) $advice) -}}
    {{- end -}}
    {{- $_ := set $places $place $store.value -}}
    {{- $_ := set $accounts $account $store.value -}}

    {{- range $role, $identity := $store.identities -}}
      {{- $own := printf "%s.identities.%s" $store.value $role -}}
      {{- with get $identities (lower $identity) -}}
        {{- $errors = append $errors (printf "%s is the credential of %s. Each store and role needs its own." $own .) -}}
      {{- end -}}
      {{- if eq (hasPrefix "arn:" $identity) (empty $store.s3) -}}
        {{- $errors = append $errors (printf "%s must be a client id for Azure, or the ARN of a role for S3." $own) -}}
      {{- end -}}
      {{- $_ := set $identities (lower $identity) $own -}}
    {{- end -}}
    {{- if and $store.identities (not $isVault) -}}
      {{- if ne (empty $store.identities.silo) (empty $store.identities.collector) -}}
        {{- $errors = append $errors (printf "%s.identities needs both silo and collector, or neither." $store.value) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- if $errors -}}
  {{- fail (printf "The values are invalid. Nothing was changed.\n- %s" (join "\n- " $errors)) -}}
{{- end -}}
