# Functions for run-job.sh and wait-ready.sh, which set $namespace.

kube() { kubectl --namespace "$namespace" "$@"; }

fail() {
    printf '%s\n' "$*" >&2
    exit 1
}

# obstacles SELECTOR: prints the reasons why the selected pods cannot start without an operator, if there are any.
obstacles() {
    template='{{range $pod := .items}}{{if not .metadata.deletionTimestamp}}'
    for list in initContainerStatuses containerStatuses; do
        template=$template'{{range .status.'$list'}}{{$last := .lastState.terminated}}{{with .state.waiting}}{{$pod.metadata.name}} {{.reason}} '
        template=$template'{{with $last}}exit={{.exitCode}} {{end}}{{.message}}{{"\n"}}{{end}}{{end}}'
    done
    kube get pods --selector "$1" --output go-template="$template{{end}}{{end}}" | while read -r pod reason message; do
        case "$reason $message" in
        CreateContainerConfigError* | InvalidImageName* | ImagePullBackOff* | ErrImageNeverPull*) echo "The pod $pod cannot start: $message" ;;
        *\ exit=[23]\ *) echo "The pod $pod refuses to start:" && kube logs "$pod" --all-containers --ignore-errors --tail 10 ;;
        esac
    done
}

# explain_credentials TEXT: the node names a credential file that it cannot read, but does not know the Secret behind it.
explain_credentials() {
    case $1 in
    *CredentialFile*) echo "The credential files come from the Secret orleanspim-credentials (for the collector: orleanspim-collector-credentials)." \
        "Check that it exists in the namespace $namespace, with one key for each region." >&2 ;;
    esac
}
