# Functions for the other scripts, which set $namespace.

kube() { kubectl --namespace "$namespace" "$@"; }

fail() {
    printf '%s\n' "$*" >&2
    exit 1
}

# exists KIND NAME: unlike a condition on kubectl's exit code, it never takes an unreachable API server for an absent object.
exists() {
    listed=$(kube get "$1" "$2" --ignore-not-found --output name) || exit
    [ -n "$listed" ]
}

# stored NAME: prints a Secret as NAME=VALUE lines; nothing if it does not exist.
stored() {
    kube get secret "$1" --ignore-not-found --output go-template='{{range $name, $value := .data}}{{$name}}={{base64decode $value}}{{"\n"}}{{end}}'
}

# create_job CRONJOB NAME FIELD [ARGUMENT...]: creates a job whose container gets these arguments, if there are any. FIELD is set to true, unless it is empty.
create_job() {
    source=$1 name=$2 field=$3
    shift 3
    if [ $# -eq 0 ]; then
        kube create job --from="$source" "$name"
        return
    fi
    list=$(printf '%s\n' "$@" | sed 's/[\\"]/\\&/g; s/\$/$$/g; s/.*/"&"/' | paste -s -d , -)
    container=/spec/template/spec/containers/0
    patch="{\"op\": \"add\", \"path\": \"$container/args\", \"value\": [$list]}"
    [ -z "$field" ] || patch="$patch, {\"op\": \"add\", \"path\": \"$container/$field\", \"value\": true}"
    manifest=$(kube create job --from="$source" "$name" --dry-run=client --output json)
    manifest=$(printf '%s' "$manifest" | kube patch --local --filename - --output json --type json --patch "[$patch]")
    printf '%s' "$manifest" | kube create --filename -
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
    *CredentialFile*) echo "The credential files come from the Secret orleanspim-credentials (for the collector: orleanspim-collector-credentials;" \
        "in the vault's namespace: orleanspim-vault-credentials). Check that it exists in the namespace $namespace, with one key for each store." \
        "k8s/scripts/secrets.sh creates them from files." >&2 ;;
    esac
}
