# Scrape targets for the Prometheus operator: all silos, gateways and the vault process, in any namespace. Without the operator, use prometheus.yaml.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: orleanspim
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      app.kubernetes.io/part-of: orleanspim
  podMetricsEndpoints:
    - port: admin
      path: /metrics
      interval: 15s
      relabelings:
        # The alerts tell silos, gateways and the vault apart by these names.
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_name]
          targetLabel: job
          replacement: orleanspim-$1
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
