# Installs the programs that the tests need. .ci/run sources this file. The gate needs nearly all, because any slow class may be in its rotation.

. .ci/conda-forge.sh

# The build needs some of these packages, so they come first.
install_debian_packages() {
    local package missing=()
    local packages=(bsdutils ca-certificates cadaver chromium chromium-headless-shell curl dbus dovecot-imapd evolution-data-server gcc gir1.2-ebook-1.2
        gir1.2-ecal-2.0 git iproute2 jq khal khard libc6-dev libfaketime libheif1 litmus nextcloud-desktop-cmd openssl postfix procps prometheus python3
        python3-gi sqlite3 systemd thunderbird vdirsyncer)
    for package in "${packages[@]}"; do
        dpkg-query --show --showformat='${db:Status-Status}' "$package" 2>/dev/null | grep -qx installed || missing+=("$package")
    done
    if ((${#missing[@]} == 0)); then return; fi
    apt-get update -q
    if [[ " ${missing[*]} " == *' dovecot-imapd '* ]]; then silence_dovecot_service; fi
    if [[ " ${missing[*]} " == *' postfix '* ]]; then silence_postfix_service; fi
    apt-get install -q -y --no-install-recommends "${missing[@]}"
}

# The package starts a service that would listen on every address. Its configuration includes this file last, so it serves nothing.
# The tests start their own server on loopback. An existing Dovecot is left alone.
silence_dovecot_service() {
    if [[ -e /etc/dovecot ]]; then return; fi
    mkdir /etc/dovecot
    echo 'protocols = none' >/etc/dovecot/local.conf
}

# Without a configuration, the package starts no service. The tests start their own instance on loopback.
silence_postfix_service() {
    echo 'postfix postfix/main_mailer_type select No configuration' | debconf-set-selections
}

install_other_programs() {
    local folder
    for folder in azurite identity typescript; do
        (cd "tests/$folder" && npm ci --ignore-scripts --omit=optional --no-audit --no-fund --loglevel=error)
    done

    conda_forge s3 seaweedfs=4.18 minio-server=2025.01.20.14.49.07
    conda_forge kubernetes kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd
    conda_forge helm kubernetes-helm=4.2.0
    conda_forge rclone rclone=1.73.3
    conda_forge actionlint actionlint=1.7.12
}

# Only the full run starts pods.
install_kubernetes_node() {
    apt-get update -q
    tests/kubernetes/install
}
