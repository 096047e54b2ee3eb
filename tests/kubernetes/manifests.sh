# The manifests on a real API server and its controllers. No kubelet runs: the sample regions name managed identities, so their pods must never start.
. "$HERE/checks.sh"
. "$HERE/pods.sh"

SILOS='app.kubernetes.io/name=silo'

pod_count() { kubectl get pods "$@" --output name | wc -l; }

write_vault_inputs() {
    local name
    mkdir -p pim/vault
    for name in alpha beta gamma vault pruner; do echo "https://pim$name.blob.core.windows.net/pim?sv=1&sig=$name" >"pim/vault/$name"; done
}

secrets_are_required() {
    write_vault_inputs
    fails_with 1 'silo.secrets: no such file' kubectl apply --kustomize k8s/overlays/region-east
    fails_with 1 'silo.secrets is missing' k8s/vault/new-secrets.sh pim/vault
}

vault_inputs_are_checked() {
    documented deploy/kustomize.md 'First start' 3
    mv pim/vault/gamma pim/vault/gama
    fails_with 1 'pim/vault/gamma is missing' k8s/vault/new-secrets.sh pim/vault
    cp pim/vault/beta pim/vault/gamma
    fails_with 1 'is for https://pimbeta.* for region gamma' k8s/vault/new-secrets.sh pim/vault
    write_vault_inputs
    sed -i 's/=gamma/=delta/' k8s/vault/vault.env
    fails_with 1 "call region 2 'gamma'" k8s/vault/new-secrets.sh pim/vault
    sed -i 's/=delta/=gamma/' k8s/vault/vault.env
    [[ ! -e k8s/vault/vault.secrets ]]

    echo KEY >pim/vault/recovery-keys
    k8s/vault/new-secrets.sh pim/vault
    cp k8s/vault/vault.secrets first.secrets
    k8s/vault/new-secrets.sh pim/vault
    rm pim/vault/recovery-keys
    fails_with 1 'has a recovery key' k8s/vault/new-secrets.sh pim/vault
    cmp first.secrets k8s/vault/vault.secrets
    grep -qx Pim__Vault__RecoveryKeys__0=KEY k8s/vault/pruner.secrets
    prints 0 sh -c 'grep -c sig=pruner k8s/vault/vault.secrets || true'
}

identities() {
    kubectl get deployments,priorityclasses --all-namespaces --field-selector metadata.name!=orleanspim-restore \
        --output jsonpath='{range .items[*]}{.metadata.uid} {.spec.selector}{.value}{"\n"}{end}'
}

install_previous_version() {
    mkdir previous
    tar -C previous -xzf "$HERE/k8s-0.2.0.tar.gz"
    cp k8s/deployment/*.secrets previous/k8s/deployment
    cp k8s/vault/*.secrets previous/k8s/vault
    kubectl apply --kustomize previous/k8s/overlays/region-east
    kubectl apply --kustomize previous/k8s/vault
    east create job --from=cronjob/orleanspim-collector old
    await 120 prints 4 pod_count --namespace orleanspim-east --selector $SILOS
    mark_ready orleanspim-east $SILOS
    east rollout status deployment/orleanspim-silo --timeout 120s
}

upgrade() {
    local before
    before=$(identities)
    documented deploy/kustomize.md 'Manifests of 0.2.0' 1 2 3
    kubectl apply --kustomize k8s/vault
    prints "$before" identities
    prints '' kubectl get priorityclass orleanspim --output jsonpath='{.metadata.labels}'

    # The three old silos stay until their successor is ready, and the old collector is gone.
    await 120 prints '0.2.0 0.2.0 0.2.0 new' silo_versions
}

silo_versions() {
    east get pods --selector $SILOS --output json |
        jq -r '[.items[].spec.containers[0].image | if endswith(":0.2.0") then "0.2.0" else "new" end] | sort | join(" ")'
}

install_second_cluster() {
    local part
    prepare_operator_inputs
    CLUSTER=west documented deploy/kustomize.md 'First start' 4 5 6
    for part in overlays/region-west monitoring; do kubectl apply --server-side --validate=strict --warnings-as-errors --kustomize "k8s/$part"; done
}

# Pod Security judges pods, not templates, so this creates one of each.
pods_are_admitted() {
    local name
    for name in collector region-init recovery vault-restore; do west create job --from="cronjob/orleanspim-$name" "$name"; done
    kubectl --namespace orleanspim-vault create job --from=cronjob/orleanspim-vault-pruner pruner
    await 120 prints 16 pod_count --namespace orleanspim-west
    await 120 prints 3 pod_count --namespace orleanspim-vault
    fails_with 1 'violates PodSecurity "restricted' west run unrestricted --image none --dry-run=server
}

# shard_pods JOB INDEX [OPTION...]
shard_pods() { west get pods --selector "job-name=$1,batch.kubernetes.io/job-completion-index=$2" "${@:3}" --output name; }

has_pending_pod() { [[ -n $(shard_pods "$1" "$2" --field-selector status.phase=Pending) ]]; }

# end_shard JOB INDEX CODE: reports the exit of a shard's current pod, as a kubelet would.
end_shard() {
    await 120 has_pending_pod "$1" "$2"
    west patch "$(shard_pods "$1" "$2" --field-selector status.phase=Pending)" --subresource status --type merge --patch "$(jq -n --argjson code "$3" \
        '{status: {phase: (if $code == 0 then "Succeeded" else "Failed" end),
            containerStatuses: [{name: "restore", state: {terminated: {exitCode: $code}}}]}}')"
}

each_pod_gets_one_shard() {
    prints '0/8 1/8 2/8 3/8 4/8 5/8 6/8 7/8' jq -r '[.items[] | .metadata.annotations as $annotations | .spec.containers[0].env | INDEX(.name)
        | $annotations[.SHARD_INDEX.valueFrom.fieldRef.fieldPath | split("\u0027")[1]] as $index
        | .Pim__Restore__Shard.value | sub("\\$\\(SHARD_INDEX\\)"; $index)] | sort | join(" ")' <(west get pods --selector job-name=vault-restore --output json)
}

# restore_ends_with CODE...: runs the script, and ends the shards in their order with these codes. A shard that fails with 1 succeeds in its second attempt.
# No kubelet serves logs here, so a wrapper of kubectl answers for it.
restore_ends_with() {
    local script job code index=0
    rm -f restore.log
    mkdir -p wrapper
    printf '#!/bin/sh\nif [ "$3 $4" = "logs --follow" ]; then printf "first of $5\\nlast of $5"; else exec %s "$@"; fi\n' \
        "$(command -v kubectl)" >wrapper/kubectl
    chmod +x wrapper/kubectl
    PATH=$PWD/wrapper:$PATH k8s/scripts/run-job.sh orleanspim-west ${TASK:-vault-restore} >restore.log 2>&1 &
    script=$!
    await 120 grep -q created restore.log
    job=$(sed -n 's|^job.batch/\(.*\) created|\1|p' restore.log)
    for code; do
        end_shard "$job" $index "$code" >&2
        if ((code == 1)); then end_shard "$job" $index 0 >&2; fi
        index=$((index + 1))
    done
    code=0
    wait $script || code=$?
    echo "$code $(west get job "$job" --output jsonpath='{.status.completedIndexes} {.status.failed}')"
}

failed_shard_stops_no_other() {
    west create secret generic orleanspim-vault-reader
    prints '3 1-4,6,7 3' restore_ends_with 3 0 1 0 0 2 0 0
    grep 'Failed shards: 0,5\.' restore.log
    prints 9 grep -c -E '^\[shard ([0-7])\] last of vault-restore-[0-9-]+-\1-' restore.log
}

retried_shard_completes_the_restore() {
    prints '0 0-7 1' restore_ends_with 0 0 0 0 0 0 0 1
    tail -n 1 restore.log | grep succeeded
}

gaps_are_not_retried() {
    prints '8 0,2-7 1' restore_ends_with 0 8 0 0 0 0 0 0
    grep 'finished with gaps in the shards 1\.' restore.log
}

repair_of_two_subscribers_is_one_pod() {
    TASK='vault-repair ann bob' prints '0 0 ' restore_ends_with 0
    prints 'true 0/1 ann,bob' jq -r '.items[] | select(.metadata.name | startswith("vault-repair")) | .spec.containers[0].env | from_entries
        | "\(.Pim__Restore__Repair) \(.Pim__Restore__Shard) \(.Pim__Restore__Subscriber)"' <(west get pods --output json)
}

one_shard_is_enough() {
    sed -i 's|completions: 8|completions: 1|; s|(SHARD_INDEX)/8|(SHARD_INDEX)/1|' k8s/base/tasks.yaml
    kubectl apply --server-side --kustomize k8s/overlays/region-west
    prints '0 0 ' restore_ends_with 0
}

scripts_name_the_cause() {
    fails_with 1 'Secret orleanspim-vault-reader is missing' k8s/scripts/run-job.sh orleanspim-west vault-restore
    fails_with 1 '"orleanspim-north" not found' k8s/scripts/run-job.sh orleanspim-north region-init
    fails_with 1 'orleanspim-north has no Deployment' k8s/scripts/wait-ready.sh orleanspim-north
}

# The test `canary` runs its steps.
canary_is_valid() {
    sed -i 's/region-east/region-west/' k8s/canary/kustomization.yaml
    kubectl apply --server-side --dry-run=server --validate=strict --warnings-as-errors --kustomize k8s/canary | grep -c -- -canary | grep -x 5
}

deleting_one_cluster_leaves_the_other() {
    kubectl delete --kustomize k8s/overlays/region-east --wait=false
    kubectl get priorityclass orleanspim
    west scale deployment orleanspim-silo --replicas 4
    await 120 prints 4 pod_count --namespace orleanspim-west --selector $SILOS
}

require 'the control plane starts' start_control_plane
check 'a missing secret file fails the step and is named' secrets_are_required
require "the vault's script refuses a wrong region, and never drops a recovery key" vault_inputs_are_checked
require "the manifests of 0.2.0 apply, and their selector takes the collector's pod too" install_previous_version
check 'the documented upgrade keeps Deployments, selectors, pods and priority classes' upgrade
require 'a second cluster with both components, and the monitoring, apply without a warning' install_second_cluster
require 'Pod Security "restricted" admits the pods of all Deployments and jobs' pods_are_admitted
check 'the Deployment and the Services select no collector' selectors_take_silos_only
check 'one silo of three may be evicted while the collector runs, but not two' budget_allows_one_eviction silo 3
check 'one gateway of two may be evicted, but not both' budget_allows_one_eviction gateway 2
check 'a missing Secret or a wrong namespace fails the scripts and is named' scripts_name_the_cause
check 'each pod of the restore gets its own shard' each_pod_gets_one_shard
check 'a shard that exits with 2 or 3 is not retried and stops no other; the script prints all logs and names it' failed_shard_stops_no_other
check 'an interrupted shard is retried, and the restore succeeds' retried_shard_completes_the_restore
check 'a shard that finished with gaps is not retried, and the script says so' gaps_are_not_retried
check 'a repair runs from the template of the restore' repair_of_two_subscribers_is_one_pod
check 'the restore also runs as one shard' one_shard_is_enough
check 'the API server accepts the canary' canary_is_valid
check 'after one cluster is deleted, the other still gets new pods' deleting_one_cluster_leaves_the_other
summarize
