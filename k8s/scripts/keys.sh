# Functions for pim.sh that restore a cluster's keys from the vault into $folder, and from there into the Secrets.

# The keys must not appear in a log, so they leave the job's pod through `exec`. Meanwhile its container waits for an input that never comes.
fetch_keys() (
    job=keys-$(date -u +%Y%m%d-%H%M%S)
    create_job cronjob/orleanspim-recovery "$job" stdin doctor --recovery-key - || exit
    trap 'kube delete job "$job" --cascade=foreground >/dev/null' EXIT
    trap 'exit 1' HUP INT TERM
    kube patch job "$job" --type merge --patch '{"spec": {"activeDeadlineSeconds": 1800}}' >/dev/null || exit
    kube wait "job/$job" --for 'jsonpath={.status.ready}=1' --timeout 15m >/dev/null || exit
    kube exec "job/$job" -- dotnet /app/pim/pim.dll vault restore --keys --print >"$scratch/keys" 2>"$scratch/report"
)

# The report's paths and its next step are those of the job's pod.
print_report() { sed -e '/^Next, /,/kubectl apply/d' -e '/^\/tmp\//d' -e '/^The silos. node token/d' "$scratch/report"; }

# save_keys ROLE PATTERN: replaces the settings with these names in the role's file. Its other settings stay, or come from the Secret if the file is lost.
save_keys() {
    file=$folder/$1.secrets
    if [ -e "$file" ]; then
        cp "$file" "$folder/replaced-$(date -u +%Y%m%d-%H%M%S)-$1.secrets"
        lines "$file" >"$scratch/former"
    else
        stored "orleanspim-$1" >"$scratch/former"
    fi
    if grep "^$2=" "$scratch/keys" >"$scratch/new"; then
        sed "/^$2=/d" "$scratch/former" >>"$scratch/new"
    else
        cp "$scratch/former" "$scratch/new"
    fi
    if [ -s "$scratch/new" ]; then cp "$scratch/new" "$file"; fi
}

restore_keys() {
    result=0
    with_reader fetch_keys || result=$?
    if [ -e "$scratch/report" ]; then print_report; fi
    [ $result -eq 0 ] || [ $result -eq 8 ] || exit $result

    mkdir -p "$folder"
    save_keys silo 'Pim__Replication__RecordKeys__[0-9]*'
    save_keys gateway Pim__Gateway__SyncTokenKey
    grep -q '^Pim__Admin__Token=' "$folder/silo.secrets" || grep '^Pim__Admin__Token=' "$scratch/keys" >>"$folder/silo.secrets"
    echo "The keys are in $folder."
    [ -e "$folder/gateway.secrets" ] || fail "Write Pim__Gateway__SyncTokenKey=KEY into $folder/gateway.secrets, and run this command again."

    used=$(kube get deployments orleanspim-silo orleanspim-gateway --output jsonpath='{..envFrom[*].secretRef.name}')
    [ "$used" = 'orleanspim-silo orleanspim-gateway' ] ||
        fail "This script does not manage the Secrets $used. Put the keys of silo.secrets and gateway.secrets into them, and into the vault's."
    if [ -n "$vault_namespace" ]; then set -- "$namespace" "$vault_namespace"; else set -- --without-vault "$namespace"; fi
    sh "$here/secrets.sh" --restored-keys "$@"
}
