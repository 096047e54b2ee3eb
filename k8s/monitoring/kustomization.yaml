# Alerts, targets and dashboards for a cluster with the Prometheus operator. kubectl apply -k k8s/monitoring
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: monitoring
resources:
  - pods.yaml
  - rules.yaml
# Many a Prometheus reads only what has its own label, such as:
# labels:
#   - pairs:
#       release: kube-prometheus-stack
# Grafana finds the dashboards by their label, where a sidecar of it looks for them.
configMapGenerator:
  - name: orleanspim-dashboards
    files:
      - dashboards/overview.json
      - dashboards/regions.json
      - dashboards/room.json
      - dashboards/capacity.json
      - dashboards/safety.json
      - dashboards/gateway.json
    options:
      disableNameSuffixHash: true
      labels:
        grafana_dashboard: "1"
