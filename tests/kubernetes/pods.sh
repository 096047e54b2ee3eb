# Functions for the tests without a kubelet.

# mark_ready NAMESPACE SELECTOR: reports pods as running and ready, as a kubelet would.
mark_ready() {
    local pod
    for pod in $(kubectl --namespace "$1" get pods --selector "$2" --field-selector status.phase=Pending --output name); do
        kubectl --namespace "$1" patch "$pod" --subresource status --type merge \
            --patch '{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}'
    done
}

# with_ready_pods COMMAND...: runs the command, and reports new pods of the west and the vault as ready meanwhile.
with_ready_pods() {
    local command
    "$@" &
    command=$!
    while kill -0 $command 2>/dev/null; do
        mark_ready orleanspim-west 'app.kubernetes.io/name in (silo,silo-canary,gateway,gateway-canary)' >/dev/null 2>&1 || true
        mark_ready orleanspim-vault app.kubernetes.io/name=vault >/dev/null 2>&1 || true
        sleep 0.2
    done
    wait $command
}

evict() {
    jq -n --arg name "$1" '{apiVersion: "policy/v1", kind: "Eviction", metadata: {name: $name}}' |
        kubectl create --raw "/api/v1/namespaces/orleanspim-west/pods/$1/eviction" --filename -
}

# selected KIND/NAME: prints the roles of the pods that a Service or a Deployment selects.
selected() {
    west get pods --output json --selector "$(west get "$1" --output json | jq -r '.spec.selector | .matchLabels // . | to_entries
        | map("\(.key)=\(.value)") | join(",")')" | jq -r '[.items[].metadata.labels["app.kubernetes.io/name"]] | join(" ")'
}

selectors_take_silos_only() {
    local object
    for object in deployment/orleanspim-silo service/orleanspim-silo service/orleanspim-admin; do prints 'silo silo silo' selected $object; done
    prints 'gateway gateway' selected service/orleanspim-gateway
}

# budget_allows_one_eviction ROLE PODS
budget_allows_one_eviction() {
    local pods
    mark_ready orleanspim-west "app.kubernetes.io/name in (collector,$1)"
    await 120 prints "$2 1" west get pdb "orleanspim-$1" --output jsonpath='{.status.currentHealthy} {.status.disruptionsAllowed}'
    read -ra pods <<<"$(west get pods --selector "app.kubernetes.io/name=$1" --output jsonpath='{.items[*].metadata.name}')"
    evict "${pods[0]}"
    fails_with 1 'disruption budget' evict "${pods[1]}"
}
