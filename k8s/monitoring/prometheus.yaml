# For a Prometheus in Kubernetes without the operator. Run `prometheus --config.file=prometheus.yaml` with alerts.yaml beside it, or merge it into yours.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
  # Where the alerts' runbook_url points. The default is the admin port of a node on the reader's machine, or one forwarded to it.
  # external_labels:
  #   runbook_base: https://git.example.com/orleanspim/blob/main/k8s/monitoring/runbooks
rule_files:
  - alerts.yaml
scrape_configs:
  - job_name: orleanspim
    kubernetes_sd_configs:
      - role: pod
        selectors:
          - role: pod
            label: app.kubernetes.io/part-of=orleanspim
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_container_port_name]
        regex: admin
        action: keep
      # A pending pod is not down, nor is one that has ended. A running pod is scraped even if it is not ready.
      - source_labels: [__meta_kubernetes_pod_phase]
        regex: Pending|Failed|Succeeded
        action: drop
      # The alerts tell silos, gateways and the vault apart by these names. The collector's pod runs a full silo.
      - source_labels: [__meta_kubernetes_pod_label_app_kubernetes_io_name]
        regex: (.+?)(?:-canary)?
        target_label: job
        replacement: orleanspim-$1
      - source_labels: [__meta_kubernetes_pod_label_app_kubernetes_io_name]
        regex: collector
        target_label: job
        replacement: orleanspim-silo
      - source_labels: [__meta_kubernetes_pod_label_app_kubernetes_io_name]
        regex: node
        target_label: job
        replacement: orleanspim
      - source_labels: [__meta_kubernetes_pod_name]
        target_label: instance
      # Each cluster has its own namespace: orleanspim-east is the cluster "east".
      - source_labels: [__meta_kubernetes_namespace]
        target_label: namespace
      - source_labels: [__meta_kubernetes_namespace]
        regex: (?:orleanspim-)?(.+)
        target_label: cluster
