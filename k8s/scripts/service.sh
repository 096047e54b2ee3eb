# Functions for pim.sh that stop and start the service in $namespace.
# A quota stops it, and not a count of replicas, so that neither Helm nor an autoscaler can start a silo during a recovery.

QUOTA=orleanspim-stopped
PROCESSES='app.kubernetes.io/name in (silo,silo-canary,gateway,gateway-canary,collector,node,vault,vault-pruner)'

# It forbids all pods without a deadline. Those of the recovery jobs have one.
stop_namespace() {
    exists resourcequota $QUOTA || kube create quota $QUOTA --hard pods=0 --scopes NotTerminating
    kube wait resourcequota/$QUOTA --for 'jsonpath={.status.hard.pods}=0' --timeout 2m >/dev/null

    # No pod is forced, because a silo that still runs would write into the regions. The loop finds a pod that was admitted just before the quota.
    while running=$(kube get pods --selector "$PROCESSES" --field-selector status.phase!=Succeeded,status.phase!=Failed --output name) || exit; [ -n "$running" ]; do
        # shellcheck disable=SC2086 # One argument for each pod.
        kube delete $running --ignore-not-found --timeout 10m
    done
}

# A ReplicaSet whose pods were refused waits for up to 16 minutes before it tries again, unless it changes.
release_namespace() {
    exists resourcequota $QUOTA || return 0
    kube delete resourcequota $QUOTA
    for _ in $(seq 30); do
        kube annotate replicasets --selector "$PROCESSES" --overwrite "orleanspim/started=$(date +%s)" >/dev/null
        sleep 1
        failures=$(kube get deployments --output jsonpath='{.items[*].status.conditions[?(@.type=="ReplicaFailure")].message}')
        case $failures in *$QUOTA*) ;; *) return ;; esac
    done
}

await_namespace() { sh "$here/wait-ready.sh" "$namespace"; }

# in_namespaces FUNCTION: calls it for the cluster, and then for the vault if that runs in this Kubernetes cluster.
in_namespaces() {
    "$1"
    if [ -n "$vault_namespace" ]; then (namespace=$vault_namespace && "$1"); fi
}
