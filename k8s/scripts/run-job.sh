#!/usr/bin/env sh
# Starts a job from one of the CronJob templates, prints its log, and exits with its exit code. Interrupting this script does not stop the job.
# The lines of a job with shards begin with the shard's index. If shards fail, the script names them, and exits with the highest of their codes.
# It exits with 8 only if all shards have finished, and some of them with gaps.
#   run-job.sh orleanspim-east region-init | vault-restore | collector | recovery [ARGUMENT...]
#   run-job.sh orleanspim-east vault-repair [SUBSCRIBER...]
#   run-job.sh orleanspim-vault vault-pruner
set -eu
[ $# -ge 2 ] || { echo "usage: run-job.sh NAMESPACE TEMPLATE [ARGUMENT...], or run-job.sh NAMESPACE vault-repair [SUBSCRIBER...]" >&2; exit 2; }
namespace=$1 task=$2 cronjob=cronjob/orleanspim-$2 job=$2-$(date -u +%Y%m%d-%H%M%S)
shift 2
[ "$task" != vault-repair ] || cronjob=cronjob/orleanspim-vault-restore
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

# create_repair [SUBSCRIBER...]: a repair is the restore's job with one more setting. Named subscribers need only one shard.
create_repair() {
    manifest=$(kube create job --from="$cronjob" "$job" --dry-run=client --output json)
    manifest=$(printf '%s' "$manifest" | kube set env --local --filename - --output json Pim__Restore__Repair=true)
    if [ $# -gt 0 ]; then
        manifest=$(printf '%s' "$manifest" | kube set env --local --filename - --output json Pim__Restore__Shard=0/1 "Pim__Restore__Subscriber=$(IFS=, && echo "$*")")
        manifest=$(printf '%s' "$manifest" | kube patch --local --filename - --output json --type merge --patch '{"spec": {"completions": 1, "parallelism": 1}}')
    fi
    printf '%s' "$manifest" | kube create --filename -
}

# print_log SHARD [TIME]: copies the lines of a log that are later than TIME to descriptor 3, without their timestamps, and prints the last timestamp.
# Whole lines keep the logs of several pods apart. A line that was cut off does not count as printed.
print_log() {
    printed=${2-} last=${2-} is_whole=true
    while IFS= read -r line || { is_whole=false && [ -n "$line" ]; }; do
        kill -0 $$ 2>/dev/null || break
        case $line in
        [0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T*\ *)
            if [ -n "$printed" ] && ! expr "t${line%% *}" \> "t$printed" >/dev/null; then continue; fi
            if $is_whole; then last=${line%% *}; fi
            printed= line=${line#* }
            ;;
        esac
        printf '%s%s\n' "${1:+[shard $1] }" "$line" >&3
    done
    echo "$last"
}

# follow POD SHARD: prints a pod's log until the pod or this script ends. The kubelet ends a stream after four hours, so only a stream that began
# after the pod's end is known to be complete.
follow() {
    since=
    while kill -0 $$ 2>/dev/null; do
        phase=$(kube get pod "$1" --ignore-not-found --output jsonpath='{.status.phase}') || phase=Unknown
        since=$({ kube logs --follow "$1" --timestamps ${since:+--since-time "$since"} || echo "The log of $1 was interrupted." >&2; } |
            print_log "$2" "$since")
        case $phase in Running | Unknown) sleep 2 ;; *) break ;; esac
    done 3>&1
}

# The shards' reports are scattered over hours of progress lines, so they are repeated together.
print_last_lines() {
    for pod in ${has_shards:+$followed}; do
        echo "The last lines of ${pod%/*}:"
        kube logs "${pod%/*}" --tail 20 --timestamps | print_log "${pod#*/}" 3>&1 >/dev/null
    done
}

index='{.metadata.annotations.batch\.kubernetes\.io/job-completion-index}'

secrets=$(kube get "$cronjob" --output jsonpath='{range ..envFrom[*].secretRef}{.name}/{.optional} {end}')
for secret in $secrets; do
    [ "${secret#*/}" != true ] || continue
    found=$(kube get secret "${secret%/*}" --ignore-not-found --output name)
    [ -n "$found" ] || fail "The Secret ${secret%/*} is missing in the namespace $namespace, so no job was started."
done
if [ "$task" = vault-repair ]; then create_repair "$@"; else create_job "$cronjob" "$job" '' "$@"; fi
has_shards=$(kube get job "$job" --output jsonpath='{.spec.backoffLimitPerIndex}')

followed= previous= deadline=$(($(date +%s) + 900))
while :; do
    state=$(kube get job "$job" --output jsonpath='{.status.conditions[?(@.status=="True")].type}')
    for started in $(pods "{.metadata.name}/$index" --field-selector status.phase!=Pending); do
        case "$followed " in *" $started "*) continue ;; esac
        followed="$followed $started"
        follow "${started%/*}" "${started#*/}" &
    done
    case $state in
    *Complete*) wait && print_last_lines && echo "The job $job succeeded." && exit 0 ;;
    *Failed*) wait && print_last_lines && break ;;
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

# Only the last attempt of each shard counts. An evicted pod may have no exit code.
code=$(pods "shard$index {.status.phase} {.status.containerStatuses[*].state.terminated.exitCode}" | awk '
    { last[$1] = NF > 2 && $NF > 0 ? $NF : $2 == "Failed" }
    END {
        for (shard in last) if (last[shard] == 8) gaps = 8; else if (last[shard] > highest) highest = last[shard]
        print highest ? highest : gaps + 0
    }')
shards=$(kube get job "$job" --output jsonpath='{.status.failedIndexes}')
if [ "$code" -eq 8 ]; then
    echo "The job $job finished with gaps${shards:+ in the shards $shards}. Their output above names the missing data and the next steps;" \
        "everything else is restored. Repeating the job with the same vault changes nothing." >&2
    exit 8
fi

# Exit code 1 of the doctor means that it has printed steps, and other commands have printed their own cause.
if [ "$task" = recovery ] && [ "$code" -eq 1 ] && [ "$(pods '{.status.containerStatuses[*].state.terminated.reason}')" = Error ]; then
    explain_credentials "$(kube logs --selector "job-name=$job" --ignore-errors 2>&1)"
    exit 1
fi

explain_credentials "$(kube logs --selector "job-name=$job" --ignore-errors 2>&1)"
echo "The job $job failed: $(kube get job "$job" --output jsonpath='{.status.conditions[?(@.type=="Failed")].message}')" >&2
[ -z "$shards" ] || echo "Failed shards: $shards. Their output above gives the cause. Fix it, then run this command again." >&2
case $code in 0) exit 1 ;; *) exit "$code" ;; esac
