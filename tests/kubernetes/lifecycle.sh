# The life of a deployment on a real kubelet, by the documented steps: first start, pod deletion, a rolling upgrade under load, and a total loss.
. "$HERE/checks.sh"
. "$HERE/node.sh"

REGIONS=(alpha beta gamma)
PUBLIC=203.0.113.10

pim() { east exec deploy/orleanspim-silo -- dotnet pim/pim.dll "$@"; }
vault() { kubectl --namespace orleanspim-vault exec deploy/orleanspim-vault -- dotnet pim/pim.dll vault "$@"; }
address_of() { east get pods --selector "app.kubernetes.io/name=$1" --output jsonpath='{.items[0].status.podIP}'; }
service() { east get service "orleanspim-$1" --output jsonpath='{.spec.clusterIP}'; }
phones() { python3 "$HERE/phones.py" "$1" "$(service gateway)" passwords.csv acknowledged.txt; }

# Seven pods and four storage accounts may have to share two cores with other work. So the pods request less, poll less often, and wait longer.
fit_one_machine() {
    local index
    sed -i 's/ephemeral-storage: .*/ephemeral-storage: 100Mi/' k8s/base/tasks.yaml k8s/vault/vault.yaml

    # Each shard is a process, and the restore runs three times. Of three shards, one still has to wait for a machine.
    sed -i 's/completions: 8/completions: 3/; s|(SHARD_INDEX)/8|(SHARD_INDEX)/3|' k8s/base/tasks.yaml
    cat >>k8s/overlays/region-east/kustomization.yaml <<END
  - target: {kind: Deployment}
    patch: '[{"op": "replace", "path": "/spec/template/spec/containers/0/resources/requests/cpu", "value": "150m"}]'
  - target: {kind: CronJob, name: orleanspim-vault-restore}
    patch: '[{"op": "replace", "path": "/spec/jobTemplate/spec/parallelism", "value": 2},
      {"op": "replace", "path": "/spec/jobTemplate/spec/template/spec/containers/0/resources/requests/cpu", "value": "150m"}]'
END
    {
        for index in "${!REGIONS[@]}"; do echo "Pim__Regions__${index}__Azure__NetworkTimeoutMilliseconds=30000"; done
        printf 'Pim__Replication__%s\n' ReplicaTimeout=00:00:15 InspectionInterval=00:00:03
    } | tee -a k8s/vault/vault.env >>k8s/deployment/regions.env
    printf 'Pim__Membership__%s\n' MinimumProbeTimeout=00:00:10 ProbeTimeout=00:00:10 MaximumProbeTimeout=00:00:20 >>k8s/deployment/regions.env
}

# Steps 1 and 2, with SAS tokens.
configure() {
    local index=0 name
    sed -i 's|newName: .*|newName: localhost/orleanspim/node|; s|newTag: .*|newTag: first|' k8s/image/kustomization.yaml
    : >k8s/deployment/regions.env
    : >k8s/deployment/collector.env
    mkdir -p pim/{silo,collector,vault}
    for name in "${REGIONS[@]}"; do
        echo "Pim__Regions__${index}__Azure__ContainerUri=https://pim$name.blob.storage.test/pim" >>k8s/deployment/regions.env
        echo "Pim__Regions__${index}__Azure__CredentialFile=/credentials/$name" >>k8s/deployment/regions.env
        sas "$name" pim rcwl >"pim/silo/$name"
        sas "$name" pim rcwdl >"pim/collector/$name"
        container_url "$name" rl >"pim/vault/$name"
        index=$((index + 1))
    done
    container_url vault rcl >pim/vault/vault
    container_url vault rcwdl >pim/vault/pruner
    fit_one_machine
    prepare_operator_inputs
    documented deploy/kubernetes.md 'First start' 3 4 5 6
}

# A busy machine causes timeouts, which are rightly logged. Lost regions and missing silos would be false alarms.
no_false_alarm_is_logged() {
    east logs --selector 'app.kubernetes.io/name in (silo,gateway)' --tail -1 >logs/first-start.log
    east logs "$(east get jobs --sort-by .metadata.creationTimestamp --output name | tail -n 1)" >>logs/first-start.log
    grep -q 'First start' logs/first-start.log
    if grep -E 'was wiped|no reachable region contains a deployment|No silo is known' logs/first-start.log; then return 1; fi
}

add_subscribers() {
    seq --format 's%g' 4 >ids
    PIM_ADMIN_URL=http://$(service admin):8081 PIM_ADMIN_TOKEN=$(sed -n 's/^Pim__Admin__Token=//p' k8s/deployment/silo.secrets) \
        dotnet "$REPO/client/OrleansPim.Cli/$BUILD/pim.dll" subscriber add --from ids --passwords passwords.csv
}

# under_load COMMAND...: phones write while the command runs. They never retry, so every request must succeed.
under_load() {
    rm -f stop
    phones write &
    local load=$!
    trap 'touch stop' EXIT
    sleep 3
    "$@"
    touch stop
    wait $load
}

status_shows_pod_addresses() {
    local report role
    report=$(pim status --json || true)
    for role in silo gateway; do grep -F "http://$(address_of $role):8081" <<<"$report"; done
    if grep -F 0.0.0.0 <<<"$report"; then return 1; fi
}

# reaches ROLE ADDRESS PORT: opens a connection from the network of a pod.
reaches() {
    local network address
    address=$(address_of "$1")
    for network in $(ip netns list | cut -d ' ' -f 1); do
        if [[ $(ip -n "$network" -brief address) == *" $address/"* ]]; then
            ip netns exec "$network" timeout 3 bash -c "exec 3<>/dev/tcp/$2/$3" && echo open || echo closed
        fi
    done
}

# Listeners on the sandbox's own bridge stand for a mail server and for a public web server.
outbound_traffic() {
    local role
    ip address add $PUBLIC/24 dev node
    daemon listeners python3 -c "import signal, socket
kept = [socket.create_server(place) for place in [('$NODE', 587), ('$NODE', 465), ('$NODE', 25), ('$PUBLIC', 443)]]
signal.pause()"
    for role in silo gateway; do
        await 60 prints open reaches $role $NODE 587
        prints open reaches $role $NODE 465
        prints open reaches $role $PUBLIC 443
        prints closed reaches $role $NODE 25
    done
    prints closed reaches gateway 10.240.0.11 443
}

lock_vault() {
    vault key | awk '/^  [^ ]/ { print $1 }' >pim/vault/recovery-keys
    documented deploy/kubernetes.md 'First start' 10
    vault status | grep 'locked with recovery key'
}

scraped() {
    curl --silent --get http://127.0.0.1:9090/api/v1/query --data-urlencode 'query=count by (job, namespace, cluster) (up == 1)' |
        jq -r '[.data.result[] | "\(.metric.namespace)/\(.metric.cluster)/\(.metric.job)=\(.value[1])"] | sort | join(" ")'
}

# `pim gc` ends within seconds here, so a program that only waits takes its place.
collector_is_no_replica() {
    east create job --from=cronjob/orleanspim-collector held --dry-run=client --output json |
        jq '.spec.template.spec.containers[0] |= (.image = "localhost/pause:1" | del(.command))' | east create --filename -
    await 600 east wait --for condition=Ready pod --selector job-name=held --timeout 5s
    await 120 prints '3 1' east get pdb orleanspim-silo --output jsonpath='{.status.currentHealthy} {.status.disruptionsAllowed}'
    if east get endpointslices --output yaml | grep 'name: held-'; then return 1; fi
    prints open reaches collector "$(kubectl --namespace orleanspim-vault get service orleanspim-vault --output jsonpath='{.spec.clusterIP}')" 8081
    await 180 prints 'orleanspim-east/east/orleanspim-gateway=2 orleanspim-east/east/orleanspim-silo=4 orleanspim-vault/vault/orleanspim-vault=1' scraped
    east delete job held --cascade=foreground
}

run_jobs() {
    k8s/scripts/run-job.sh orleanspim-east collector
    k8s/scripts/run-job.sh orleanspim-vault vault-pruner
}

delete_pods() {
    local role
    for role in silo gateway; do east delete pod "$(east get pods --selector app.kubernetes.io/name=$role --output jsonpath='{.items[0].metadata.name}')"; done
    k8s/scripts/wait-ready.sh orleanspim-east
}

images() {
    east get pods --selector 'app.kubernetes.io/name in (silo,gateway)' --output json | jq -r '[.items[].spec.containers[0].image | split(":")[1]] | join(" ")'
}

upgrade() {
    sed -i 's|newTag: .*|newTag: second|' k8s/image/kustomization.yaml
    documented operate/kubernetes.md 'Rolling upgrade and rollback' 2
    await 180 prints 'second second second second second' images
}

wrong_region_name() {
    east set env deployment/orleanspim-silo Pim__Regions__2__Name=gama
    trap 'east set env deployment/orleanspim-silo Pim__Regions__2__Name-; k8s/scripts/wait-ready.sh orleanspim-east' EXIT
    fails_with 1 'settings are invalid.*gama' k8s/scripts/wait-ready.sh orleanspim-east
}

# restore STEP...
restore() { documented recover/full-restore.md 'Full restore in Kubernetes' "$@"; }

# write_reader [CONTAINER]
write_reader() {
    printf 'Pim__Vault__Azure__ContainerUri=%s\nPim__Vault__RecoveryKeys__0=%s\n' "$(container_url vault rl "$@")" "$(<pim/vault/recovery-keys)" >pim/reader.env
    restore 5
}

# The backup runs last, so that no acknowledged contact is newer than the vault.
lose_all_regions() {
    local name
    vault run
    write_reader
    restore 1 2 3
    fails_with 3 'Region alpha holds subscribers' restore 6
    for name in "${REGIONS[@]}"; do container DELETE "$name" && container PUT "$name"; done
}

unused_vault_is_refused() {
    container PUT vault unused
    write_reader unused
    fails_with 3 'is not a backup vault' restore 6
}

restore_everything() {
    write_reader
    restore 6 7 8
    phones verify
    under_load true
}

protect_host
require 'the control plane starts' start_control_plane
require 'the node, the storage accounts and Prometheus start' start_node
require 'first start: secrets, components and namespace' configure
check 'first start: a missing Secret fails the step and is named' fails_with 2 'Secret orleanspim-credentials' documented deploy/kubernetes.md 'First start' 8
require 'first start: regions, silos and gateways' documented deploy/kubernetes.md 'First start' 7 8 9
check 'first start: no process reports lost regions or missing silos' no_false_alarm_is_logged
require 'first start: the vault and the monitoring' documented deploy/kubernetes.md 'First start' 10 11
require 'subscribers are added through the admin Service' add_subscribers
require 'the vault gets a recovery key' lock_vault
check "pim status shows the pods' addresses" status_shows_pod_addresses
check 'silos and gateways reach mail servers and public HTTPS; other ports and private HTTPS stay closed' outbound_traffic
check 'the collector is scraped and reaches the vault, but is in no budget and no Service' under_load collector_is_no_replica
check 'the collector and the pruner complete' run_jobs
check "a silo's and a gateway's pod are deleted, and no request fails" under_load delete_pods
check 'a rolling upgrade replaces all pods, and no request fails' under_load upgrade
check 'a wrong region name fails the rollout and is named' wrong_region_name
require 'total loss: the restore refuses regions that hold data, and names them' lose_all_regions
check 'total loss: a vault that has never run fails the step and is named' unused_vault_is_refused
check 'total loss: the documented steps restore every acknowledged contact' restore_everything
check 'total loss: backups continue' await 120 vault run
summarize
