# Functions that check a canary in the west, whether Helm or kustomize starts it.

# canary STEP...: runs the steps of the page $CANARY_PAGE in the west. The pods never run, so no `pim rollout` takes part.
canary() { CLUSTER=west with_ready_pods documented "$CANARY_PAGE" Canary "$@"; }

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
    prints "$CANARY_WEIGHTS" route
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
