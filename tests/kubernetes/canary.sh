# The documented steps of a canary with kustomize, on a real API server and its controllers. No kubelet runs.
. "$HERE/checks.sh"
. "$HERE/pods.sh"
. "$HERE/canary-checks.sh"

CANARY_PAGE=deploy/kustomize.md CANARY_WEIGHTS='gateway=9 gateway-canary=1'
VERSION=$(sed -n 's/.*newTag: //p' k8s/image/kustomization.yaml)

# The west shows that the canary follows the overlay that it names.
install_cluster() {
    prepare_operator_inputs
    CLUSTER=west documented deploy/kustomize.md 'First start' 3 4 5 6
    kubectl apply --kustomize k8s/overlays/region-west
    printf 'Name=value\n' | tee k8s/vault/vault.secrets >k8s/vault/pruner.secrets
    kubectl apply --kustomize k8s/vault
    sed -i 's/region-east/region-west/' k8s/canary/kustomization.yaml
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
