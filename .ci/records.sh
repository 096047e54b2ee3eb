# Keeps the latest outcome and log of each part, so that the full run can be done in pieces. .ci/run sources this file, and sets `extra`.
# PART.outcome is one line: passed, failed or interrupted; the hash of the part's inputs; and the Unix time.

records=TestResults/ci

# The passes of the extra parts are committed too, as lines "PART HASH", so that a new clone need not repeat them.
shared_passes=.ci/passed

# The hash of each selected part's inputs, from before the build.
declare -A built_inputs

# record PART OUTCOME: if an input changed after the build began, a pass counts for no inputs.
record() {
    local tested=${built_inputs[$1]}
    local -A current
    if [[ $2 == passed ]] && hash_inputs current "$1" && [[ ${current[$1]} != "$tested" ]]; then tested=unknown; fi
    echo "$2 $tested $(date +%s)" >"$records/$1.outcome"
    if [[ $2 == passed && $tested != unknown ]] && among "$1" "${extra[@]}"; then share_pass "$1" "$tested"; fi
}

share_pass() {
    local others
    others=$(grep -sv "^$1 " "$shared_passes" || true)
    printf '%s\n' ${others:+"$others"} "$1 $2" | LC_ALL=C sort >"$shared_passes"
    echo "Commit $shared_passes, so that other clones know of this pass."
}

# standing PART HASH: prints the part's rank in the queue, the time of its record, and its state. A failure here outranks a committed pass.
standing() {
    local file=$records/$1.outcome format='^(passed|failed|interrupted) ([0-9a-f]{40,64}|unknown) ([0-9]{10})$' inputs=$2
    if [[ -e $file && ! $(tr '\0' '?' <"$file") =~ $format ]]; then
        echo '1 0 damaged record'
    elif [[ -e $file && ${BASH_REMATCH[1]} != passed ]]; then
        echo "1 ${BASH_REMATCH[3]} ${BASH_REMATCH[1]}"
    elif among "$1" "${extra[@]}" && grep -sqx "$1 $inputs" "$shared_passes"; then
        echo '4 0 passed'
    elif [[ ! -e $file ]]; then
        echo '2 0 never run'
    elif [[ ${BASH_REMATCH[2]} == unknown ]]; then
        echo "3 ${BASH_REMATCH[3]} passed while its inputs changed"
    elif [[ ${BASH_REMATCH[2]} != "$inputs" ]]; then
        echo "3 ${BASH_REMATCH[3]} passed with other inputs"
    else
        echo "4 ${BASH_REMATCH[3]} passed"
    fi
}

# queue PART...: prints a line "RANK TIME PART STATE" for each part, the most urgent first. Equal parts keep their order.
queue() {
    local part rank time state
    local -A current
    hash_inputs current "$@"
    for part in "$@"; do
        read -r rank time state <<<"$(standing "$part" "${current[$part]}")"
        echo "$rank $time $part $state"
    done | sort --stable -k1,1n -k2,2n
}

# lacking PART...: the lines of the queue whose parts have no pass for their inputs.
lacking() { queue "$@" | sed '/^4 /d'; }

# report_lacking PART...: lists the parts that have no pass for their inputs, and fails if there are any.
report_lacking() {
    local lines
    lines=$(lacking "$@")
    if [[ -z $lines ]]; then
        echo "All $# parts have passed with their current inputs."
        if [[ -n $(git --no-optional-locks status --porcelain) ]]; then echo 'The checkout has uncommitted changes. Commit them before a release.'; fi
        return
    fi
    echo "Left for 'bash .ci/run full': $(wc -l <<<"$lines") of $# parts have no pass for their current inputs."
    while read -r _ _ name state; do printf '  %-12s %s\n' "$name" "$state"; done <<<"$lines"
    return 1
}
