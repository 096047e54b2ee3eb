# The documented steps of a canary, on a real API server and its controllers. No kubelet runs.
. "$HERE/checks.sh"
. "$HERE/pods.sh"

VERSION=$(sed -n 's/.*newTag: //p' k8s/image/kustomization.yaml)

# The west shows that the canary follows the overlay that it names.
install_cluster() {
    prepare_operator_inputs
    CLUSTER=west documented deploy/kubernetes.md 'First start' 3 4 5 6
    kubectl apply --kustomize k8s/overlays/region-west
    printf 'Name=value\n' | tee k8s/vault/vault.secrets >k8s/vault/pruner.secrets
    kubectl apply --kustomize k8s/vault
    sed -i 's/region-east/region-west/' k8s/canary/kustomization.yaml
}

# canary STEP...: runs the steps in the west, and reports new pods as ready meanwhile. The pods never run, so no `pim rollout` takes part.
canary() {
    local steps
    CLUSTER=west documented operate/kubernetes.md Canary "$@" &
    steps=$!
    while kill -0 $steps 2>/dev/null; do
        mark_ready orleanspim-west 'app.kubernetes.io/name in (silo,silo-canary,gateway,gateway-canary)' >/dev/null 2>&1 || true
        sleep 0.2
    done
    wait $steps
}

# Each Deployment with its replicas and the tag of its image.
deployed() {
    west get deployments --output json |
        jq -r '[.items[] | "\(.metadata.name[11:])=\(.spec.replicas)x\(.spec.template.spec.containers[0].image | split(":")[1])"] | join(" ")'
}

route() { west get httproute orleanspim --output json | jq -r '[.spec.rules[0].backendRefs[] | "\(.name[11:])=\(.weight // 1)"] | join(" ")'; }

# spec_of KIND/NAME: prints the spec without the image and the canary's suffix.
spec_of() { west get "$1" --output json | jq '.spec | del(.template.spec.containers[0].image)' | sed 's/-canary"/"/'; }

canary_is_a_copy() {
    local object
    canary 2
    prints "gateway=2x$VERSION silo=3x$VERSION silo-canary=3xNEW" deployed
    canary 4
    prints 'gateway=9 gateway-canary=1' route
    for object in {deployment,pdb}/orleanspim-{silo,gateway}; do diff <(spec_of "$object") <(spec_of "$object-canary"); done
    spec_of deployment/orleanspim-silo-canary | grep orleanspim-cluster-certificate
}

# policies_of NAME: prints all pod selectors of the network policies that match this name label.
policies_of() {
    kubectl get networkpolicies --all-namespaces --output json | jq -c --arg name "$1" '[.items[]
        | .metadata.name as $policy | paths(. == $name) | [$policy] + .[:index("podSelector")]]'
}

canary_has_selectors_of_its_own() {
    local role
    await 120 selectors_take_silos_only
    prints 'gateway gateway' selected deployment/orleanspim-gateway
    prints 'silo-canary silo-canary silo-canary' selected deployment/orleanspim-silo-canary
    for role in deployment service; do prints 'gateway-canary gateway-canary' selected $role/orleanspim-gateway-canary; done
    for role in silo gateway; do
        policies_of $role | grep orleanspim-outbound
        prints "$(policies_of $role)" policies_of $role-canary
    done
    budget_allows_one_eviction silo-canary 3
}

# canary_ends_with TAG
canary_ends_with() {
    sed -i "s|newTag: .*|newTag: $1|" k8s/image/kustomization.yaml
    canary 6
    prints "gateway=2x$1 silo=3x$1" deployed
    prints 'gateway=1' route
    prints '' west get pods,pdb,services --selector 'app.kubernetes.io/name in (silo-canary,gateway-canary)' --output name
}

canary_becomes_the_new_version() {
    canary 2 4
    canary_ends_with NEW
}

require 'the control plane starts' start_control_plane
require 'a cluster with both components is applied' install_cluster
require 'the canary has the replicas, settings, secrets, certificates and budgets of the running pods, which stay unchanged' canary_is_a_copy
check "the canary's selectors overlap no others, and the same network policies apply to it" canary_has_selectors_of_its_own
check 'an abort restores the route and removes the canary' canary_ends_with "$VERSION"
check 'after the last step, the new version runs alone' canary_becomes_the_new_version
summarize
