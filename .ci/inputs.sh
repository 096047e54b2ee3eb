# Names the files that can change a part's result, and hashes them. .ci/run sources this file.

# The set of inputs of each part. All other parts have the set `code`.
declare -A input_set=(
    [tests]=all [integration]=integration [packages]=packages [kubernetes]=kubernetes [models]=models [large-models]=models
    [simulation]=core [fuzz]=core [determinism]=core [mutants]=core [seeds]=core
)

# files PATH...: lists the files of the working tree that git does not ignore.
files() { git ls-files -z --cached --others --exclude-standard -- "$@"; }

# without PATTERN: drops the matching names. Git 2.39 lists no tracked file at all for some pathspecs that exclude.
without() { sed -zE "\#$1#d"; }

inputs_all() { files . | without '^\.ci/passed$'; }

# Everything but the docs. The runbooks and the licence texts are built into the programs.
inputs_code() { inputs_all | without '\.md$|^docs/' && files k8s/monitoring/runbooks docs/licenses; }

inputs_core() { inputs_code | without '^silo/|^tests/OrleansPim\.[^/]*Tests/'; }
inputs_models() { files tests/models | without '\.md$'; }

# These tests run the commands of some pages.
inputs_integration() { inputs_code && files docs/internals/encryption.md docs/start/tutorial.md; }
inputs_packages() { inputs_code && files docs/build/library.md docs/start/tools.md docs/build/orleans-providers.md; }
inputs_kubernetes() {
    files k8s tests/kubernetes 'tests/*/RealClusterTests.cs' | without '\.md$|^k8s/drills/' &&
        files .ci/install.sh silo/OrleansPim.Silo/{Hosting,Settings} &&
        files docs/deploy/kubernetes.md docs/recover/full-restore.md docs/operate/kubernetes.md
}

# hash_set SET: prints a hash of the names and contents of its files, committed or not. Outside a git checkout, it prints "unknown".
hash_set() {
    local sum
    # sha256sum fails for a file that is deleted but still in git's index. That file is no input.
    sum=$("inputs_$1" | LC_ALL=C sort -zu | { xargs -0r sha256sum -- 2>/dev/null || true; } | sha256sum) || sum=unknown
    echo "${sum%% *}"
}

# hash_inputs ARRAY PART...: stores the hash of each part's inputs in the associative array of that name.
hash_inputs() {
    local -n result=$1
    local -A of_set
    local part name
    for part in "${@:2}"; do
        name=${input_set[$part]-code}
        result[$part]=${of_set[$name]:=$(hash_set "$name")}
    done
}
