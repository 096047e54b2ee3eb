# Alerts, targets and dashboards for a cluster with the Prometheus operator. kubectl apply -k k8s/monitoring
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: monitoring
resources:
  - pods.yaml
  - rules.yaml
# If your Prometheus selects resources by label, add that label, for example:
# labels:
#   - pairs:
#       release: kube-prometheus-stack
# Grafana's dashboard sidecar, if installed, discovers the dashboards by this label.
configMapGenerator:
  - name: orleanspim-dashboards
    files:
      - dashboards/overview.json
      - dashboards/regions.json
      - dashboards/room.json
      - dashboards/capacity.json
      - dashboards/safety.json
      - dashboards/gateway.json
      - dashboards/slos.json
      - dashboards/rollout.json
    options:
      disableNameSuffixHash: true
      labels:
        grafana_dashboard: "1"
