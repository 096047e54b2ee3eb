# The life of a deployment on a real kubelet, with the Helm chart and by the documented steps: from a trial and the first start to a total loss.
. "$HERE/checks.sh"
. "$HERE/node.sh"
. "$HERE/trial.sh"
. "$HERE/losses.sh"

REGIONS=(alpha beta gamma)
PUBLIC=203.0.113.10

pim() { k8s/scripts/pim.sh orleanspim-east "$@"; }
first_start() { documented deploy/kubernetes.md 'First start' "$@"; }
address_of() { east get pods --selector "app.kubernetes.io/name=$1" --field-selector status.phase=Running --output jsonpath='{.items[0].status.podIP}'; }
service() { east get service "orleanspim-$1" --output jsonpath='{.spec.clusterIP}'; }
phones() { python3 "$HERE/phones.py" "$1" "$(service gateway)" passwords.csv acknowledged.txt; }

# Seven pods and four storage accounts may have to share two cores with other work. So the pods request less, poll less often, and wait longer.
fit_one_machine() {
    cat <<END
  scratch: 100Mi
silo: {resources: {requests: {cpu: 150m}}}
gateway: {resources: {requests: {cpu: 150m}}}
# Each shard is a process, and the restore runs three times. Of three shards, one still has to wait for a machine.
restore: {shards: 3, parallelism: 2, scratch: 100Mi, resources: {requests: {cpu: 150m}}}
settings:
  all:
$(printf '    Pim__Regions__%s__Azure__NetworkTimeoutMilliseconds: 30000\n' "${!REGIONS[@]}")
    Pim__Replication__ReplicaTimeout: "00:00:15"
    Pim__Replication__InspectionInterval: "00:00:03"
  silo:
    Pim__Membership__MinimumProbeTimeout: "00:00:10"
    Pim__Membership__ProbeTimeout: "00:00:10"
    Pim__Membership__MaximumProbeTimeout: "00:00:20"
END
}

# Step 1, with SAS tokens. Those of the silos are in the wrong folder.
configure() {
    local name
    mkdir -p pim/{silos,collector,vault,pruner,reader}
    printf '%s\n' 'image: {repository: localhost/orleanspim/node, tag: first}' 'ingress: {host: pim.example.com}' 'monitoring: {enabled: true}' \
        'regions:' >pim/values.yaml
    for name in "${REGIONS[@]}"; do
        echo "  - {name: $name, azure: {containerUri: 'https://pim$name.blob.storage.test/pim'}}" >>pim/values.yaml
        sas "$name" pim rcwl >"pim/silos/$name"
        sas "$name" pim rcwdl >"pim/collector/$name"
        sas "$name" pim rl >"pim/vault/$name"
    done
    printf '%s\n' 'vault:' '  azure: {containerUri: "https://pimvault.blob.storage.test/pim"}' >>pim/values.yaml
    fit_one_machine >>pim/values.yaml
    sas vault pim rcl >pim/vault/vault
    sas vault pim rcwdl >pim/pruner/vault
    sas vault pim rl >pim/reader/vault
    prepare_operator_inputs
    first_start 2 3
}

# The pods that have failed meanwhile would wait for their next attempt.
missing_credentials_are_named() {
    fails_with 1 'Secret orleanspim-credentials' first_start 4
    mv pim/silos pim/silo
    first_start 2
    east delete pods --selector app.kubernetes.io/name=silo
}

# Silos and gateways wait for the regions, and say so. Timeouts of a busy machine are rightly logged too. A lost region would be a false alarm.
no_false_alarm_is_logged() {
    east logs --selector 'app.kubernetes.io/name in (silo,gateway)' --tail -1 >logs/first-start.log
    if grep 'was wiped' logs/first-start.log; then return 1; fi
    east logs "$(east get jobs --selector app.kubernetes.io/name=recovery --sort-by .metadata.creationTimestamp --output name | tail -n 1)" >logs/init.log
    grep -q 'First start' logs/init.log
    if grep -E 'was wiped|no reachable region contains a deployment|No silo is known' logs/init.log; then return 1; fi
}

# The list of processes is incomplete for its first ten seconds, and the check then says to try again.
check_has_all_processes() {
    first_start 6 >logs/pim-check.log || true
    ! grep 'The list of processes is incomplete' logs/pim-check.log
}

# Azurite has no versioning and calls itself geo-redundant, which the check rightly reports.
only_the_emulator_fails_the_check() {
    first_start 5 | awk '$1 == "Token" { print $2 }' >owners.tokens
    await 60 check_has_all_processes
    prints lifecycle-rules: awk '$1 == "FAIL" { print $2 }' logs/pim-check.log
    grep -E '^pass +(recovery-key|two-owners|garbage-collection):' logs/pim-check.log | wc -l | grep -x 3
    echo "> $(tail -n 1 logs/pim-check.log)"
    prints '' east get secret orleanspim-vault-reader --ignore-not-found --output name
}

add_subscribers() {
    seq --format 's%g' 4 >ids
    prints 403 curl --silent --output /dev/null --write-out '%{http_code}' "http://$(service admin):8081/admin/regions"
    kubectl --namespace orleanspim-east port-forward service/orleanspim-admin 18081:8081 &
    forwarder=$!
    trap 'kill $forwarder' EXIT
    await 30 curl --silent --fail http://127.0.0.1:18081/health/live
    PIM_ADMIN_URL=http://127.0.0.1:18081 PIM_ADMIN_TOKEN=$(sed -n 's/^Pim__Admin__Token=//p' pim/silo.secrets) \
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
    pim gc --all
    pim vault prune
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
    sed -i 's|tag: first|tag: second|' pim/values.yaml
    documented operate/kubernetes.md 'Rolling upgrade and rollback' 2
    await 180 prints 'second second second second second' images
}

wrong_region_name() {
    east set env deployment/orleanspim-silo Pim__Regions__2__Name=gama
    trap 'east set env deployment/orleanspim-silo Pim__Regions__2__Name-; k8s/scripts/wait-ready.sh orleanspim-east' EXIT
    fails_with 1 'settings are invalid.*gama' k8s/scripts/wait-ready.sh orleanspim-east
}

reinstall() {
    local before
    before=$(keys)
    uninstall orleanspim-east
    first_start 3
    pim start
    prints "$before" keys
    phones verify
}

protect_host
require 'the control plane starts' start_control_plane
require 'the node, the storage accounts and Prometheus start' start_node
check 'trial: one install, and helm test stores a contact' trial_starts
check 'trial: the notes and pim check name what it lacks' trial_names_what_it_lacks
check 'trial: a reinstall keeps the data, and the doctor restores a lost volume' trial_survives
require 'first start: the Secrets and the chart' configure
require 'first start: missing credentials fail the step and are named' missing_credentials_are_named
require 'first start: regions, silos, gateways, the first collection and the first backup' first_start 4
check 'first start: no process reports lost regions' no_false_alarm_is_logged
check 'first start: with two owners, pim check fails only for the emulated storage' only_the_emulator_fails_the_check
check 'helm test stores a contact through the network policies' helm test orleanspim --namespace orleanspim-east --logs
require 'subscribers are added through a port-forward, and the pod network gets no plain admin API' add_subscribers
check "pim status shows the pods' addresses" status_shows_pod_addresses
check 'silos and gateways reach mail servers and public HTTPS; other ports and private HTTPS stay closed' outbound_traffic
check 'the collector is scraped and reaches the vault, but is in no budget and no Service' under_load collector_is_no_replica
check 'the collector and the pruner complete' run_jobs
check "a silo's and a gateway's pod are deleted, and no request fails" under_load delete_pods
check 'a rolling upgrade replaces all pods, and no request fails' under_load upgrade
check 'a wrong region name fails the rollout and is named' wrong_region_name
require 'an uninstall and a reinstall keep every key and every contact' reinstall
check 'a restore refuses regions that hold data, and names them' occupied_regions_are_refused
require "two regions lost: the doctor's commands recover every acknowledged contact" two_regions_are_lost
require 'total loss, with Kubernetes and the keys: a reinstall and an init leave the regions empty' everything_is_lost
check 'total loss: a vault that has never run fails the step and is named' unused_vault_is_refused
check "total loss: the doctor's commands restore the keys and every acknowledged contact" restore_everything
check 'total loss: backups continue' await 120 pim vault run
summarize
