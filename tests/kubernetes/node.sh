# Functions that add a node to the control plane: a container runtime, a kubelet, DNS, network policies, storage accounts and Prometheus.
RUNTIME=$REPO/.ci/bin/container-runtime
BUILD=bin/${PIM_CONFIGURATION:-Debug}/net11.0
ACCOUNTS=(alpha beta gamma vault)
export LD_LIBRARY_PATH=$RUNTIME/usr/lib/x86_64-linux-gnu

# Makes /sys and the machine-wide sysctls read-only, and replaces the folders that a kubelet writes to, so that it cannot change the host.
protect_host() {
    local controller folder setting
    hostname node1
    umount --recursive /sys
    mount -t sysfs -o ro sysfs /sys
    mount -t tmpfs tmpfs /sys/fs/cgroup
    for controller in $SANDBOX_CONTROLLERS; do
        mkdir "/sys/fs/cgroup/$controller"
        mount -t cgroup -o "${controller/systemd/none,name=systemd}" cgroup "/sys/fs/cgroup/$controller"
    done
    mount --bind /proc/sys/net /proc/sys/net
    mount --rbind /proc/sys /proc/sys
    mount -o remount,bind,ro /proc/sys
    for folder in /run /var/log /var/lib; do
        mkdir -p "mounts$folder"
        mount --bind "mounts$folder" $folder
    done
    mkdir -p logs/pods /var/log/pods
    mount --bind logs/pods /var/log/pods

    # A kubelet insists on these values. It reads plain files instead, and the host keeps its own.
    for setting in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
        echo "${setting#*=}" >"mounts/${setting//[\/=]/-}"
        mount --bind -o ro "mounts/${setting//[\/=]/-}" "/proc/sys/${setting%=*}"
    done
    mount --make-rshared /
}

# blob ARCHIVE TYPE: moves the file "part" into an OCI archive, and prints its descriptor.
blob() {
    local sum
    sum=$(sha256sum part | cut -d ' ' -f 1)
    printf '{"mediaType": "application/vnd.oci.image.%s", "digest": "sha256:%s", "size": %s}' "$2" "$sum" "$(stat -c %s part)"
    mv part "$1/blobs/sha256/$sum"
}

# import_image FOLDER NAME CONFIG: imports a folder as an image with one layer.
import_image() {
    local layer config
    mkdir -p "$1.oci/blobs/sha256"
    tar -C "$1" -cf part .
    layer=$(blob "$1.oci" layer.v1.tar)
    jq -n --argjson config "$3" --argjson layer "$layer" \
        '{architecture: "amd64", os: "linux", $config, rootfs: {type: "layers", diff_ids: [$layer.digest]}}' >part
    config=$(blob "$1.oci" config.v1+json)
    jq -n --argjson config "$config" --argjson layer "$layer" '{schemaVersion: 2, $config, layers: [$layer]}' >part
    blob "$1.oci" manifest.v1+json |
        jq --arg name "$2" '{schemaVersion: 2, manifests: [. + {annotations: {"io.containerd.image.name": $name}}]}' >"$1.oci/index.json"
    echo '{"imageLayoutVersion": "1.0.0"}' >"$1.oci/oci-layout"
    tar -C "$1.oci" -c oci-layout index.json blobs | ctr --namespace k8s.io images import -
    rm -r "$1" "$1.oci"
}

copy_build() {
    [[ -d $REPO/$1/$BUILD ]] || { echo "Build $1 first: $BUILD is missing."; return 1; }
    tar -C "$REPO/$1/$BUILD" --exclude '*.xml' --exclude 'runtimes/win*' --exclude 'runtimes/osx*' --exclude 'runtimes/*arm*' -c . | tar -C "$2" -x
}

# Prints the variables that all other processes of the tests have, as JSON strings with commas. Without them, each pod optimizes its code for a long life.
test_variables() {
    sed -nE 's|^ *<(DOTNET_\w+)>(.*)</.*|"\1=\2"|p' "$REPO/tests/.runsettings" | paste --serial --delimiters ,
}

# Like the published image: the build, this machine's .NET runtime and its libraries, no shell, and the user 1654. It trusts only the test's CA.
build_images() (
    mkdir -p images/{pause,node/{app/pim,usr/share/dotnet,usr/bin,etc/ssl/certs,tmp}}
    cd images
    cp -r "$(dirname "$(readlink -f "$(command -v dotnet)")")"/{dotnet,host,shared} node/usr/share/dotnet
    ln -s ../share/dotnet/dotnet node/usr/bin/dotnet
    copy_build silo/OrleansPim.Silo node/app
    copy_build client/OrleansPim.Cli node/app/pim
    for name in libc.so.6 libm.so.6 libdl.so.2 librt.so.1 libpthread.so.0 libgcc_s.so.1 libstdc++.so.6 libssl.so.3 libcrypto.so.3; do
        install -D "/lib/x86_64-linux-gnu/$name" "node/lib/x86_64-linux-gnu/$name"
    done
    install -D /lib64/ld-linux-x86-64.so.2 node/lib64/ld-linux-x86-64.so.2
    cp ../storage-ca.crt node/etc/ssl/certs/ca-certificates.crt
    echo 'app:x:1654:1654::/app:/bin/false' >node/etc/passwd
    echo 'app:x:1654:' >node/etc/group
    chmod -R a+rX node
    gcc -static -x c -o pause/pause - <<END
#include <signal.h>
#include <unistd.h>
static void stop(int number) { _exit(0); }
int main(void) { signal(SIGTERM, stop); signal(SIGCHLD, SIG_IGN); for (;;) pause(); }
END
    import_image pause localhost/pause:1 '{"Entrypoint": ["/pause"]}'
    import_image node localhost/orleanspim/node:first '{"User": "1654", "WorkingDir": "/app", "Entrypoint": ["dotnet", "/app/OrleansPim.Silo.dll"],
        "Env": ["PATH=/usr/bin", "DOTNET_RUNNING_IN_CONTAINER=true", "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=true", "ASPNETCORE_HTTP_PORTS=8080",
                "SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt", '"$(test_variables)"']}'
    ctr --namespace k8s.io images tag localhost/orleanspim/node:{first,second}
)

start_runtime() {
    mkdir cni
    echo 1 >/proc/sys/net/ipv4/ip_forward
    ip route add 10.96.0.0/24 dev node
    cat >cni/10-pods.conflist <<END
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "subnet": "10.244.0.0/24",
  "routes": [{"dst": "10.240.0.0/24"}, {"dst": "10.96.0.0/24"}, {"dst": "203.0.113.0/24"}]}}]}
END
    cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:1"
  # Root in a container may lack CAP_SYS_RESOURCE, which a lower OOM score needs.
  restrict_oom_score_adj = true
  disable_apparmor = true
  disable_hugetlb_controller = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "$RUNTIME/usr/lib/cni"
    conf_dir = "$WORK/cni"
END
    daemon containerd containerd --config containerd.toml
    await 120 ctr version
}

start_kubelet() {
    : >resolv.conf
    cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
protectKernelDefaults: true
oomScoreAdj: 0
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupDriver: cgroupfs
failSwapOn: false
clusterDNS: [$NODE]
clusterDomain: cluster.local
resolvConf: $WORK/resolv.conf
volumePluginDir: $WORK/volumes
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: "0%", nodefs.available: "0%", imagefs.available: "0%", nodefs.inodesFree: "0%"}
END
    cat >Corefile <<END
. {
    bind $NODE
    hosts $WORK/hosts {
        fallthrough cluster.local
    }
    kubernetes cluster.local {
        kubeconfig $KUBECONFIG test
    }
}
END
    daemon scheduler kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
    daemon kubelet kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip $NODE --node-labels topology.kubernetes.io/zone=a
    daemon proxy kube-proxy --kubeconfig "$KUBECONFIG" --proxy-mode nftables --cluster-cidr 10.244.0.0/24 --conntrack-max-per-core 0 --oom-score-adj 0
    daemon coredns coredns -conf Corefile
    daemon api-proxy kubectl proxy --port 8001
    await 120 curl --silent --fail http://127.0.0.1:8001/readyz
    daemon policies python3 "$HERE/policies.py" http://127.0.0.1:8001
    await 240 kubectl wait --for condition=Ready node/node1 --timeout 2s
    await 60 nft list table ip policies
}

# sas ACCOUNT [CONTAINER PERMISSIONS]
sas() { python3 "$HERE/sas.py" "pim$1" "$(<storage.key)" "${@:2}"; }

# container_url ACCOUNT PERMISSIONS [CONTAINER]
container_url() { echo "https://pim$1.blob.storage.test/${3:-pim}?$(sas "$1" "${3:-pim}" "$2")"; }

# container METHOD ACCOUNT [CONTAINER]: creates (PUT) or deletes a container, as the account's owner.
container() {
    local host=pim$2.blob.storage.test
    curl --fail --silent --show-error --cacert storage-ca.crt --resolve "$host:443:$(awk -v host="$host" '$2 == host { print $1 }' hosts)" \
        --request "$1" --header 'Content-Length: 0' "https://$host/${3:-pim}?restype=container&$(sas "$2")"
}

# One Azurite for each account, on port 443 of its own address. The node accepts plain HTTP only on the loopback address, so they need a certificate.
start_storage() {
    local name last=10
    openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=storage-ca -keyout storage-ca.key -out storage-ca.crt
    openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=storage \
        -addext 'subjectAltName=DNS:*.blob.storage.test' -keyout storage-tls.key |
        openssl x509 -req -CA storage-ca.crt -CAkey storage-ca.key -days 30 -copy_extensions copy -out storage-tls.crt
    openssl rand -base64 32 >storage.key
    for name in "${ACCOUNTS[@]}"; do
        last=$((last + 1))
        ip address add 10.240.0.$last/24 dev node
        echo "10.240.0.$last pim$name.blob.storage.test" >>hosts
        AZURITE_ACCOUNTS=pim$name:$(<storage.key) daemon "azurite-$name" node "$REPO/tests/azurite/node_modules/azurite/dist/src/blob/main.js" \
            --blobHost 10.240.0.$last --blobPort 443 --cert storage-tls.crt --key storage-tls.key \
            --inMemoryPersistence --disableTelemetry --skipApiVersionCheck --silent
    done
    for name in "${ACCOUNTS[@]}"; do await 240 container PUT "$name"; done
}

# The shipped discovery, without rules: the drills and promtool test those.
start_prometheus() {
    echo 'groups: []' >alerts.yaml
    sed "s|^      - role: pod|&\n        kubeconfig_file: $KUBECONFIG|" k8s/monitoring/prometheus.yaml >prometheus.yaml
    daemon prometheus prometheus --config.file prometheus.yaml --storage.tsdb.path prometheus --web.listen-address 127.0.0.1:9090
}

start_node() {
    start_storage
    start_runtime
    build_images
    start_kubelet
    start_prometheus
}
