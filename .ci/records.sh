# Keeps the latest outcome and log of each part, so that the full run can be done in pieces. .ci/run sources this file, and sets `commit`.
# PART.outcome is one line: passed, failed or interrupted; the commit; and the Unix time.

records=TestResults/ci

# Prints the checked-out commit, with the suffix -dirty if any file differs from it.
current_commit() {
    local head changes
    if head=$(git rev-parse HEAD 2>/dev/null) && changes=$(git --no-optional-locks status --porcelain); then
        echo "$head${changes:+-dirty}"
    else
        echo unknown
    fi
}

# record PART OUTCOME: if the checkout changed after the build began, the outcome counts for no commit.
record() {
    local tested=$commit
    if [[ $(current_commit) != "$commit" ]]; then tested=unknown; fi
    echo "$2 $tested $(date +%s)" >"$records/$1.outcome"
}

# standing PART: prints the part's rank in the queue, the time of its record, and its state.
standing() {
    local file=$records/$1.outcome format='^(passed|failed|interrupted) ([0-9a-f]{40,64}(-dirty)?|unknown) ([0-9]{10})$'
    if [[ ! -e $file ]]; then
        echo '2 0 never run'
    elif [[ ! $(tr '\0' '?' <"$file") =~ $format ]]; then
        echo '1 0 damaged record'
    elif [[ ${BASH_REMATCH[1]} != passed ]]; then
        echo "1 ${BASH_REMATCH[4]} ${BASH_REMATCH[1]}"
    elif [[ ${BASH_REMATCH[2]} == unknown || -n ${BASH_REMATCH[3]} ]]; then
        echo "3 ${BASH_REMATCH[4]} passed with changed files"
    elif [[ ${BASH_REMATCH[2]} != "$commit" ]]; then
        echo "3 ${BASH_REMATCH[4]} passed on ${BASH_REMATCH[2]:0:8}"
    else
        echo "4 ${BASH_REMATCH[4]} passed on this commit"
    fi
}

# queue PART...: prints a line "RANK TIME PART STATE" for each part, the most urgent first. Equal parts keep their order.
queue() {
    local part rank time state
    for part in "$@"; do
        read -r rank time state <<<"$(standing "$part")"
        echo "$rank $time $part $state"
    done | sort --stable -k1,1n -k2,2n
}

# lacking PART...: the lines of the queue whose parts have no pass for the commit.
lacking() { queue "$@" | sed '/^4 /d'; }

# report_lacking PART...: lists the parts that have no pass for the commit, and fails if there are any.
report_lacking() {
    local lines
    lines=$(lacking "$@")
    if [[ -z $lines ]]; then echo "All $# parts have passed on commit $commit." && return; fi
    echo "Left for 'bash .ci/run full': $(wc -l <<<"$lines") of $# parts have no pass for commit $commit."
    while read -r _ _ name state; do printf '  %-12s %s\n' "$name" "$state"; done <<<"$lines"
    if [[ $commit == *-dirty || $commit == unknown ]]; then echo 'A pass counts only in a git checkout without uncommitted changes.'; fi
    return 1
}
