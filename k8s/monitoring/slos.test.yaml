# The cases for the SLOs, and for several clusters in one Prometheus. They last up to about an hour.
rule_files:
  - alerts.yaml

evaluation_interval: 1m

# Without this list, promtool evaluates the groups in a random order, and an alert may see the previous value of a recording rule.
group_eval_order:
  - orleanspim-recording
  - orleanspim-causes
  - orleanspim-outage
  - orleanspim-slo
  - orleanspim-safety
  - orleanspim-regions
  - orleanspim-availability
  - orleanspim-capacity
  - orleanspim-outbound

tests:
  - name: every phone gets 5xx for an hour, and nothing reaches a commit
    interval: 1m
    input_series:
      - {series: 'up{job="orleanspim-silo",instance="s"}', values: 1x60}
      - {series: 'up{job="orleanspim-gateway",instance="g"}', values: 1x60}
      - {series: 'pim_vault_behind_seconds{instance="v"}', values: 10x60}
      - {series: 'pim_commits_total{outcome="committed",instance="s"}', values: 1000x60}
      - {series: 'pim_dav_requests_total{method="PUT",class="5xx",instance="g"}', values: 0+6000x60}
      - {series: 'pim_dav_requests_total{method="REPORT",class="5xx",instance="g"}', values: 0+60000x60}
    promql_expr_test:
      - {expr: 'group(ALERTS{severity="page",alertstate="firing"})', eval_time: 60m, exp_samples: [{labels: '{}', value: 1}]}
  - name: all silos and gateways of east are dead for 50 minutes, west is well
    interval: 1m
    input_series:
      - {series: 'up{job="orleanspim-silo",namespace="orleanspim-east",instance="es"}', values: 1x9 0x50}
      - {series: 'up{job="orleanspim-gateway",namespace="orleanspim-east",instance="eg"}', values: 1x9 0x50}
      - {series: 'pim_commits_total{outcome="committed",namespace="orleanspim-east",instance="es"}', values: 0+600x9 stale}
      - {series: 'up{job="orleanspim-silo",namespace="orleanspim-west",instance="ws"}', values: 1x60}
      - {series: 'up{job="orleanspim-gateway",namespace="orleanspim-west",instance="wg"}', values: 1x60}
      - {series: 'pim_commits_total{outcome="committed",namespace="orleanspim-west",instance="ws"}', values: 0+600x60}
      - {series: 'pim_vault_behind_seconds{instance="v"}', values: 10x60}
    promql_expr_test:
      - {expr: 'group(ALERTS{severity="page",alertstate="firing"})', eval_time: 60m, exp_samples: [{labels: '{}', value: 1}]}

  - name: PimErrorBudgetFastBurn fires for reads, within minutes, in that cluster only; so does PimLatencyBudgetFastBurn if all is slow
    interval: 1m
    input_series:
      - {series: 'pim_slo_requests_total{kind="read",outcome="fast",namespace="east",instance="g"}', values: 0+1000x60 60800+800x9}
      - {series: 'pim_slo_requests_total{kind="read",outcome="failed",namespace="east",instance="g"}', values: 0x60 200+200x9}
      - {series: 'pim_slo_requests_total{kind="write",outcome="fast",namespace="east",instance="g"}', values: 0+100x70}
      - {series: 'pim_slo_requests_total{kind="write",outcome="failed",namespace="east",instance="g"}', values: 0x70}
      - {series: 'pim_slo_requests_total{kind="read",outcome="fast",namespace="west",instance="g"}', values: 0+100000x70}
      - {series: 'pim_slo_requests_total{kind="read",outcome="failed",namespace="west",instance="g"}', values: 0x70}
      - {series: 'pim_slo_requests_total{kind="write",outcome="fast",instance="g"}', values: 0+1000x60 60000x9}
      - {series: 'pim_slo_requests_total{kind="write",outcome="slow",instance="g"}', values: 0x60 1000+1000x9}
    alert_rule_test:
      - {alertname: PimErrorBudgetFastBurn, eval_time: 60m, exp_alerts: []}
      - alertname: PimErrorBudgetFastBurn
        eval_time: 66m
        exp_alerts:
          - exp_labels: {severity: page, cause: error-budget-fast-burn, namespace: east, kind: read}
            exp_annotations:
              summary: "east: 2% of reads have been failing."
              runbook: runbooks/PimErrorBudgetFastBurn.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimErrorBudgetFastBurn.md
      - alertname: PimLatencyBudgetFastBurn
        eval_time: 65m
        exp_alerts:
          - exp_labels: {severity: page, cause: latency-budget-fast-burn, kind: write}
            exp_annotations:
              summary: "100% of writes are slow."
              runbook: runbooks/PimLatencyBudgetFastBurn.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimLatencyBudgetFastBurn.md
  - name: PimErrorBudgetFastBurn is silent after the trouble, and for client errors
    interval: 1m
    input_series:
      - {series: 'pim_slo_requests_total{kind="read",outcome="fast",instance="g"}', values: 0+1000x12}
      - {series: 'pim_slo_requests_total{kind="read",outcome="failed",instance="g"}', values: 0 500x11}
      - {series: 'pim_slo_requests_total{kind="read",outcome="excluded",instance="g"}', values: 0+9000x12}
    alert_rule_test:
      - {alertname: PimErrorBudgetFastBurn, eval_time: 8m, exp_alerts: []}
  - name: PimLatencyBudgetFastBurn fires, however many uploads there are
    interval: 1m
    input_series:
      - {series: 'pim_slo_requests_total{kind="write",outcome="fast",instance="g"}', values: 0+80x10}
      - {series: 'pim_slo_requests_total{kind="write",outcome="slow",instance="g"}', values: 0+20x10}
      - {series: 'pim_slo_requests_total{kind="write",outcome="untimed",instance="g"}', values: 0+900x10}
    alert_rule_test:
      - alertname: PimLatencyBudgetFastBurn
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: page, cause: latency-budget-fast-burn, kind: write}
            exp_annotations:
              summary: "20% of writes are slow."
              runbook: runbooks/PimLatencyBudgetFastBurn.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimLatencyBudgetFastBurn.md
  - name: PimLatencyBudgetFastBurn is silent for a few slow requests in an idle deployment
    interval: 1m
    input_series:
      - {series: 'pim_slo_requests_total{kind="read",outcome="fast",instance="g"}', values: 0x10}
      - {series: 'pim_slo_requests_total{kind="read",outcome="slow",instance="g"}', values: 0 0 12x8}
    alert_rule_test:
      - {alertname: PimLatencyBudgetFastBurn, eval_time: 5m, exp_alerts: []}
  - name: PimErrorBudgetFastBurn/commit-budget-fast-burn is silent while retries hide the failures from phones
    interval: 1m
    input_series:
      - {series: 'pim_commits_total{outcome="committed",instance="s"}', values: 0+900x10}
      - {series: 'pim_commits_total{outcome="unknown",instance="s"}', values: 0+100x10}
      - {series: 'pim_slo_requests_total{kind="write",outcome="fast",instance="g"}', values: 0+900x10}
      - {series: 'pim_slo_requests_total{kind="write",outcome="failed",instance="g"}', values: 0x10}
    alert_rule_test:
      - {alertname: PimErrorBudgetFastBurn, eval_time: 8m, exp_alerts: []}

  - name: A healthy cluster and vault hide nothing of another, and each page names its own
    interval: 1m
    input_series:
      - {series: 'up{job="orleanspim-silo",namespace="east",instance="s"}', values: 1x4 0x20}
      - {series: 'up{job="orleanspim-gateway",namespace="east",instance="g"}', values: 1x4 0x20}
      - {series: 'pim_commits_total{outcome="committed",namespace="east",instance="s"}', values: 0+600x4 stale}
      - {series: 'up{job="orleanspim-silo",namespace="staging",instance="s"}', values: 1x25}
      - {series: 'up{job="orleanspim-gateway",namespace="staging",instance="g"}', values: 1x25}
      - {series: 'pim_commits_total{outcome="committed",namespace="staging",instance="s"}', values: 0+600x25}
      - {series: 'pim_vault_behind_seconds{namespace="vault",instance="v"}', values: 10x4 stale}
      - {series: 'pim_vault_behind_seconds{namespace="staging",instance="v"}', values: 10x25}
      - {series: 'pim_region_available{namespace="west",region="alpha"}', values: 1x25}
      - {series: 'pim_region_available{namespace="west",region="beta"}', values: 0x25}
      - {series: 'pim_region_available{namespace="west",region="gamma"}', values: 0x25}
      - {series: 'pim_region_available{namespace="staging",region="one"}', values: 1x25}
      - {series: 'pim_region_available{namespace="staging",region="two"}', values: 1x25}
      - {series: 'pim_region_available{namespace="staging",region="three"}', values: 1x25}
    promql_expr_test:
      - expr: 'group by (alertname, cause, namespace) (ALERTS{severity="page",alertstate="firing"})'
        eval_time: 22m
        exp_samples:
          - {labels: '{alertname="PimNoPhoneServed",cause="no-phone-served",namespace="east"}', value: 1}
          - {labels: '{alertname="PimNoPhoneServed",cause="no-gateway",namespace="east"}', value: 1}
          - {labels: '{alertname="PimNoPhoneServed",cause="not-scraped",namespace="east"}', value: 1}
          - {labels: '{alertname="PimVaultStopped",cause="vault-silent",namespace="vault"}', value: 1}
          - {labels: '{alertname="PimNoQuorum",cause="no-quorum",namespace="west"}', value: 1}

  - name: The external label runbook_base sets where the runbook is
    interval: 1m
    external_labels: {runbook_base: "https://git.example/pim/runbooks"}
    input_series:
      - {series: 'pim_recovering{namespace="east"}', values: 1x2}
    alert_rule_test:
      - alertname: PimSubscribersHeld
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: page, cause: recovering, namespace: east}
            exp_annotations:
              summary: "east: A forced recovery or full restore is in progress; subscribers get 503 until their hold is lifted."
              runbook: runbooks/PimSubscribersHeld.md
              runbook_url: https://git.example/pim/runbooks/PimSubscribersHeld.md
