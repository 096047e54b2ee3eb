#!/usr/bin/env sh
# Creates a CA on the first run, and on each run a one-year certificate shared by silos and gateways. You may store ca.key elsewhere.
# The files go into this folder, or the given one. The certificate names the admin Service, also in the given namespace.
#   new-certificates.sh [FOLDER [NAMESPACE]]
set -eu
cd "${1:-$(dirname "$0")}"
umask 077
if [ ! -e ca.crt ]; then
    openssl req -x509 -newkey rsa:3072 -nodes -days 3650 -subj "/CN=OrleansPim cluster authority" -keyout ca.key -out ca.crt
fi
openssl req -new -newkey rsa:3072 -nodes -subj "/CN=OrleansPim silos and gateways" -keyout tls.key.new -out tls.csr
echo "subjectAltName=DNS:orleanspim-admin${2:+,DNS:orleanspim-admin.$2,DNS:orleanspim-admin.$2.svc}" >tls.names
openssl x509 -req -in tls.csr -CA ca.crt -CAkey ca.key -set_serial "0x$(openssl rand -hex 16)" -days 366 -extfile tls.names -out tls.crt.new
rm tls.csr tls.names
mv tls.key.new tls.key
mv tls.crt.new tls.crt
