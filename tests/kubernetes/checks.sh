# Functions for all tests. They run inside the namespaces that `run` creates, in a scratch folder with a copy of k8s/.
set -euo pipefail
[[ -n ${SANDBOX_CONTROLLERS-} && -z $(ip route show default) ]] || { echo "Start this test with tests/kubernetes/run." >&2; exit 2; }

NODE=10.240.0.1
export HOME=$WORK KUBECONFIG=$WORK/kubeconfig PYTHONDONTWRITEBYTECODE=1
unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY
cd "$WORK"
tar -C "$REPO" --exclude '*.secrets' --exclude '*.crt' --exclude '*.key' -c k8s | tar -x
passed=0 failed=0

east() { kubectl --namespace orleanspim-east "$@"; }
west() { kubectl --namespace orleanspim-west "$@"; }

# Prints the identity and the content of every Secret with keys or credentials.
keys() { kubectl get secrets --all-namespaces --field-selector type=Opaque --output json | jq -c '[.items[] | .metadata.uid, .data]'; }

# uninstall NAMESPACE: also waits for the pods, which Helm does not.
uninstall() {
    helm uninstall orleanspim --namespace "$1"
    await 600 prints '' kubectl --namespace "$1" get pods --field-selector status.phase!=Succeeded,status.phase!=Failed --output name
}

# daemon NAME COMMAND...: starts a program that runs until the sandbox ends.
daemon() { setsid "${@:2}" </dev/null >"$WORK/logs/$1.log" 2>&1 & }

# await SECONDS COMMAND...: repeats a command until it succeeds.
await() {
    local end=$((SECONDS + $1)) output
    until output=$("${@:2}" 2>&1); do
        ((SECONDS < end)) || { echo "Timed out after $1 s: ${*:2}"$'\n'"$output"; return 1; }
        sleep 0.5
    done
}

# prints TEXT COMMAND...: succeeds if the command prints exactly this text.
prints() {
    local output
    output=$("${@:2}") || return
    [[ $output == "$1" ]] || { echo "Expected '$1', but got '$output'."; return 1; }
}

# fails_with CODE PATTERN COMMAND...: succeeds if the command exits with this code, and its output matches.
fails_with() {
    local output code=0
    output=$("${@:3}" 2>&1) || code=$?
    if ((code == $1)) && grep -m 1 -o -E ".*$2.*" <<<"$output" | sed -E 's/^(.{200}).+/\1.../; s/^/> /'; then return; fi
    echo "Expected exit code $1 and '$2', but got $code:"$'\n'"$output"
    return 1
}

# check NAME COMMAND...: runs the command until its first error. Prints its output if it fails, and otherwise only the lines that begin with '>'.
check() {
    local began=$SECONDS log=$WORK/logs/check-$((passed + failed + 1)).log
    # A background job keeps `set -e`, which a condition would turn off.
    ("${@:2}") >"$log" 2>&1 &
    if wait $!; then
        passed=$((passed + 1))
        echo "ok      $1 ($((SECONDS - began)) s)"
        sed -n 's/^>/       /p' "$log"
    else
        failed=$((failed + 1))
        echo "FAILED  $1 ($((SECONDS - began)) s)"
        tail -n 40 "$log" | cut -c -400 | sed 's/^/        /'
    fi
}

# require NAME COMMAND...: a check that the remaining ones depend on.
require() {
    local before=$failed
    check "$@"
    ((failed == before)) || summarize
}

summarize() {
    if ((failed > 0)); then kubectl get pods,events --all-namespaces --output wide >"$WORK/logs/objects.log" 2>&1 || true; fi
    echo "$passed passed, $failed failed in $SECONDS s"
    exit $((failed > 0))
}

# documented PAGE HEADING STEP...: runs the shell blocks of these numbered steps of a page in docs/, as they are written.
documented() {
    local step commands
    for step in "${@:3}"; do
        commands=$(awk -v heading="$2" -v step="$step" '
            /^#+ / { title = $0; sub(/^#+ /, "", title); inside = title == heading; current = 0 }
            /^[0-9]+\. / { current = $1 + 0 }
            /^ +```/ { fenced = $1 == "```sh"; next }
            inside && fenced && current == step' "$REPO/docs/$1")
        [[ -n $commands ]] || { echo "Step $step of '$2' in $1 has no commands."; return 1; }
        bash -e -o pipefail -c "${commands//east/${CLUSTER:-east}}" || return
    done
}

# The files that an operator brings: a certificate for the public host, and the namespaces of the proxy and of Prometheus.
prepare_operator_inputs() {
    mkdir -p pim
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pim.example.com -keyout pim/tls.key -out pim/tls.crt
    kubectl create namespace envoy-gateway-system
    kubectl create namespace monitoring
}

# Custom resources get definitions without a schema, unless PIM_KUBERNETES_CRDS names a folder with the real ones.
define_custom_resources() {
    local kind plural group version
    if [[ -n ${PIM_KUBERNETES_CRDS-} ]]; then kubectl apply --server-side --filename "$PIM_KUBERNETES_CRDS"; fi
    while read -r kind plural group version; do
        if [[ -n ${PIM_KUBERNETES_CRDS-} ]] && kubectl get crd "$plural.$group"; then continue; fi
        kubectl create --filename - <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: $plural.$group, annotations: {api-approved.kubernetes.io: "unapproved, for tests only"}}
spec:
  group: $group
  scope: Namespaced
  names: {kind: $kind, plural: $plural}
  versions: [{name: $version, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
END
    done <<END
Gateway gateways gateway.networking.k8s.io v1
HTTPRoute httproutes gateway.networking.k8s.io v1
BackendTrafficPolicy backendtrafficpolicies gateway.envoyproxy.io v1alpha1
PodMonitor podmonitors monitoring.coreos.com v1
PrometheusRule prometheusrules monitoring.coreos.com v1
END
    await 120 kubectl wait --for condition=Established crd --all
}

start_control_plane() {
    local token
    ip link set lo up
    ip link add node type bridge
    ip address add $NODE/24 dev node
    ip link set node up
    token=$(openssl rand -hex 16)
    echo "$token,admin,admin,system:masters" >tokens.csv
    openssl genrsa -out accounts.key 2048
    daemon etcd etcd --data-dir etcd --unsafe-no-fsync --log-level warn
    await 120 etcdctl endpoint health
    daemon apiserver kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certs --advertise-address $NODE \
        --service-cluster-ip-range 10.96.0.0/24 --token-auth-file tokens.csv --authorization-mode RBAC --kubelet-preferred-address-types InternalIP \
        --service-account-issuer https://kubernetes.default.svc --service-account-key-file accounts.key --service-account-signing-key-file accounts.key
    cat >"$KUBECONFIG" <<END
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://$NODE:6443", certificate-authority: $WORK/certs/apiserver.crt}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: admin}}]
current-context: test
END
    await 240 kubectl get --raw /readyz || { tail "$WORK/logs/apiserver.log"; return 1; }
    daemon controllers kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --flex-volume-plugin-dir "$WORK/volumes" \
        --service-account-private-key-file accounts.key --root-ca-file certs/apiserver.crt
    define_custom_resources
    await 120 kubectl get serviceaccount default
    echo "> Kubernetes $(kubectl version --output json | jq -r .serverVersion.gitVersion)"
}
