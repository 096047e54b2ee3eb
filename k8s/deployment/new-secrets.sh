#!/usr/bin/env sh
# Creates the secrets of a new deployment in this folder or the given one, once. Keep a copy until the vault has a recovery key. After that,
# `pim vault restore --keys --data k8s/deployment` restores them; new ones would not fit the regions.
set -eu
cd "${1:-$(dirname "$0")}"
umask 077
for file in silo.secrets gateway.secrets; do
    if [ -e "$file" ]; then echo "$file is there already: nothing was changed." >&2; exit 1; fi
done
printf 'Pim__Admin__Token=%s\nPim__Replication__RecordKeys__0=%s\n' "$(openssl rand -hex 32)" "$(openssl rand -hex 32)" >silo.secrets
printf 'Pim__Gateway__SyncTokenKey=%s\n' "$(openssl rand -base64 32)" >gateway.secrets
