# Runs one part, and counts its passed, failed and skipped tests. .ci/run sources this file, and sets `scratch` to a temporary folder.

# count NAME PASSED FAILED SKIPPED: adds the results of one suite.
count() {
    printf '%s: %s passed, %s failed, %s skipped\n' "$1" "$2" "$3" "$4"
    passed=$((passed + $2)) failed=$((failed + $3)) skipped=$((skipped + $4))
}

# Counts a failure that no test result shows.
fail() {
    count "$1" 0 1 0
    faults+=$'\n'"failed: $1"
}

# Runs a command, and ends it when the current part has used up its time.
# timeout starts a process group, which Ctrl-C does not reach. It runs in the background, so that the trap can end it at once.
limited() {
    timeout --kill-after=1m "$((deadline > SECONDS ? deadline - SECONDS : 1))" "$@" </dev/null &
    wait $!
}

# Runs one command as a suite of one.
check() {
    local code=0
    limited "$@" || code=$?
    if ((code == 0)); then count "$*" 1 0 0; else fail "$* ended with exit code $code"; fi
}

# Reads the sum of one result file of the test runner.
counter() { sed -n "s/.*<Counters [^>]*$1=\"\([0-9]*\)\".*/\1/p" "$2"; }

# Runs one test command, and adds the results from its .trx files.
tests() {
    local code=0 before=$failed name result folder
    printf -- '-- %s\n' "$*"
    folder=$(mktemp -d "$scratch/$part/XXXXXX")
    VSTestLogger=trx VSTestResultsDirectory="$folder" limited "$@" || code=$?
    if ((code == 124)); then faults+=$'\n'"failed: the part $part reached its time limit"; fi
    for result in "$folder"/*.trx; do
        [[ -e $result ]] || continue
        if [[ -z $(counter total "$result") ]]; then fail "$* left an incomplete result file" && continue; fi
        # sed quits after the first match; a pipe into `head` would fail the script.
        name=$(sed -n '/codeBase=/{s/.*codeBase="[^"]*\/\([^"\/]*\)\.dll".*/\1/p;q}' "$result")
        count "${name:-tests}" "$(counter passed "$result")" "$(counter failed "$result")" "$(($(counter total "$result") - $(counter executed "$result")))"
        faults+=$(sed -n 's/.*testName="\([^"]*\)".*outcome="NotExecuted".*/\nskipped: \1/p' "$result")
        # Repeated at the end, because long logs are often truncated.
        faults+=$(sed -n '/outcome="Failed"/{s/.*testName="\([^"]*\)".*/\nfailed: \1/p};/<Message>/{:more;/<\/Message>/!{N;b more};p}' "$result" | cut -c -500 | sed -n 1,120p)
    done
    # These files exist only if the run was aborted because tests hung.
    faults+=$(find "$folder" -path '*/In' -prune -o -name 'Sequence_*.xml' -exec sed -n 's/.*DisplayName="\([^"]*\)".*Completed="False".*/\nhangs: \1/p' {} +)
    # An aborted run may lack results, so its exit code counts too.
    if ((code != 0 && failed == before)); then fail "$* ended with exit code $code"; fi
}

# project_tests FOLDER FILTER: runs the matching tests of one project.
project_tests() {
    local settings=tests/.runsettings
    # A Long test may take longer than the 10 minutes after which a run normally counts as hung. The part's time limit ends it.
    if [[ $2 == *Category=Long* || $2 == Category=Timed ]]; then
        settings=$scratch/$part/long.runsettings
        sed 's/TestTimeout="[0-9]*"/TestTimeout="3000000"/' tests/.runsettings >"$settings"
    fi
    tests dotnet test "$1" --no-build --settings "$settings" --filter "$2"
}

# filter PART PROJECT: prints the filter for the part's tests in a project, or nothing if no row of .ci/parts gives it any.
# Each row excludes the names of the earlier rows of its tier, so the filters of all parts are complementary. The part failover has the timed tests.
filter() {
    awk -v part="$1" -v project="$2" '
        /^(#|$)/ || ($2 != "*" && $2 != project) { next }
        $1 == part { filter = filter (filter ? "|" : "") "(Category=" $3 "&Category!=Timed" ($4 == "*" ? "" : "&FullyQualifiedName~" $4) earlier[$3] ")" }
        { earlier[$3] = earlier[$3] "&FullyQualifiedName!~" $4 }
        END { print filter }' .ci/parts
}

# Runs the tests that .ci/parts assigns to a part. The projects run one after the other, so that at most two nodes or clusters start at once.
assigned_tests() {
    local project selection before=$((passed + failed + skipped))
    for project in tests/OrleansPim.*Tests; do
        selection=$(filter "$1" "${project#tests/OrleansPim.}")
        if [[ -n $selection ]]; then project_tests "$project" "$selection"; fi
    done
    if ((passed + failed + skipped == before)); then fail "the part $1 found no test"; fi
}

# Prints the 10 test classes with the largest sum of durations, from the .trx files of one part.
slowest() {
    find "$1" -maxdepth 2 -name '*.trx' -exec sed -n 's/.*<UnitTestResult .*testName="\([^"(]*\)\.[^".(]*[("].*duration="\([0-9:.]*\)".*/\1:\2/p' {} + |
        awk -F: '{ sum[$1] += $2 * 3600 + $3 * 60 + $4 } END { for (name in sum) printf "%6.0f s  %s\n", sum[name], name }' | sort -rn | sed -n 1,10p
}

# run_part PART: runs a part, and leaves the files `counts` and `faults` in the part's scratch folder. Call it in a subshell.
run_part() {
    local part=$1 deadline=$((SECONDS + 3600)) passed=0 failed=0 skipped=0 faults=''
    mkdir -p "$scratch/$part"
    if declare -F "part_$part" >/dev/null; then "part_$part"; else assigned_tests "$part"; fi
    if ((passed + failed + skipped == 0)); then fail "the part $part found no test"; fi
    slowest "$scratch/$part"
    printf '%s' "$faults" >"$scratch/$part/faults"
    echo "$passed $failed $skipped" >"$scratch/$part/counts"
}
