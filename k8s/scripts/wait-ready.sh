#!/usr/bin/env sh
# Waits until all Deployments of a namespace are rolled out, by default for 15 minutes. Unlike `kubectl rollout status`, it reports why a pod is not ready.
#   wait-ready.sh NAMESPACE [SECONDS]
set -eu
case $#:${2-900} in [12]:*[!0-9]* | [12]: | [!12]*) echo "usage: wait-ready.sh NAMESPACE [SECONDS]" >&2 && exit 2 ;; esac
namespace=$1 seconds=${2-900}
. "$(dirname "$0")/pods.sh"
pods='app.kubernetes.io/name in (silo,silo-canary,gateway,gateway-canary,vault,node)'

unready() {
    kube get pods --selector "$pods" --output go-template='{{range $pod := .items}}{{if not .metadata.deletionTimestamp}}{{range .status.conditions}}
        {{if and (or (eq .type "Ready") (eq .type "PodScheduled")) (ne .status "True")}}{{$pod.metadata.name}}{{end}}{{end}}{{end}}{{end}}'
}

# A process whose settings name other regions than the deployment's keeps running, and logs the difference.
wrong_settings() {
    for pod in $(unready); do kube logs "$pod" --tail 200 2>/dev/null | grep 'the settings are invalid' | tail -n 1 | sed "s/^/$pod: /"; done
}

deployments=$(kube get deployments --output name)
[ -n "$deployments" ] || fail "The namespace $namespace has no Deployment. Check its name, and apply its manifests first."
previous= deadline=$(($(date +%s) + seconds))
for deployment in $deployments; do
    until kube rollout status "$deployment" --timeout 3s >/dev/null 2>&1; do
        found=$(kube get deployments --output jsonpath='{.items[*].status.conditions[?(@.type=="ReplicaFailure")].message}'; obstacles "$pods"; wrong_settings)

        # An obstacle must be seen twice, because some pass at once.
        if [ -n "$found" ] && [ -n "$previous" ]; then
            explain_credentials "$found"
            fail "$found"
        fi
        previous=$found
        if [ "$(date +%s)" -gt "$deadline" ]; then
            for pod in $(unready); do
                kube get pod "$pod" --output jsonpath='{.metadata.name}: {.status.conditions[?(@.status=="False")].message}{"\n"}'
                kube logs "$pod" --tail 10 || true
            done >&2
            fail "$deployment is not ready after $seconds s."
        fi
        sleep 1
    done
    echo "$deployment is ready."
done
