#!/usr/bin/env sh
# Writes vault.secrets and pruner.secrets into this folder. Run it again after any input has changed; it keeps the vault's admin token.
#   new-secrets.sh FOLDER
# FOLDER holds one file for each credential, with a container URL and its SAS token:
#   alpha, beta, gamma   the regions: read and list
#   vault                the vault's container: read, list and create
#   pruner               the vault's container: also delete
#   recovery-keys        the keys that `pim vault key` printed, one on each line, the newest first; a new vault needs one
# For S3, the files vault and pruner hold Pim__Vault__S3__...=VALUE lines instead, and a region's file is an AWS credentials file with one key.
set -eu
[ $# -eq 1 ] || { echo "usage: new-secrets.sh FOLDER" >&2; exit 2; }
input=$1 here=$(dirname "$0")
deployment=$here/../deployment
umask 077

fail() {
    echo "$* Nothing was changed." >&2
    exit 1
}

# setting NAME FILE...: prints the last value of a setting.
setting() {
    key=$1
    shift
    sed -n "s/^$key=//p" "$@" | tail -n 1
}

url() {
    [ -f "$input/$1" ] || fail "The file $input/$1 is missing: it must hold the container URL and SAS token for $1."
    text=$(tr -d '[:space:]' <"$input/$1")
    case $text in
    https://*\?*sig=*) printf '%s' "$text" ;;
    *) fail "$input/$1 must hold a container URL with its SAS token: https://ACCOUNT.blob.core.windows.net/CONTAINER?sv=...&sig=..." ;;
    esac
}

storage() {
    grep -s '^Pim__Vault__S3__' "$input/$1" && return
    value=$(url "$1") || exit
    printf 'Pim__Vault__Azure__ContainerUri=%s\n' "$value"
}

# bucket INDEX NAME: prints the silos' settings for an S3 region, with the vault process's own key.
bucket() {
    [ -f "$input/$2" ] || fail "The file $input/$2 is missing: it must hold the key for the S3 region $2."
    id=$(setting 'aws_access_key_id *' "$input/$2" | tr -d '[:space:]')
    secret=$(setting 'aws_secret_access_key *' "$input/$2" | tr -d '[:space:]')
    [ -n "$id" ] && [ -n "$secret" ] || fail "$input/$2 must hold aws_access_key_id and aws_secret_access_key, because $2 is an S3 region."
    grep -E "^Pim__Regions__$1__S3__(Bucket|Region|Endpoint|VirtualHosted|WithoutVersioning|Owner|NetworkTimeoutMilliseconds)=" "$deployment/regions.env"
    printf 'Pim__Regions__%s__S3__%s\n' "$1" "AccessKey=$id" "$1" "SecretKey=$secret"
}

regions() {
    index=0
    while name=$(setting "Pim__Regions__${index}__Name" "$here/../base/silo.env" "$deployment/regions.env"); [ -n "$name" ]; do
        own=$(setting "Pim__Regions__${index}__Name" "$here/vault.env")
        [ "$own" = "$name" ] || fail "The silos call region $index '$name', but $here/vault.env calls it '$own'."
        if grep -q "^Pim__Regions__${index}__S3__" "$deployment/regions.env"; then
            bucket "$index" "$name"
            index=$((index + 1))
            continue
        fi
        value=$(url "$name") || exit
        container=$(setting "Pim__Regions__${index}__Azure__ContainerUri" "$deployment/regions.env")
        if [ -n "$container" ] && [ "${value%%\?*}" != "${container%%\?*}" ]; then
            fail "$input/$name is for ${value%%\?*}, but regions.env gives ${container%%\?*} for region $name."
        fi
        printf 'Pim__Regions__%s__Azure__ContainerUri=%s\n' "$index" "$value"
        index=$((index + 1))
    done
}

for file in silo.secrets gateway.secrets; do
    [ -f "$deployment/$file" ] || fail "$deployment/$file is missing: run $deployment/new-secrets.sh first, or put your copy there."
done
regions=$(regions)
vault=$(storage vault)
pruner=$(storage pruner)
integrity=$(grep '^Pim__Replication__\(Lost\)\{0,1\}RecordKeys__' "$deployment/silo.secrets") || fail "$deployment/silo.secrets has no integrity key."

# A locked vault also backs up the sync token key, so that a full restore recovers it.
recovery= sync=
if [ -s "$input/recovery-keys" ]; then
    recovery=$(tr -d '\r' <"$input/recovery-keys" | awk 'NF { print "Pim__Vault__RecoveryKeys__" count++ "=" $0 }')
    sync=$(grep '^Pim__Gateway__SyncTokenKey=' "$deployment/gateway.secrets") || fail "$deployment/gateway.secrets has no sync token key."
fi
if [ -z "$recovery" ] && grep -qs '^Pim__Vault__RecoveryKeys__' "$here/vault.secrets"; then
    fail "$here/vault.secrets has a recovery key, but $input/recovery-keys has none. The vault cannot be read without that key."
fi

token=$(setting Pim__Admin__Token "$here/vault.secrets" 2>/dev/null)
[ -n "$token" ] || token=$(openssl rand -hex 32)
printf '%s\n' "Pim__Admin__Token=$token" "$regions" "$vault" "$integrity" "$recovery" "$sync" | grep . >"$here/vault.secrets"
printf '%s\n' "$pruner" "$recovery" | grep . >"$here/pruner.secrets"
