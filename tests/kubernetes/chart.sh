# The Helm chart and its scripts on a real API server and its controllers. No kubelet runs.
. "$HERE/checks.sh"
. "$HERE/pods.sh"
. "$HERE/canary-checks.sh"

CANARY_PAGE=operate/kubernetes.md CANARY_WEIGHTS='gateway=90 gateway-canary=10'
VERSION=$(sed -n 's/^appVersion: //p' k8s/Chart.yaml)

secrets() { k8s/scripts/secrets.sh "$@" orleanspim-west; }
pim() { k8s/scripts/pim.sh orleanspim-west "$@"; }
release() { helm "$@" --namespace orleanspim-west; }
upgrade() { release upgrade orleanspim ./k8s --values pim/values.yaml "$@"; }
first_start() { CLUSTER=west documented deploy/kubernetes.md 'First start' "$@"; }
running() { kubectl get pods --all-namespaces --output json | jq -r '[.items[].metadata.labels["app.kubernetes.io/name"]] | sort | join(" ")'; }

write_credentials() {
    local file
    prepare_operator_inputs
    cp k8s/examples/mixed.yaml pim/values.yaml
    mkdir pim/{silo,collector,vault,pruner,reader}
    for file in {silo,collector,vault}/alpha {vault,pruner,reader}/vault; do echo "sv=1&sig=${file/\//-}" >"pim/$file"; done
    for file in {silo,collector,vault}/{beta,gamma}; do printf '[default]\naws_access_key_id = pim\naws_secret_access_key = %s\n' "${file/\//-}" >"pim/$file"; done
}

shared_credential_is_refused() {
    write_credentials
    printf 'https://pimvault.blob.core.windows.net/vault?sig=silo-alpha&sv=1\r\n' >pim/vault/vault
    fails_with 1 'vault/vault is the credential of .*silo/alpha' first_start 2
    cp pim/pruner/vault pim/vault/vault
    fails_with 1 'pruner/vault is the credential of .*vault/vault' first_start 2
    echo 'sv=1&sig=vault-vault' >pim/vault/vault
    echo 'sv=1&sig=other' >pim/silo/vault
    fails_with 1 'silo/vault would give' first_start 2
    rm pim/silo/vault
    prints '' kubectl get namespace orleanspim-west --ignore-not-found
    [[ ! -e pim/silo.secrets ]]
}

bad_values_install_nothing() {
    first_start 2
    fails_with 1 'regions\[2\].s3.bucket names the store' release install orleanspim ./k8s --values k8s/examples/s3.yaml \
        --set 'regions[2].s3.bucket=example-pim-beta'
    prints '' release list --short
    prints '' west get deployments,configmaps --field-selector metadata.name!=kube-root-ca.crt --output name
}

installs() {
    first_start 3
    await 120 prints 'gateway gateway silo silo silo vault' running
    prints 'orleanspim orleanspim orleanspim-dashboards' sh -c \
        "kubectl --namespace monitoring get podmonitors,prometheusrules,configmaps --field-selector metadata.name!=kube-root-ca.crt --output jsonpath='{..metadata.name}'"
}

# Pod Security judges pods, not templates, so this creates one of each.
jobs_are_admitted() {
    local name
    for name in collector region-init recovery vault-restore; do west create job --from="cronjob/orleanspim-$name" "$name"; done
    kubectl --namespace orleanspim-vault create job --from=cronjob/orleanspim-vault-pruner pruner
    await 120 prints 18 sh -c 'kubectl get pods --all-namespaces --output name | wc -l'
    kubectl delete jobs --all --all-namespaces --cascade=foreground
}

script_keeps_keys() {
    local before
    before=$(keys)
    first_start 2
    sed -i '1s/^/\xEF\xBB\xBF/; s/$/\r/' pim/silo.secrets pim/recovery-keys
    secrets
    fails_with 1 'has keys, so this deployment is not new' env PIM_SECRETS="$WORK/other" k8s/scripts/secrets.sh --new orleanspim-west
    mkdir other/silo
    cp pim/silo/beta other/silo
    mkdir other/cluster
    sh k8s/mutual-tls/new-certificates.sh other/cluster
    PIM_SECRETS=$WORK/other secrets
    PIM_SECRETS=$WORK/other fails_with 1 'lacks the CA of the running cluster' secrets --renew-certificate
    mv pim/recovery-keys recovery-keys
    fails_with 1 'this deployment is not new' first_start 2
    echo 00000-00000-00000-00000-00000-00000-00000-00000 >pim/recovery-keys
    fails_with 1 'lack: Pim__Vault__RecoveryKeys__0' secrets --restored-keys
    mv recovery-keys pim/recovery-keys
    cp pim/silo.secrets silo.secrets
    sed -i 's/RecordKeys__0=./RecordKeys__0=x/' pim/silo.secrets
    fails_with 1 'orleanspim-silo has a value that the files .* lack: Pim__Replication__RecordKeys__0' secrets
    prints "$before" keys

    # A rotation first adds a key, and later drops the former one.
    sed -n 's/RecordKeys__0/RecordKeys__1/p' silo.secrets >>pim/silo.secrets
    secrets | grep 'orleanspim-vault rollout restart'
    sed -i /RecordKeys__1/d pim/silo.secrets
    secrets --replace-keys --renew-certificate | grep 'orleanspim-cluster-certificate replaced'
    grep RecordKeys__1 pim/replaced-*-orleanspim-silo.secrets

    west patch secret orleanspim-gateway --patch '{"stringData": {"Pim__Mail__Password": "secret"}}'
    fails_with 1 'lack: Pim__Mail__Password' secrets
    echo Pim__Mail__Password=changed >>pim/gateway.secrets
    secrets
}

# None of them starts a job.
unsafe_commands_are_refused() {
    fails_with 1 'takes no other option' pim vault restore --keys --dry-run
    fails_with 1 'and not --dry-run' pim vault restore --all --dry-run
    PIM_SECRETS=$WORK/other fails_with 1 'This command reads the vault' pim init
    PIM_SECRETS=$WORK/other fails_with 1 'This command reads the vault' pim region init --recreate alpha
    fails_with 1 'takes the place of the input' env PIM_ADMIN_TOKEN=token k8s/scripts/pim.sh orleanspim-west subscriber add --from -
    fails_with 1 'orleanspim-north has no OrleansPim' k8s/scripts/pim.sh orleanspim-north status
    prints '' kubectl get jobs --all-namespaces --output name
}

helm_keeps_keys() {
    local before
    before=$(keys)
    upgrade --set image.tag=other,silo.replicas=4
    release rollback orleanspim
    fails_with 1 'regions is missing' release upgrade orleanspim ./k8s --set image.repository=node
    fails_with 1 'in the place of this namespace' release upgrade orleanspim ./k8s --set image.repository=node,trial.enabled=true
    uninstall orleanspim-west
    kubectl get priorityclass orleanspim
    first_start 3
    prints "$before" keys
    prints '' kubectl get jobs --all-namespaces --output name
    release get all orleanspim >release.txt
    if sed -n 's/^Pim__Gateway__SyncTokenKey=//p' pim/gateway.secrets | grep -F -f - release.txt; then return 1; fi
}

stopped_service_stays_stopped() {
    await 120 prints 'gateway gateway silo silo silo vault' running
    pim stop
    upgrade --set image.tag=other
    release rollback orleanspim
    west create job --from=cronjob/orleanspim-collector collector
    west create job --from=cronjob/orleanspim-recovery recovery
    await 120 prints recovery running
    fails_with 1 'exceeded quota: orleanspim-stopped' k8s/scripts/wait-ready.sh orleanspim-west
    fails_with 1 'The service is stopped' pim status
    prints recovery running
    west delete jobs --all --cascade=foreground
    with_ready_pods pim start
    await 120 prints 'gateway gateway silo silo silo vault' running
}

second_cluster_shares_the_keys() {
    documented deploy/kubernetes.md 'A second cluster' 1 2
    prints "$(west get secret orleanspim-gateway --output jsonpath='{.data}')" \
        kubectl --namespace orleanspim-north get secret orleanspim-gateway --output jsonpath='{.data}'
    k8s/scripts/secrets.sh orleanspim-north >north.log
    if grep orleanspim-vault north.log; then return 1; fi
    prints north kubectl --namespace orleanspim-north get configmap orleanspim-silo --output jsonpath='{.data.Pim__Cluster__Id}'
    uninstall orleanspim-north
    kubectl --namespace orleanspim-vault get deployment orleanspim-vault
}

canary_is_stopped() {
    upgrade --reuse-values --set canary.stopped=true
    prints "gateway=2x$VERSION gateway-canary=2xNEW silo=3x$VERSION silo-canary=0xNEW" deployed
    prints 'gateway=1' route
    upgrade
    prints "gateway=2x$VERSION silo=3x$VERSION" deployed
}

canary_becomes_the_new_version() {
    canary 2 4
    sed -i 's/^  repository: .*/&\n  tag: NEW/' pim/values.yaml
    canary 6
    prints 'gateway=2xNEW silo=3xNEW' deployed
    prints 'gateway=1' route
    prints '' west get deployments,pdb,services --field-selector metadata.name=orleanspim-gateway-canary --output name
}

require 'the control plane starts' start_control_plane
require "a vault with a region's credential is refused before anything is created" shared_credential_is_refused
require 'two regions on one bucket are refused before anything is installed' bad_values_install_nothing
require 'the chart installs, with its monitoring' installs
check 'Pod Security "restricted" admits the pods of all jobs' jobs_are_admitted
check 'the script for the Secrets never drops a key unasked' script_keeps_keys
check 'the script for pim refuses what it cannot do safely' unsafe_commands_are_refused
check 'an upgrade, a rollback and a reinstall keep all keys and start no job' helm_keeps_keys
require 'a stopped service runs only recovery jobs, whatever Helm does, and starts again' stopped_service_stays_stopped
check 'a second cluster gets the same keys, and its uninstall leaves the vault' second_cluster_shares_the_keys
require 'the canary has the replicas, settings, secrets, certificates and budgets of the running pods' canary_is_a_copy
check "the canary's selectors overlap no others, and the same network policies apply to it" canary_has_selectors_of_its_own
check 'a stop restores the route and keeps the new gateways' canary_is_stopped
check 'after the last step, the new version runs alone' canary_becomes_the_new_version
summarize
