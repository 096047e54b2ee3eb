# Functions for pim.sh that give a job in $namespace read access to the vault, from the files in $folder. Silos never have that access.

READER=orleanspim-vault-reader

# The label of a Secret that this script has created. Its value is the time of that, and the script's process id.
LENT=orleanspim/lent
own_loan=

find_loan() { kube get secret $READER --ignore-not-found --output "jsonpath={.metadata.labels.$LENT}"; }

find_unfinished_jobs() {
    kube get jobs --selector 'app.kubernetes.io/name in (recovery,vault-restore)' \
        --output go-template='{{range .items}}{{if not .status.conditions}}{{.metadata.name}}{{end}}{{end}}'
}

# Creates the Secret. One that an operator has created is left alone, and without the credential's file none is created.
lend_reader() {
    [ -f "$folder/reader/vault" ] && exists configmap orleanspim-vault-location || return 0
    verb=create own_loan=$(date +%s)-$$
    if exists secret $READER; then
        loan=$(find_loan) || return
        [ -n "$loan" ] || return 0

        # This folder may lack a key that a running job needs for its next shard.
        unfinished=$(find_unfinished_jobs) || return
        if [ -n "$unfinished" ]; then
            kube label secret $READER --overwrite "$LENT=$own_loan" >/dev/null
            return
        fi
        verb=replace
    fi

    mkdir "$scratch/reader"
    cp "$folder/reader/vault" "$scratch/reader/vault" || return
    template='{{range $name, $value := .data}}{{$name}}={{$value}}{{"\n"}}{{end}}'
    kube get configmap orleanspim-vault-location --output "go-template=$template" >"$scratch/settings" || return
    if [ -e "$folder/recovery-keys" ]; then recovery_keys >>"$scratch/settings"; fi
    while IFS= read -r line; do printf '%s' "${line#*=}" >"$scratch/reader/${line%%=*}"; done <"$scratch/settings"
    manifest=$(kube create secret generic $READER --from-file "$scratch/reader" --dry-run=client --output json) || return
    manifest=$(printf '%s' "$manifest" | kube label --local --filename - --output json "$LENT=$own_loan") || return
    printf '%s' "$manifest" | kube $verb --filename - >/dev/null || return
    trap 'echo "The Secret $READER stays until the first command of this script after the job has ended." >&2; exit 1' HUP INT TERM
}

# Deletes the Secret, unless a job needs it for a shard or a retry, or another run of the script has just created it for its job.
withdraw_reader() {
    loan=$(find_loan) || return
    [ -n "$loan" ] || return 0
    age=$(($(date +%s) - ${loan%-*}))
    [ "$loan" = "$own_loan" ] || [ $age -gt 120 ] || return 0
    unfinished=$(find_unfinished_jobs) || return
    [ -n "$unfinished" ] || kube delete secret $READER --ignore-not-found >/dev/null
}
