# Installs the programs that the selected parts need. .ci/run sources this file, and sets `gate` and `parts`.

. .ci/conda-forge.sh

# Whether a selected part is outside the gate.
is_beyond_gate() {
    local part
    for part in "${parts[@]}"; do
        if ! among "$part" "${gate[@]}"; then return 0; fi
    done
    return 1
}

# The build needs some of these packages, so they come first.
install_debian_packages() {
    local package missing=() packages=(ca-certificates gcc git libc6-dev openssl procps python3)
    if is_beyond_gate; then
        packages+=(bsdutils cadaver chromium curl dbus dovecot-imapd evolution-data-server gir1.2-ebook-1.2 gir1.2-ecal-2.0 iproute2 jq khal khard
            libfaketime libheif1 litmus nextcloud-desktop-cmd postfix prometheus python3-gi spin sqlite3 vdirsyncer)
    fi
    if among long "${parts[@]}"; then packages+=(thunderbird); fi
    for package in "${packages[@]}"; do
        dpkg-query --show --showformat='${db:Status-Status}' "$package" 2>/dev/null | grep -qx installed || missing+=("$package")
    done
    if ((${#missing[@]})); then
        apt-get update -q
        if among dovecot-imapd "${missing[@]}"; then silence_dovecot_service; fi
        if among postfix "${missing[@]}"; then silence_postfix_service; fi
        apt-get install -q -y --no-install-recommends "${missing[@]}"
    fi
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
    local folder folders=(azurite)
    if is_beyond_gate; then folders+=(identity typescript); fi
    for folder in "${folders[@]}"; do
        (cd "tests/$folder" && npm ci --ignore-scripts --omit=optional --no-audit --no-fund --loglevel=error)
    done

    conda_forge s3 seaweedfs=4.18 minio-server=2025.01.20.14.49.07
    if is_beyond_gate; then conda_forge kubernetes kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd; fi
    if is_beyond_gate; then conda_forge rclone rclone=1.73.3; fi
    if among kubernetes "${parts[@]}"; then
        apt-get update -q
        tests/kubernetes/install
    fi
}
