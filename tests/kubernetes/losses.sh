# Functions for the lifecycle test: losses, and an operator who types what the doctor prints.

# with_approval NAMESPACE ARGUMENT...: runs a command as the first owner, and has the second approve it if that is needed. A trial has no owners.
with_approval() {
    local output order tokens=()
    if [[ $1 != *-trial ]]; then mapfile -t tokens <owners.tokens; fi
    if output=$(PIM_ADMIN_TOKEN=${tokens[0]-} k8s/scripts/pim.sh "$@" 2>&1); then echo "$output" && return; fi
    echo "$output"
    order=$(grep -o -m 1 'pim approve [0-9a-f]\+' <<<"$output")
    PIM_ADMIN_TOKEN=${tokens[1]} k8s/scripts/pim.sh "$1" approve "${order##* }"
    PIM_ADMIN_TOKEN=${tokens[0]} k8s/scripts/pim.sh "$@"
}

# follow_doctor NAMESPACE COMMAND...: runs the printed commands until the doctor finds no loss. They must include the given ones.
follow_doctor() {
    local advice commands command typed=
    for _ in {1..8}; do
        if advice=$(k8s/scripts/pim.sh "$1" doctor 2>&1); then
            echo "> typed:${typed#;}"
            for command in "${@:2}"; do [[ $typed == *"; $command"* ]]; done
            return
        fi
        echo "$advice"

        # `pim status` only shows the progress of a rebuild.
        mapfile -t commands < <(sed -n "s|^  k8s/scripts/pim.sh $1 ||p" <<<"$advice" | grep -v -x -E 'doctor|status')
        ((${#commands[@]} > 0))
        for command in "${commands[@]}"; do
            typed="$typed; $command"
            # shellcheck disable=SC2086 # As a shell would split the printed line.
            with_approval "$1" $command
        done
    done
    return 1
}

all_contacts_are_served() {
    with_approval orleanspim-east subscriber resume-listings --all
    phones verify
    under_load true
}

empty_region() { container DELETE "$1" && container PUT "$1"; }

occupied_regions_are_refused() { fails_with 3 'Region alpha holds subscribers' pim vault restore --all; }

# The regions are lost while the service runs. The backup runs before, so that the vault has every contact that the last region may lack.
two_regions_are_lost() {
    pim vault run
    empty_region alpha
    empty_region beta
    follow_doctor orleanspim-east stop 'recover begin' start 'recover --all'
    all_contacts_are_served
}

region_is_empty() {
    local host=pim$1.blob.storage.test
    curl --fail --silent --cacert storage-ca.crt --resolve "$host:443:$(awk -v host="$host" '$2 == host { print $1 }' hosts)" \
        "https://$host/pim?restype=container&comp=list&$(sas "$1")" >listing.xml
    grep -q '<EnumerationResults' listing.xml
    if grep '<Blob>' listing.xml; then return 1; fi
}

# Only the vault, the storage credentials and the recovery key are left.
everything_is_lost() {
    local name
    await 120 pim vault run
    uninstall orleanspim-east
    for name in orleanspim-east orleanspim-vault; do kubectl --namespace $name delete secrets --all; done
    mkdir lost
    mv pim/*.secrets pim/cluster lost
    for name in "${REGIONS[@]}"; do empty_region "$name"; done
    documented operate/kubernetes.md 'Loss of Kubernetes' 1 2
    fails_with 1 'The silos have no keys' pim init
    fails_with 1 'The silos have no keys' pim region init

    # With the keys, only the vault stands in the way. The stop keeps the silos from starting with them.
    pim stop
    east create secret generic orleanspim-silo --from-env-file lost/silo.secrets
    fails_with 1 'may not be a first start' pim init
    east delete secret orleanspim-silo
    for name in "${REGIONS[@]}"; do region_is_empty "$name"; done
}

# The operator's own Secret, as with kustomize, takes the place of the script's.
unused_vault_is_refused() {
    container PUT vault unused
    east create secret generic orleanspim-vault-reader --from-literal "Pim__Vault__Azure__ContainerUri=$(container_url vault rl unused)"
    trap 'east delete secret orleanspim-vault-reader' EXIT
    fails_with 1 'is not a backup vault' pim vault restore --keys
}

restore_everything() {
    local file
    follow_doctor orleanspim-east 'vault restore --keys' stop 'vault restore --all' start
    for file in silo.secrets gateway.secrets; do diff <(grep -v Admin__Token "lost/$file") <(grep -v Admin__Token "pim/$file"); done
    if grep -r -F "$(sed -n 's/^Pim__Replication__RecordKeys__0=//p' pim/silo.secrets)" logs; then return 1; fi
    prints '' east get secret orleanspim-vault-reader --ignore-not-found --output name
    all_contacts_are_served
}
