#!/usr/bin/env sh
# Starts a job from one of the CronJob templates, prints its log, and exits with its exit code. Interrupting this script does not stop the job.
# The lines of a job with shards begin with the shard's index. If shards fail, the script names them, and exits with the highest of their codes.
#   run-job.sh orleanspim-east region-init | vault-restore | collector
#   run-job.sh orleanspim-vault vault-pruner
set -eu
[ $# -eq 2 ] || { echo "usage: run-job.sh NAMESPACE TEMPLATE" >&2; exit 2; }
namespace=$1 cronjob=cronjob/orleanspim-$2 job=$2-$(date -u +%Y%m%d-%H%M%S)
. "$(dirname "$0")/pods.sh"

# A job that cannot start is deleted. Otherwise it would start by surprise once the cause is fixed.
abandon() {
    kube delete job "$job" --wait=false >/dev/null
    explain_credentials "$1"
    fail "$1
The job $job was deleted. Fix the cause, then run this command again."
}

# pods FIELDS [OPTION...]: prints a line for each pod of the job, oldest first.
pods() {
    fields=$1
    shift
    kube get pods --selector "job-name=$job" --sort-by .metadata.creationTimestamp "$@" --output jsonpath="{range .items[*]}$fields{\"\\n\"}{end}"
}

# follow POD [SHARD]: prints a pod's log in the background, until the pod or this script ends. Whole lines keep the logs of several pods apart.
follow() {
    { kube logs --follow "$1" || echo "The log of $1 was interrupted; still waiting for the job." >&2; } |
        while IFS= read -r line || [ -n "$line" ]; do
            kill -0 $$ 2>/dev/null || break
            printf '%s%s\n' "${2:+[shard $2] }" "$line"
        done &
}

index='{.metadata.annotations.batch\.kubernetes\.io/job-completion-index}'

secrets=$(kube get "$cronjob" --output jsonpath='{..envFrom[*].secretRef.name}')
for secret in $secrets; do
    found=$(kube get secret "$secret" --ignore-not-found --output name)
    [ -n "$found" ] || fail "The Secret $secret is missing in the namespace $namespace, so no job was started."
done
kube create job --from="$cronjob" "$job"
has_shards=$(kube get job "$job" --output jsonpath='{.spec.backoffLimitPerIndex}')

followed= previous= deadline=$(($(date +%s) + 900))
while :; do
    state=$(kube get job "$job" --output jsonpath='{.status.conditions[?(@.status=="True")].type}')
    for started in $(pods "{.metadata.name}/$index" --field-selector status.phase!=Pending); do
        case "$followed " in *" $started "*) continue ;; esac
        followed="$followed $started"
        follow "${started%/*}" "${started#*/}"
    done
    case $state in
    *Complete*) wait && echo "The job $job succeeded." && exit 0 ;;
    *Failed*) wait && break ;;
    esac

    # An obstacle must be seen twice, because some pass at once.
    found=$(obstacles "job-name=$job")
    if [ -z "$(kube get pods --selector "job-name=$job" --output name)" ]; then
        found=$(kube get events --field-selector "involvedObject.name=$job,reason=FailedCreate" --output jsonpath='{range .items[*]}{.message}{"\n"}{end}')
    fi
    if [ -n "$found" ] && [ -n "$previous" ]; then
        # Deleting the job would stop the shards that can run.
        if [ -z "$(pods '{.metadata.name}' --field-selector status.phase=Running)" ] || [ -z "$has_shards" ]; then abandon "$found"; fi
    fi
    if [ -z "$followed" ] && [ "$(date +%s)" -gt "$deadline" ]; then
        abandon "No pod started within 15 minutes. $(kube describe pods --selector "job-name=$job" | sed -n '/^Events:/,$p')"
    fi
    previous=$found
    sleep 2
done

explain_credentials "$(kube logs --selector "job-name=$job" --ignore-errors 2>&1)"
echo "The job $job failed: $(kube get job "$job" --output jsonpath='{.status.conditions[?(@.type=="Failed")].message}')" >&2

# Only the last attempt of each shard counts.
code=$(pods "shard$index {.status.containerStatuses[*].state.terminated.exitCode}" | awk '
    { last[$1] = NF > 1 ? $NF : 0 }
    END { for (shard in last) if (last[shard] > highest) highest = last[shard]; print highest + 0 }')
shards=$(kube get job "$job" --output jsonpath='{.status.failedIndexes}')
[ -z "$shards" ] || echo "Failed shards: $shards. Their output above gives the cause. Fix it, then run this command again." >&2
case $code in 0) exit 1 ;; *) exit "$code" ;; esac
