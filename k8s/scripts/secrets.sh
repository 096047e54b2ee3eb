#!/usr/bin/env sh
# Creates the namespaces and the Secrets that the Helm chart names, from the files in $PIM_SECRETS, by default ~/pim. Run it again after a file has changed.
# It never replaces or drops a key without --replace-keys, and leaves a Secret alone if its files are absent.
set -eu
usage='usage: secrets.sh [OPTION...] NAMESPACE [VAULT_NAMESPACE]
  --new                 a new deployment: generate the keys that the folder lacks
  --replace-keys        drop the keys and passwords that the Secrets have and the files lack
  --restored-keys       the same, but only for integrity keys and the sync token key
  --renew-certificate   issue a new certificate for mutual TLS
  --without-vault       a second cluster: create nothing for the vault
VAULT_NAMESPACE is that of the installed chart, or else orleanspim-vault.
The folder holds SAS tokens or AWS credentials files, for the roles without an identity:
  silo/REGION, collector/REGION, vault/REGION, vault/vault, pruner/vault, reader/vault
It may also hold tls.crt and tls.key for the public host.'
here=$(dirname "$0") folder=${PIM_SECRETS:-$HOME/pim}
is_new=false droppable= renews_certificate=false has_vault=true
while [ $# -gt 0 ]; do
    case $1 in
    --new) is_new=true ;;
    --replace-keys) droppable='.*' ;;
    --restored-keys) droppable='.*__(RecordKeys__[0-9]+|SyncTokenKey)' ;;
    --renew-certificate) renews_certificate=true ;;
    --without-vault) has_vault=false ;;
    *) break ;;
    esac
    shift
done
case $#:${1-}:${2-} in [12]:[!-]*: | 2:[!-]*:[!-]*) ;; *) echo "$usage" >&2 && exit 2 ;; esac
cluster_namespace=$1 vault_namespace=${2:-orleanspim-vault}
. "$here/pods.sh"
. "$here/files.sh"
umask 077
scratch=$(mktemp -d)
trap 'rm -r "$scratch"' EXIT
trap 'exit 1' HUP INT TERM

refuse() { fail "$* No Secret was changed."; }

# fingerprint FILE: prints what identifies a credential, however it is written.
fingerprint() {
    part=$(tr -d '\r' <"$1" | sed -n 's/.*sig=\([^& ]*\).*/\1/p; s/^ *aws_secret_access_key *= *\([^ ]*\).*/\1/p; s/.*AccountKey=\([^;]*\).*/\1/p')
    [ -n "$part" ] || refuse "$1 holds neither a SAS token nor an aws_secret_access_key."
    printf '%s' "$part" | openssl sha256
}

# Each role needs its own credential for each store, or one of them could destroy more than its permissions say.
check_credentials() {
    for file in "$folder"/silo/* "$folder"/collector/* "$folder"/vault/* "$folder"/pruner/* "$folder"/reader/*; do
        [ -f "$file" ] || continue
        case ${file#"$folder"/} in silo/vault | collector/vault) refuse "$file would give the silos' namespace a credential for the vault. Remove it." ;; esac
        hash=$(fingerprint "$file")
        first=$scratch/credential-${hash##* }
        [ ! -e "$first" ] || refuse "$file is the credential of $(cat "$first"). Each role needs its own for each store."
        echo "$file" >"$first"
    done
}

require_no_keys() {
    for namespace in "$cluster_namespace" "$vault_namespace"; do
        if exists secret orleanspim-silo || exists secret orleanspim-vault; then
            refuse "The namespace $namespace has keys, so this deployment is not new. Omit --new."
        fi
    done
}

generate_keys() {
    if [ ! -e "$folder/silo.secrets" ] && [ ! -e "$folder/gateway.secrets" ]; then
        require_no_keys
        sh "$here/../deployment/new-secrets.sh" "$folder"
    fi
    if [ ! -e "$folder/recovery-keys" ]; then
        require_no_keys
        key=$(openssl rand 4096 | LC_ALL=C tr -dc 0-9A-HJKMNP-TV-Z | cut -c 1-40 | sed 's/...../&-/g; s/-$//')
        echo "$key" >"$folder/recovery-keys"
        echo "The recovery key is in $folder/recovery-keys. Keep copies on paper: without it, the backups are unreadable."
    fi
}

KEY='__(RecordKeys__[0-9]+|RecoveryKeys__[0-9]+|SyncTokenKey)$'

# dropped NEW STORED: prints the names of the stored settings that would be gone. A key may move to another index, and a password may change.
dropped() {
    awk -v key="$KEY" '
        { name = $0; sub(/=.*/, "", name); identity = name ~ key && name !~ /Lost/ ? "=" substr($0, length(name) + 2) : name }
        FILENAME == ARGV[1] { kept[identity]; next }
        !(identity in kept) && name !~ /Lost/ { print name }' "$1" "$2"
}

# plan NAMESPACE NAME: checks the new content of a Secret, which is in the file NAME of the scratch folder.
plan() {
    namespace=$1
    stored "$2" >"$scratch/$2.stored"
    cut -d = -f 1 "$scratch/$2" | grep -q -E "$KEY" || refuse "The files in $folder have no key for the Secret $2."
    dropped "$scratch/$2" "$scratch/$2.stored" >"$scratch/dropped"
    if lacking=$(grep -v -x -E "$droppable" "$scratch/dropped"); then
        refuse "The Secret $2 has a value that the files in $folder lack:" $lacking". Only if nothing needs it any more, add --replace-keys."
    fi
    echo "$1 $2" >>"$scratch/planned"
}

plan_cluster_keys() {
    for role in silo gateway; do
        lines "$folder/$role.secrets" >"$scratch/orleanspim-$role"
        plan "$cluster_namespace" "orleanspim-$role"
    done
}

# The vault process backs up the keys of both files, and has a token of its own.
plan_vault_keys() {
    [ -e "$folder/recovery-keys" ] || refuse "$folder/recovery-keys is missing. Write the recovery keys into it, the newest first."
    recovery_keys >"$scratch/orleanspim-vault-pruner"
    namespace=$vault_namespace
    stored orleanspim-vault >"$scratch/before"
    {
        grep '^Pim__Admin__Token=' "$scratch/before" || echo "Pim__Admin__Token=$(openssl rand -hex 32)"
        grep -h -E '^Pim__(Replication__(Lost)?RecordKeys__|Gateway__SyncTokenKey=)' "$scratch/orleanspim-silo" "$scratch/orleanspim-gateway"
        cat "$scratch/orleanspim-vault-pruner"
    } >"$scratch/orleanspim-vault"
    plan "$vault_namespace" orleanspim-vault
    plan "$vault_namespace" orleanspim-vault-pruner
}

# store NAMESPACE TYPE NAME OPTION...: creates or replaces a Secret.
store() {
    namespace=$1 type=$2 name=$3
    shift 3
    manifest=$(kube create secret "$type" "$name" "$@" --dry-run=client --output json)
    if exists secret "$name"; then verb=replace; else verb=create; fi
    printf '%s' "$manifest" | kube "$verb" --filename -
}

store_keys() {
    while read -r owner secret; do
        [ "$(sort "$scratch/$secret")" != "$(sort "$scratch/$secret.stored")" ] || continue
        if [ -s "$scratch/$secret.stored" ]; then
            copy=$folder/replaced-$(date -u +%Y%m%d-%H%M%S)-$$-$secret.secrets
            cp "$scratch/$secret.stored" "$copy"
            echo "The former content of $secret is in $copy."
            echo "$owner" >>"$scratch/outdated"
        fi
        store "$owner" generic "$secret" --from-env-file "$scratch/$secret"
    done <"$scratch/planned"
    for owner in $(sort -u "$scratch/outdated"); do
        printf '%s\n' "Running pods keep their former keys until you run:" "  kubectl --namespace $owner rollout restart deployment"
    done
}

# store_files NAMESPACE NAME ROLE: a credential whose file is absent stays, because running pods would lose that store at once.
store_files() {
    [ -d "$folder/$3" ] || return 0
    namespace=$1
    if exists secret "$2"; then
        kube create secret generic "$2" --from-file "$folder/$3" --dry-run=client --output 'jsonpath={.data}' >"$scratch/data"
        [ -s "$scratch/data" ] || return 0
        printf '{"data": %s}' "$(cat "$scratch/data")" >"$scratch/patch"
        kube patch secret "$2" --type merge --patch-file "$scratch/patch"
    else
        store "$1" generic "$2" --from-file "$folder/$3"
    fi
}

# Prints each certificate of a PEM file on one line.
certificates() { tr -d '\r\n' | sed 's/-----END CERTIFICATE-----/&\
/g' | grep .; }

# Pods read a new certificate at once, and one from another CA would cut them off from each other.
require_same_authority() {
    kube get secret orleanspim-cluster-certificate --output go-template='{{index .data "ca.crt" | base64decode}}' >"$scratch/stored.crt"
    certificates <"$scratch/stored.crt" >"$scratch/authorities"
    if [ -e "$folder/cluster/ca.crt" ] && certificates <"$folder/cluster/ca.crt" | grep -q -x -F -f "$scratch/authorities"; then return; fi
    refuse "$folder/cluster lacks the CA of the running cluster. To change the CA, stop the service, delete the Secret orleanspim-cluster-certificate," \
        "and run this command again."
}

store_certificates() {
    namespace=$cluster_namespace own=$folder/cluster
    if $renews_certificate || ! exists secret orleanspim-cluster-certificate; then
        mkdir -p "$own"
        output=$(sh "$here/../mutual-tls/new-certificates.sh" "$own" "$namespace" 2>&1) || fail "$output"
        store "$namespace" generic orleanspim-cluster-certificate --from-file "$own/tls.crt" --from-file "$own/tls.key" --from-file "$own/ca.crt"
    fi
    [ ! -e "$folder/tls.crt" ] || store "$namespace" tls orleanspim-tls --cert "$folder/tls.crt" --key "$folder/tls.key"
}

create_namespace() {
    namespace=$1
    if exists namespace "$1"; then return; fi
    kubectl create namespace "$1"
    kubectl label namespace "$1" pod-security.kubernetes.io/enforce=restricted >/dev/null
}

namespace=$cluster_namespace
if [ $# -eq 1 ] && exists deployment orleanspim-silo; then
    installed=$(kube get deployment orleanspim-silo --output jsonpath='{.metadata.annotations.orleanspim/vault-namespace}')
    if [ -n "$installed" ]; then vault_namespace=$installed; else has_vault=false; fi
fi
[ "$cluster_namespace" != "$vault_namespace" ] || refuse "The vault needs a namespace of its own."
if $is_new; then mkdir -p "$folder"; fi
[ -d "$folder" ] || refuse "The folder $folder does not exist. Set PIM_SECRETS to yours, or add --new for a new deployment."
: >"$scratch/planned"
: >"$scratch/outdated"
check_credentials
if $renews_certificate && exists secret orleanspim-cluster-certificate; then require_same_authority; fi
if $is_new; then generate_keys; fi
if [ -e "$folder/silo.secrets" ] || [ -e "$folder/gateway.secrets" ]; then
    for file in silo.secrets gateway.secrets; do [ -e "$folder/$file" ] || refuse "$folder/$file is missing."; done
    plan_cluster_keys
    if $has_vault; then plan_vault_keys; fi
fi

create_namespace "$cluster_namespace"
store_files "$cluster_namespace" orleanspim-credentials silo
store_files "$cluster_namespace" orleanspim-collector-credentials collector
if $has_vault; then
    create_namespace "$vault_namespace"
    store_files "$vault_namespace" orleanspim-vault-credentials vault
    store_files "$vault_namespace" orleanspim-vault-pruner-credentials pruner
fi
store_keys
store_certificates
namespace=$cluster_namespace
exists secret orleanspim-silo || printf '%s\n' "There are no keys yet. Only if the deployment is new, repeat this command with --new." \
    "Otherwise install the chart, and run: k8s/scripts/pim.sh $namespace doctor"
