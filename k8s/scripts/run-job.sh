#!/usr/bin/env sh
# Starts a job from one of the CronJob templates, prints its log, and exits with its exit code. Interrupting this script does not stop the job.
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

secrets=$(kube get "$cronjob" --output jsonpath='{..envFrom[*].secretRef.name}')
for secret in $secrets; do
    found=$(kube get secret "$secret" --ignore-not-found --output name)
    [ -n "$found" ] || fail "The Secret $secret is missing in the namespace $namespace, so no job was started."
done
kube create job --from="$cronjob" "$job"

followed= previous= deadline=$(($(date +%s) + 900))
while :; do
    state=$(kube get job "$job" --output jsonpath='{.status.conditions[?(@.status=="True")].type}')
    for pod in $(kube get pods --selector "job-name=$job" --field-selector status.phase!=Pending --sort-by .metadata.creationTimestamp --output name); do
        case "$followed " in *" $pod "*) continue ;; esac
        followed="$followed $pod"
        kube logs --follow "$pod" || echo "The log of $pod was interrupted; still waiting for the job." >&2
    done
    case $state in
    *Complete*) echo "The job $job succeeded." && exit 0 ;;
    *Failed*) break ;;
    esac

    # An obstacle must be seen twice, because some pass at once.
    found=$(obstacles "job-name=$job")
    if [ -z "$(kube get pods --selector "job-name=$job" --output name)" ]; then
        found=$(kube get events --field-selector "involvedObject.name=$job,reason=FailedCreate" --output jsonpath='{range .items[*]}{.message}{"\n"}{end}')
    fi
    if [ -n "$found" ] && [ -n "$previous" ]; then abandon "$found"; fi
    if [ -z "$followed" ] && [ "$(date +%s)" -gt "$deadline" ]; then
        abandon "No pod started within 15 minutes. $(kube describe pods --selector "job-name=$job" | sed -n '/^Events:/,$p')"
    fi
    previous=$found
    sleep 2
done

explain_credentials "$(kube logs --selector "job-name=$job" --ignore-errors 2>&1)"
codes=$(kube get pods --selector "job-name=$job" --sort-by .metadata.creationTimestamp --output jsonpath='{..containerStatuses[*].state.terminated.exitCode}')
code=${codes##* }
echo "The job $job failed: $(kube get job "$job" --output jsonpath='{.status.conditions[?(@.type=="Failed")].message}')" >&2
case $code in "" | 0) exit 1 ;; *) exit "$code" ;; esac
