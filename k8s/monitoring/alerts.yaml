# Prometheus rules: at most 40 alerts, of which at most 15 page. Each has a runbook, and a firing and a silent case for each cause in a *.test.yaml.
# Faults that need the same response share an alert, and its label `cause` tells them apart. pim status uses the same names.
#
# severity: page    needs action now: a guarantee is violated or about to be.
# severity: ticket  can wait for working hours: the service continues with less redundancy.
#
# The label `namespace` names the cluster, and every rule keeps it. Targets without that label, such as a single node, form one cluster.
# The external label `runbook_base` of your Prometheus sets where `runbook_url` points.
groups:
  - name: orleanspim-recording
    rules:
      # Conflicts (the caller lost a race) do not count as failures.
      - record: pim:commit_failures:ratio_rate5m
        expr: |
          sum by (namespace) (rate(pim_commits_total{outcome!~"committed|conflict"}[5m]))
          / (sum by (namespace) (rate(pim_commits_total{outcome!="conflict"}[5m])) > 0)
      - record: pim:commit_failures:ratio_rate30m
        expr: |
          sum by (namespace) (rate(pim_commits_total{outcome!~"committed|conflict"}[30m]))
          / (sum by (namespace) (rate(pim_commits_total{outcome!="conflict"}[30m])) > 0)
      - record: pim:commit_failures:ratio_rate1h
        expr: |
          sum by (namespace) (rate(pim_commits_total{outcome!~"committed|conflict"}[1h]))
          / (sum by (namespace) (rate(pim_commits_total{outcome!="conflict"}[1h])) > 0)
      - record: pim:commit_failures:ratio_rate6h
        expr: |
          sum by (namespace) (rate(pim_commits_total{outcome!~"committed|conflict"}[6h]))
          / (sum by (namespace) (rate(pim_commits_total{outcome!="conflict"}[6h])) > 0)
      - record: pim:commit_failures:ratio_rate3d
        expr: |
          sum by (namespace) (rate(pim_commits_total{outcome!~"committed|conflict"}[3d]))
          / (sum by (namespace) (rate(pim_commits_total{outcome!="conflict"}[3d])) > 0)
      # One series for each process, to join any metric with: `... * on (namespace, job, instance) group_left (version) pim:version:info`.
      - record: pim:version:info
        expr: topk by (namespace, job, instance) (1, pim_build_info)
      # The number of scrape targets, up or down.
      - record: pim:processes:count
        expr: count by (namespace, job) (up{job=~".*orleanspim.*"})

  # Causes that must last longer than the `for` of their alert. The alert first waits for the difference, counted from pim:cause:since.
  # Groups run at different moments, so an alert of another group sees a cause up to one interval late. A page that reads these rules therefore belongs
  # in this group, or in one with a short interval of its own.
  - name: orleanspim-causes
    rules:
      # Applies only where gateways run as separate processes with their own scrape job.
      - record: pim:cause
        expr: |
          (count by (namespace) (up{job=~".*orleanspim-silo.*"}) unless on (namespace) up{job=~".*orleanspim-gateway.*"} == 1)
          or (max by (namespace) (pim_gateways_missing) > 0 and max by (namespace) (pim_gateways_serving) == 0)
        labels: {cause: no-gateway}
      # Uses a silo metric, because gateways also export region metrics and may outlive all silos.
      - record: pim:cause
        expr: |
          (group by (namespace) (up{job=~".*orleanspim(-silo.*|-gateway.*)?"} or last_over_time(pim_commits_total{outcome="committed"}[6h]))
            unless on (namespace) pim_commits_total)
          or on () absent(pim_commits_total)
        labels: {cause: not-scraped}
      - record: pim:cause
        expr: max by (namespace) (pim_vault_differing) > 0
        labels: {cause: vault-differs}
      # Only the process that runs the backup exports the vault metrics. Without them, no other vault alert can fire. One vault serves all clusters of a
      # deployment, so a namespace is expected to have one only if it has had one.
      - record: pim:cause
        expr: |
          (group by (namespace) (last_over_time(pim_vault_behind_seconds[1d]) or up{job=~".*orleanspim-vault.*"})
            unless on (namespace) pim_vault_behind_seconds)
          or on () absent(pim_vault_behind_seconds)
        labels: {cause: vault-silent}
      - record: pim:cause
        expr: max by (namespace, instance) (pim_vault_failing) > 0 unless max by (namespace, instance) (pim_vault_gone) > 0
        labels: {cause: vault-failing}
      - record: pim:cause
        expr: |
          max by (namespace, instance) (
            pim_vault_verification_age_seconds - 1.1 * pim_vault_verification_interval_seconds - 2 * pim_vault_interval_seconds
          ) > 0
        labels: {cause: vault-not-verified}
      - record: pim:cause
        expr: max by (namespace) (pim_repair_oldest_age_seconds) > 900
        labels: {cause: repair-stuck}
      # No other alert can fire for a region without metrics. If all metrics are missing, PimNoPhoneServed fires.
      - record: pim:cause
        expr: |
          group by (namespace, region) (last_over_time(pim_region_available[6h]))
          unless on (namespace, region) pim_region_available
          and on (namespace) group by (namespace) (pim_region_available)
        labels: {cause: region-unreported}
      # A storage location without metrics has no forecast. If no silo reports metrics, PimNoPhoneServed fires.
      - record: pim:cause
        expr: |
          ((group by (namespace, place) (last_over_time(pim_room_used_bytes[1d])) unless on (namespace, place) pim_room_used_bytes)
            and on (namespace) (pim_commits_total or pim_vault_behind_seconds))
          or (group by (namespace) (pim_commits_total) unless on (namespace) last_over_time(pim_room_used_bytes[1d]))
        labels: {cause: room-unreported}
      # Uses the silos' view, so it also covers a process that Prometheus can reach and they cannot.
      - record: pim:cause
        expr: |
          label_replace(max by (namespace) (pim_silos_missing), "role", "silo", "", "") > 0
          or label_replace(max by (namespace) (pim_gateways_missing), "role", "gateway", "", "") > 0
        labels: {cause: process-silent}
      # A pod that cannot be scheduled is not a target, so it never shows as down. The usual count is the median of the last day.
      - record: pim:cause
        expr: quantile_over_time(0.5, pim:processes:count[1d]) > (pim:processes:count or quantile_over_time(0.5, pim:processes:count[1d]) * 0)
        labels: {cause: process-missing}
      # Subscribers in memory divided by evictions per second gives the average time in memory.
      - record: pim:cause
        expr: |
          sum by (namespace, instance) (orleans_catalog_activations{grain_type="subscriber"})
          / sum by (namespace, instance) (rate(pim_evictions_total[5m])) < 10
        labels: {cause: evicting-early}
      # A suspension refuses on purpose.
      - record: pim:cause
        expr: sum by (namespace, limit, exceeded) (rate(pim_limit_refusals_total{limit!="suspension"}[5m])) > 0.1
        labels: {cause: limit-refusals}
      # Some messages always fail, because phones are offline. A registration that is gone is not a failure.
      - record: pim:cause
        expr: |
          (sum by (namespace) (increase(pim_push_messages_total{outcome!~"sent|gone"}[30m])) >= 20)
          / sum by (namespace) (increase(pim_push_messages_total{outcome!="gone"}[30m])) > 0.5
        labels: {cause: push-failing}
      # A few deferred messages are normal while other mail leaves. After two days, a message is close to being given up. Without the gauges, no silo sweeps the
      # outboxes.
      - record: pim:cause
        expr: |
          (max by (namespace) (pim_scheduling_outbox_age_seconds) > 3600
            and sum by (namespace) (increase(pim_scheduling_messages_total{result="deferred"}[1h])) > 0
            unless sum by (namespace) (increase(pim_scheduling_messages_total{result="mailed"}[1h])) > 0)
          or max by (namespace) (pim_scheduling_outbox_age_seconds) > 2 * 86400
          or (sum by (namespace) (increase(pim_scheduling_messages_total{result="deferred"}[1h])) > 0
            unless max by (namespace) (pim_scheduling_outboxes))
        labels: {cause: invitations-stuck}
      # The mailbox is read every 30 s, in batches of 500.
      - record: pim:cause
        expr: |
          max by (namespace) (pim_scheduling_mailbox_age_seconds) > 900
          or max by (namespace) (pim_scheduling_mailbox_mails) > 1000
        labels: {cause: reply-mailbox-failing}

      # When each of these causes began. The rule reads its own previous result, so it needs an evaluation interval of less than five minutes.
      - record: pim:cause:since
        expr: (pim:cause:since and pim:cause) or timestamp(pim:cause)

      # vault-unsealed: Fires only on an increase: unsealed files of an older version may have to stay.
      # vault-damaged: Fires only on an increase: a pack may be permanently lost.
      - alert: PimVaultUnrestorable
        expr: |
          label_replace(max by (namespace) (pim_vault_forks) > 0, "cause", "vault-forked", "", "")
          or label_replace(
            max by (namespace) (pim_vault_unsealed) > 0
            unless max by (namespace) (pim_vault_unsealed) <= max by (namespace) (pim_vault_unsealed offset 1d),
            "cause", "vault-unsealed", "", "")
          or label_replace(
            max by (namespace) (pim_vault_damaged) > 0
            unless max by (namespace) (pim_vault_damaged) <= max by (namespace) (pim_vault_damaged offset 1d),
            "cause", "vault-damaged", "", "")
          or (pim:cause{cause="vault-differs"} and time() - pim:cause:since >= 15 * 60)
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "vault-forked" }}{{ $value }} ledgers have diverged from their history in the backup vault.
            {{- else if eq $labels.cause "vault-unsealed" }}{{ $value }} files in the backup vault have no valid MAC (seal).
            {{- else if eq $labels.cause "vault-damaged" }}{{ $value }} packs in the backup vault are damaged or missing.
            {{- else if eq $labels.cause "vault-differs" }}Restore tests of {{ $value }} subscribers do not match their data in the regions.{{ end }}
          runbook: runbooks/PimVaultUnrestorable.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultUnrestorable.md'

      # vault-stopped: Three hours after PimVaultBehind. A restart resets the first gauge, so the second condition follows the failures across restarts.
      - alert: PimVaultStopped
        expr: |
          label_replace(
            max by (namespace) (
              (pim_vault_behind_seconds - pim_vault_photo_delay_seconds or pim_vault_behind_seconds) - 3 * pim_vault_interval_seconds
            ) > 3 * 3600
            or (max by (namespace) (pim_vault_failing) > 0
              and sum_over_time(max by (namespace) (pim_vault_failing)[4h:5m]) >= 36 and avg_over_time(max by (namespace) (pim_vault_failing)[4h:5m]) > 0.9
              and max by (namespace) (pim_vault_interval_seconds) <= 3600),
            "cause", "vault-stopped", "", "")
          or (pim:cause{cause="vault-silent"} and time() - pim:cause:since >= 15 * 60)
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "vault-stopped" }}No backup has completed for hours; newer changes are only in the regions.
            {{- else if eq $labels.cause "vault-silent" }}No backup metrics are reported; the vault process is down or was never deployed.{{ end }}
          runbook: runbooks/PimVaultStopped.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultStopped.md'

  # The short interval keeps the page within a minute of the outage, with a scrape every 15 s.
  - name: orleanspim-outage
    interval: 5s
    rules:
      # The processes that answer and are ready. A job without any has no series.
      - record: pim:serving:count
        expr: count by (namespace, job) (up{job=~".*orleanspim.*"} == 1 unless on (namespace, job, instance) pim_ready == 0)
      # For gateways older than 0.3.0, the status class takes the place of the outcome.
      - record: pim:requests_failed:increase35s
        expr: |
          sum by (namespace) (increase(pim_slo_requests_total{outcome="failed"}[35s]))
          or sum by (namespace) (increase(pim_dav_requests_total{class="5xx"}[35s]))
      - record: pim:requests_served:increase35s
        expr: |
          sum by (namespace) (increase(pim_slo_requests_total{outcome=~"fast|slow|untimed"}[35s]))
          or sum by (namespace) (increase(pim_dav_requests_total{class="2xx"}[35s]))
      - record: pim:requests_failed:increase3m
        expr: |
          sum by (namespace) (increase(pim_slo_requests_total{outcome="failed"}[3m]))
          or sum by (namespace) (increase(pim_dav_requests_total{class="5xx"}[3m]))
      - record: pim:requests_served:increase3m
        expr: |
          sum by (namespace) (increase(pim_slo_requests_total{outcome=~"fast|slow|untimed"}[3m]))
          or sum by (namespace) (increase(pim_dav_requests_total{class="2xx"}[3m]))

      # no-phone-served: The value is the reason, not a label, so that one outage stays one alert: 1 is no silo, 2 is no gateway, and 3 is that over 90 % of
      # requests fail. A cluster that has never served is still starting. The window of 3 minutes is for little traffic, and for a scrape interval of one
      # minute.
      - alert: PimNoPhoneServed
        expr: |
          label_replace(
            (group by (namespace) (last_over_time(pim:serving:count{job=~".*orleanspim(-silo.*)?"}[6h]))
              unless on (namespace) pim:serving:count{job=~".*orleanspim(-silo.*)?"})
            or (2 * group by (namespace) (last_over_time(pim:serving:count{job=~".*orleanspim-gateway.*"}[6h]))
              unless on (namespace) pim:serving:count{job=~".*orleanspim(-gateway.*)?"})
            or 3 * group by (namespace) (
              (pim:requests_failed:increase35s >= 5 unless 9 * pim:requests_served:increase35s >= pim:requests_failed:increase35s)
              or (pim:requests_failed:increase3m >= 5 unless 9 * pim:requests_served:increase3m >= pim:requests_failed:increase3m)),
            "cause", "no-phone-served", "", "")
          or (pim:cause{cause="no-gateway"} and time() - pim:cause:since >= 30)
          or (pim:cause{cause="not-scraped"} and time() - pim:cause:since >= 90)
        for: 20s
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "no-phone-served" }}No phone is served: {{ if eq $value 1.0 }}no silo is up and ready{{ else if eq $value 2.0 }}no gateway
            is up and ready{{ else }}over 90 % of requests fail{{ end }}.
            {{- else if eq $labels.cause "no-gateway" }}No gateway answers, so no phone is served.
            {{- else if eq $labels.cause "not-scraped" }}No silo reports metrics.{{ end }}
          runbook: runbooks/PimNoPhoneServed.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimNoPhoneServed.md'

  # The SLOs of docs/operate/slos.md, for each `kind` (read, write): 99.95 % of requests are served, and 99 % of the timed ones are fast.
  # The burn rates are from the SRE Workbook, chapter 5: 14.4 and 6 page, and 1 is a ticket. The rate of 6 also needs the last five minutes, so that a
  # page ends with its fault. The minimum counts keep a few bad requests from alerting where there is little traffic.
  - name: orleanspim-slo
    rules:
      - record: pim:slo_requests:increase5m
        expr: sum by (namespace, kind, outcome) (increase(pim_slo_requests_total{outcome!="excluded"}[5m]))
      - record: pim:slo_errors:ratio_rate5m
        expr: sum without (outcome) (pim:slo_requests:increase5m{outcome="failed"}) / (sum without (outcome) (pim:slo_requests:increase5m) > 0)
      - record: pim:slo_slow:ratio_rate5m
        expr: |
          sum without (outcome) (pim:slo_requests:increase5m{outcome="slow"})
          / (sum without (outcome) (pim:slo_requests:increase5m{outcome=~"fast|slow"}) > 0)
      - record: pim:slo_requests:increase30m
        expr: sum by (namespace, kind, outcome) (increase(pim_slo_requests_total{outcome!="excluded"}[30m]))
      - record: pim:slo_errors:ratio_rate30m
        expr: sum without (outcome) (pim:slo_requests:increase30m{outcome="failed"}) / (sum without (outcome) (pim:slo_requests:increase30m) > 0)
      - record: pim:slo_slow:ratio_rate30m
        expr: |
          sum without (outcome) (pim:slo_requests:increase30m{outcome="slow"})
          / (sum without (outcome) (pim:slo_requests:increase30m{outcome=~"fast|slow"}) > 0)
      - record: pim:slo_requests:increase1h
        expr: sum by (namespace, kind, outcome) (increase(pim_slo_requests_total{outcome!="excluded"}[1h]))
      - record: pim:slo_errors:ratio_rate1h
        expr: sum without (outcome) (pim:slo_requests:increase1h{outcome="failed"}) / (sum without (outcome) (pim:slo_requests:increase1h) > 0)
      - record: pim:slo_slow:ratio_rate1h
        expr: |
          sum without (outcome) (pim:slo_requests:increase1h{outcome="slow"})
          / (sum without (outcome) (pim:slo_requests:increase1h{outcome=~"fast|slow"}) > 0)
      - record: pim:slo_requests:increase6h
        expr: sum by (namespace, kind, outcome) (increase(pim_slo_requests_total{outcome!="excluded"}[6h]))
      - record: pim:slo_errors:ratio_rate6h
        expr: sum without (outcome) (pim:slo_requests:increase6h{outcome="failed"}) / (sum without (outcome) (pim:slo_requests:increase6h) > 0)
      - record: pim:slo_slow:ratio_rate6h
        expr: |
          sum without (outcome) (pim:slo_requests:increase6h{outcome="slow"})
          / (sum without (outcome) (pim:slo_requests:increase6h{outcome=~"fast|slow"}) > 0)
      - record: pim:slo_requests:increase3d
        expr: sum by (namespace, kind, outcome) (increase(pim_slo_requests_total{outcome!="excluded"}[3d]))
      - record: pim:slo_errors:ratio_rate3d
        expr: sum without (outcome) (pim:slo_requests:increase3d{outcome="failed"}) / (sum without (outcome) (pim:slo_requests:increase3d) > 0)
      - record: pim:slo_slow:ratio_rate3d
        expr: |
          sum without (outcome) (pim:slo_requests:increase3d{outcome="slow"})
          / (sum without (outcome) (pim:slo_requests:increase3d{outcome=~"fast|slow"}) > 0)

      # commit-budget-fast-burn: Commits inside silos, which include those of applications that use the client library. If the gateways' writes succeed, retries
      # have absorbed the fault.
      - alert: PimErrorBudgetFastBurn
        expr: |
          label_replace(
            (pim:slo_errors:ratio_rate1h > 14.4 * 0.0005 and pim:slo_errors:ratio_rate5m > 14.4 * 0.0005
              and on (namespace, kind) pim:slo_requests:increase1h{outcome="failed"} >= 10)
            or (pim:slo_errors:ratio_rate6h > 6 * 0.0005 and pim:slo_errors:ratio_rate30m > 6 * 0.0005 and pim:slo_errors:ratio_rate5m > 6 * 0.0005
              and on (namespace, kind) pim:slo_requests:increase6h{outcome="failed"} >= 10),
            "cause", "error-budget-fast-burn", "", "")
          or label_replace(
            ((pim:commit_failures:ratio_rate1h > 14.4 * 0.0005 and pim:commit_failures:ratio_rate5m > 14.4 * 0.0005
                and sum by (namespace) (increase(pim_commits_total{outcome!~"committed|conflict"}[1h])) >= 10)
              or (pim:commit_failures:ratio_rate6h > 6 * 0.0005 and pim:commit_failures:ratio_rate30m > 6 * 0.0005
                and pim:commit_failures:ratio_rate5m > 6 * 0.0005
                and sum by (namespace) (increase(pim_commits_total{outcome!~"committed|conflict"}[6h])) >= 10))
            unless on (namespace) pim:slo_errors:ratio_rate5m{kind="write"} <= 14.4 * 0.0005,
            "cause", "commit-budget-fast-burn", "", "")
        for: 2m
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "error-budget-fast-burn" }}{{ $value | humanizePercentage }} of {{ $labels.kind }}s have been failing.
            {{- else if eq $labels.cause "commit-budget-fast-burn" }}{{ $value | humanizePercentage }} of commits have been failing.{{ end }}
          runbook: runbooks/PimErrorBudgetFastBurn.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimErrorBudgetFastBurn.md'

      # Even if every request is slow, the window of an hour needs nine minutes. The second condition is sooner.
      - alert: PimLatencyBudgetFastBurn
        expr: |
          (pim:slo_slow:ratio_rate1h > 14.4 * 0.01 and pim:slo_slow:ratio_rate5m > 14.4 * 0.01
            and on (namespace, kind) pim:slo_requests:increase1h{outcome="slow"} >= 30)
          or (pim:slo_slow:ratio_rate5m > 0.5 and on (namespace, kind) pim:slo_requests:increase5m{outcome="slow"} >= 30)
          or (pim:slo_slow:ratio_rate6h > 6 * 0.01 and pim:slo_slow:ratio_rate30m > 6 * 0.01 and pim:slo_slow:ratio_rate5m > 6 * 0.01
            and on (namespace, kind) pim:slo_requests:increase6h{outcome="slow"} >= 30)
        for: 2m
        labels:
          severity: page
          cause: latency-budget-fast-burn
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value | humanizePercentage }} of {{ $labels.kind }}s are slow.
          runbook: runbooks/PimLatencyBudgetFastBurn.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimLatencyBudgetFastBurn.md'

      - alert: PimBudgetSlowBurn
        expr: |
          label_replace(
            (pim:slo_errors:ratio_rate3d > 0.0005 and pim:slo_errors:ratio_rate6h > 0.0005
              and on (namespace, kind) pim:slo_requests:increase3d{outcome="failed"} >= 10),
            "cause", "error-budget-slow-burn", "", "")
          or label_replace(
            (pim:slo_slow:ratio_rate3d > 0.01 and pim:slo_slow:ratio_rate6h > 0.01
              and on (namespace, kind) pim:slo_requests:increase3d{outcome="slow"} >= 30),
            "cause", "latency-budget-slow-burn", "", "")
          or label_replace(
            pim:commit_failures:ratio_rate3d > 0.0005 and pim:commit_failures:ratio_rate6h > 0.0005
            and sum by (namespace) (increase(pim_commits_total{outcome!~"committed|conflict"}[3d])) >= 10,
            "cause", "commit-budget-slow-burn", "", "")
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "error-budget-slow-burn" }}{{ $value | humanizePercentage }} of {{ $labels.kind }}s have been failing for hours; the error
            budget will not last.
            {{- else if eq $labels.cause "latency-budget-slow-burn" }}{{ $value | humanizePercentage }} of {{ $labels.kind }}s have been slow for hours; the
            latency budget will not last.
            {{- else if eq $labels.cause "commit-budget-slow-burn" }}{{ $value | humanizePercentage }} of commits have been failing for hours.{{ end }}
          runbook: runbooks/PimBudgetSlowBurn.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimBudgetSlowBurn.md'

  - name: orleanspim-safety
    rules:
      - alert: PimIntegrityViolation
        expr: |
          label_replace(
            sum by (namespace, reason) (increase(pim_integrity_violations_total[10m])) > 0
            or sum by (namespace, reason) (increase(pim_failed_checks_total[10m])) > 0
            or label_replace(max by (namespace) (pim_gc_check_failed) > 0, "reason", "gc", "", "")
            or label_replace(max by (namespace) (pim_vault_pruning_check_failed) > 0, "reason", "pruning", "", ""),
            "cause", "integrity-violation", "", "")
          or label_replace(max by (namespace) (pim_kept_heads_check_failed) > 0, "cause", "stale-poll", "", "")
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ if eq $labels.reason "gc" "pruning" }}A check has stopped a faulty {{ $labels.reason }}
            job.{{ else if eq $labels.cause "stale-poll" }}A silo may have answered polls from an outdated
            head.{{ else }}Stored data or a response failed an integrity check ({{ $labels.reason }}), and was withheld.{{ end }}
          runbook: runbooks/PimIntegrityViolation.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimIntegrityViolation.md'

      # A silo counts a ledger only after 15 s, because a write in flight looks the same until its outcome is known.
      - alert: PimBelowQuorum
        expr: sum by (namespace) (pim_below_quorum > 0)
        labels:
          severity: page
          cause: below-quorum
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value }} ledgers are in fewer regions than a quorum.
          runbook: runbooks/PimBelowQuorum.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimBelowQuorum.md'

      - alert: PimSubscribersHeld
        expr: |
          label_replace(sum by (namespace) (pim_held_subscribers) > 0, "cause", "subscribers-held", "", "")
          or label_replace(max by (namespace) (pim_recovering) > 0, "cause", "recovering", "", "")
          or label_replace(sum by (namespace, reason) (increase(pim_amnesia_guard_trips_total[10m])) > 0, "cause", "amnesia-guard-tripped", "", "")
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "subscribers-held" }}{{ $value }} subscribers are on hold; their phones get 503 so that no copy is wiped.
            {{- else if eq $labels.cause "recovering" }}A forced recovery or full restore is in progress; subscribers get 503 until their hold is lifted.
            {{- else if eq $labels.cause "amnesia-guard-tripped" }}A phone or a store has seen a newer state than the ledger has
            ({{ $labels.reason }}).{{ end }}
          runbook: runbooks/PimSubscribersHeld.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimSubscribersHeld.md'

      # One subscriber clearing an address book is normal. A bug in a version or an app causes many at once, far above the daily rate.
      - alert: PimMassDeletions
        expr: |
          sum by (namespace) (increase(pim_mass_deletions_total[15m])) > 10
          and sum by (namespace) (rate(pim_mass_deletions_total[15m])) > 5 * sum by (namespace) (rate(pim_mass_deletions_total[1d]))
        labels:
          severity: page
          cause: mass-deletions
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Devices deleted many items of {{ $value | printf "%.0f" }} subscribers within 15 minutes.
          runbook: runbooks/PimMassDeletions.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimMassDeletions.md'

      - alert: PimRolloutStopped
        expr: max by (namespace) (pim_rollout_stopped) > 0
        labels:
          severity: page
          cause: rollout-stopped
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A rollout was stopped automatically; pim rollout status prints the reason and the revert command.
          runbook: runbooks/PimRolloutStopped.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRolloutStopped.md'

      # A restart of a silo, or the start of the next step's silos, is no reason for a ticket.
      - alert: PimRolloutUnprotected
        expr: max by (namespace) (pim_rollout_unprotected) > 0
        for: 10m
        labels:
          severity: ticket
          cause: rollout-unprotected
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A rollout's record or silos do not match its plan; pim rollout status names the problem.
          runbook: runbooks/PimRolloutUnprotected.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRolloutUnprotected.md'

      - alert: PimLostEverywhere
        expr: max by (namespace) (pim_incomplete_ledgers) > 0
        labels:
          severity: page
          cause: lost-everywhere
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value }} ledgers need blobs that are missing from all regions; find out what deletes them.
          runbook: runbooks/PimLostEverywhere.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimLostEverywhere.md'

      - alert: PimVaultBehind
        expr: |
          label_replace(
            max by (namespace, instance) (
              (pim_vault_behind_seconds - pim_vault_photo_delay_seconds or pim_vault_behind_seconds) - 3 * pim_vault_interval_seconds
            ) > 0,
            "cause", "vault-behind", "", "")
          or label_replace(max by (namespace, instance) (pim_vault_photo_delay_seconds) > 24 * 3600, "cause", "vault-photos-behind", "", "")
          or label_replace(max by (namespace, instance) (pim_vault_gone) > 0, "cause", "vault-gone", "", "")
          or (pim:cause{cause="vault-failing"} and time() - pim:cause:since >= 60)
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "vault-behind" }}The backup on {{ $labels.instance }} has missed three runs.
            {{- else if eq $labels.cause "vault-photos-behind" }}The backup of some subscribers on {{ $labels.instance }} has waited for their photos for a day.
            {{- else if eq $labels.cause "vault-gone" }}The backup vault of {{ $labels.instance }} is missing; its disk may not be mounted.
            {{- else if eq $labels.cause "vault-failing" }}The last backup run on {{ $labels.instance }} failed.{{ end }}
          runbook: runbooks/PimVaultBehind.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultBehind.md'

      - alert: PimVaultUnverified
        expr: |
          label_replace(
            max by (namespace, instance) (pim_vault_rehearsal_age_seconds - 3 * pim_vault_interval_seconds) > 86400
            or max by (namespace, instance) (pim_vault_rehearsal_round_seconds) > 30 * 86400,
            "cause", "vault-not-rehearsed", "", "")
          or (pim:cause{cause="vault-not-verified"} and time() - pim:cause:since >= 60 * 60)
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "vault-not-rehearsed" }}Restore tests of the backup vault on {{ $labels.instance }} are overdue.
            {{- else if eq $labels.cause "vault-not-verified" }}The verification of backup files on {{ $labels.instance }} is overdue.{{ end }}
          runbook: runbooks/PimVaultUnverified.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultUnverified.md'

      - alert: PimVaultRestoreTooSlow
        expr: max by (namespace, instance) (pim_vault_restore_estimate_seconds > pim_vault_restore_objective_seconds)
        for: 6h
        labels:
          severity: ticket
          cause: vault-restore-too-slow
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A full restore from the backup vault on {{ $labels.instance }} would take
            {{ $value | humanizeDuration }}, longer than its objective.
          runbook: runbooks/PimVaultRestoreTooSlow.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultRestoreTooSlow.md'

      - alert: PimRestoreUnfinished
        expr: max by (namespace) (pim_restore_unfinished) > 0
        labels:
          severity: ticket
          cause: restore-unfinished
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A full restore has not copied all photos and history yet.
          runbook: runbooks/PimRestoreUnfinished.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRestoreUnfinished.md'

      - alert: PimSuspiciousAdminAction
        expr: |
          label_replace(sum by (namespace) (increase(pim_orders_accounts_total[15m])) > 100, "cause", "many-accounts-touched", "", "")
          or label_replace(sum by (namespace) (increase(pim_orders_cuts_total[15m])) > 0, "cause", "orders-cut", "", "")
          or label_replace(max by (namespace) (pim_operators_spares_open) > 0, "cause", "spare-token-used", "", "")
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "many-accounts-touched" }}Admin actions affected more than 100 accounts within 15 minutes.
            {{- else if eq $labels.cause "orders-cut" }}The audit log was truncated or altered.
            {{- else if eq $labels.cause "spare-token-used" }}A break-glass (spare) token was used.{{ end }}
          runbook: runbooks/PimSuspiciousAdminAction.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimSuspiciousAdminAction.md'

      - alert: PimOrderUnapproved
        expr: |
          label_replace(max by (namespace) (pim_orders_unapproved) > 0, "cause", "order-unapproved", "", "")
          or label_replace(sum by (namespace) (increase(pim_orders_beyond_limit_total[15m])) > 0, "cause", "operator-beyond-limit", "", "")
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "order-unapproved" }}{{ $value }} admin actions are waiting for two-person approval.
            {{- else if eq $labels.cause "operator-beyond-limit" }}An operator tried to exceed the hourly limit on account changes.{{ end }}
          runbook: runbooks/PimOrderUnapproved.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimOrderUnapproved.md'

      # maintenance-overdue: A timestamp of 0 means that gc never succeeded. That is allowed for the first two days of the metric.
      - alert: PimMaintenanceOverdue
        expr: |
          label_replace(
            label_replace(
              time() - max by (namespace) (pim_gc_last_success_timestamp_seconds) > 2 * 86400
              and on (namespace) (pim_gc_last_success_timestamp_seconds > 0 or last_over_time(pim_gc_last_success_timestamp_seconds[1d] offset 2d)),
              "task", "gc", "", "")
            or label_replace(min by (namespace) (pim_vault_pruning_age_seconds) > 35 * 86400, "task", "pruning", "", ""),
            "cause", "maintenance-overdue", "", "")
          or label_replace(
            label_replace(max by (namespace) (pim_gc_erasure_overdue) > 0, "task", "gc", "", "")
            or label_replace(max by (namespace) (pim_vault_erasures_overdue) > 0, "task", "pruning", "", ""),
            "cause", "erasure-overdue", "", "")
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "maintenance-overdue" }}No {{ if eq $labels.task "gc" }}garbage collection has succeeded for two days{{ else }}pruning has
            succeeded for five weeks{{ end }}.
            {{- else if eq $labels.cause "erasure-overdue" }}A deleted account is still in the {{ if eq $labels.task "gc" }}regions after 35{{ else }}backup
            vault after 110{{ end }} days.{{ end }}
          runbook: runbooks/PimMaintenanceOverdue.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimMaintenanceOverdue.md'

      - alert: PimUnderReplicated
        expr: |
          label_replace(sum by (namespace) (pim_under_replicated > 0), "cause", "under-replicated", "", "")
          or (pim:cause{cause="repair-stuck"} and time() - pim:cause:since >= 4 * 60)
        for: 60s
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "under-replicated" }}{{ $value }} ledgers have not been in every region for over a minute.
            {{- else if eq $labels.cause "repair-stuck" }}Some data has lacked a replica for {{ $value | humanizeDuration }}.{{ end }}
          runbook: runbooks/PimUnderReplicated.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimUnderReplicated.md'

      - alert: PimScrubOverdue
        expr: |
          label_replace(time() - min by (namespace, region) (pim_scrub_last_complete_timestamp_seconds) > 2 * 86400, "cause", "scrub-overdue", "", "")
          or label_replace(
            max by (namespace) (pim_scrub_oldest_unverified_age_seconds) > 1.25 * max by (namespace) (pim_scrub_verification_interval_seconds),
            "cause", "verification-overdue", "", "")
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "scrub-overdue" }}Region {{ $labels.region }} has not been scrubbed for over two days.
            {{- else if eq $labels.cause "verification-overdue" }}Some stored data has not been verified for {{ $value | humanizeDuration }}.{{ end }}
          runbook: runbooks/PimScrubOverdue.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimScrubOverdue.md'

  - name: orleanspim-regions
    rules:
      - alert: PimRegionQuarantined
        expr: max by (namespace, region) (pim_region_quarantined) > 0
        labels:
          severity: page
          cause: region-quarantined
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Region {{ $labels.region }} is quarantined and has no vote until it is rebuilt.
          runbook: runbooks/PimRegionQuarantined.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRegionQuarantined.md'

      - alert: PimRegionUnavailable
        expr: |
          label_replace(min by (namespace, region) (pim_region_available) == 0, "cause", "region-unavailable", "", "")
          or (pim:cause{cause="region-unreported"} and time() - pim:cause:since >= 4 * 60)
        for: 60s
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "region-unavailable" }}Region {{ $labels.region }} does not answer; the service continues without it.
            {{- else if eq $labels.cause "region-unreported" }}No process reports metrics for region {{ $labels.region }} any more.{{ end }}
          runbook: runbooks/PimRegionUnavailable.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRegionUnavailable.md'

      # region-sick: Ignores a region that is only briefly slow or behind.
      # region-full: A silo's diagnosis is current at any scrape interval. For older versions, which export none, the rejected operations are used.
      - alert: PimRegionSick
        expr: |
          label_replace(
            max by (namespace, region, kind) (pim_region_diagnosis{kind=~"malformed|read-only|undecided|archived"}) > 0
            or max by (namespace, region, kind) (min_over_time(pim_region_diagnosis{kind=~"slow|behind"}[90s])) > 0,
            "cause", "region-sick", "", "")
          or label_replace(
            max by (namespace, region) (pim_region_diagnosis{kind="full"}) > 0
            or (sum by (namespace, region) (increase(pim_replica_ops_total{outcome="full"}[3m])) > 0
              unless on (namespace, region) pim_region_diagnosis),
            "cause", "region-full", "", "")
          or label_replace(
            max by (namespace, region) (pim_region_diagnosis{kind="denied"}) > 0
            or (sum by (namespace, region) (increase(pim_replica_ops_total{outcome="denied"}[3m])) > 0
              unless on (namespace, region) pim_region_diagnosis),
            "cause", "region-denied", "", "")
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "region-sick" }}Region {{ $labels.region }} is {{ $labels.kind }}; pim status shows the cause and the next step.
            {{- else if eq $labels.cause "region-full" }}Region {{ $labels.region }} is out of space and rejects writes.
            {{- else if eq $labels.cause "region-denied" }}Region {{ $labels.region }} rejects the nodes' credential.{{ end }}
          runbook: runbooks/PimRegionSick.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRegionSick.md'

      - alert: PimRoomShort
        expr: |
          label_replace(max by (namespace, place) (pim_room_short) > 0, "cause", "room-short", "", "")
          or label_replace(max by (namespace, region) (pim_region_diagnosis{kind="filling-up"}) > 0, "cause", "region-filling-up", "", "")
          or (pim:cause{cause="room-unreported"} and time() - pim:cause:since >= 175 * 60)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "room-short" }}Storage is running low for {{ $labels.place }}; pim status shows the free space and the forecast.
            {{- else if eq $labels.cause "region-filling-up" }}The disk of region {{ $labels.region }} is nearly full.
            {{- else if eq $labels.cause "room-unreported" }}Storage use of {{ or $labels.place "all locations" }} has not been reported for three
            hours.{{ end }}
          runbook: runbooks/PimRoomShort.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRoomShort.md'

      - alert: PimCredentialEnds
        expr: |
          max by (namespace, region) (pim_region_diagnosis{kind="expiring"}) > 0
          or max by (namespace, certificate) (pim_certificate_expiring) > 0
        for: 5m
        labels:
          severity: ticket
          cause: credential-ends
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ with $labels.region }}The credential for region {{ . }} expires within three weeks; pim status
            shows when, and which to renew first.{{ else }}The certificate for {{ $labels.certificate }} expires soon, or its replacement is unusable; see the
            status page.{{ end }}
          runbook: runbooks/PimCredentialEnds.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimCredentialEnds.md'

      # no-quorum: A region that answers but has no vote, such as a wiped one, does not count towards the quorum.
      # nothing-commits: Alerts on the symptom, for causes that no-quorum misses: regions that answer but reject writes (full or denied). The second pair is for
      # a scrape interval of one minute: a one-minute window then has one sample, and a rate needs two. The minimum count is more than the three attempts of one
      # request.
      - alert: PimNoQuorum
        expr: |
          label_replace(
            sum by (namespace) (
              (min by (namespace, region) (pim_region_available) unless max by (namespace, region) (pim_region_quarantined) > 0)
              or 0 * group by (namespace, region) (pim_region_available)
            ) * 2 <= count by (namespace) (group by (namespace, region) (pim_region_available)),
            "cause", "no-quorum", "", "")
          or label_replace(
            ((sum by (namespace) (rate(pim_commits_total{outcome!~"committed|conflict"}[1m])) > 0
                unless sum by (namespace) (rate(pim_commits_total{outcome="committed"}[1m])) > 0)
              or (sum by (namespace) (rate(pim_commits_total{outcome!~"committed|conflict"}[3m])) > 0
                unless sum by (namespace) (rate(pim_commits_total{outcome="committed"}[3m])) > 0))
            and sum by (namespace) (increase(pim_commits_total{outcome!~"committed|conflict"}[10m])) >= 5,
            "cause", "nothing-commits", "", "")
        for: 10s
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "no-quorum" }}Fewer regions than a quorum are available and voting; all writes fail until one returns.
            {{- else if eq $labels.cause "nothing-commits" }}Every commit in the last minutes failed.{{ end }}
          runbook: runbooks/PimNoQuorum.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimNoQuorum.md'

  - name: orleanspim-availability
    rules:
      # silo-down: The exceptions are for a process that is starting (a new target that has not answered yet), one that has just reported that it is stopping,
      # and one that has just been replaced (its job has the usual number of serving processes). Each only delays the alert.
      - alert: PimProcessDown
        expr: |
          label_replace(
            up{job=~".*orleanspim.*"} == 0
            unless (max_over_time(up{job=~".*orleanspim.*"}[10m]) == 0 unless up{job=~".*orleanspim.*"} offset 10m)
            unless on (namespace, job, instance) last_over_time(pim_ready[2m]) == 0
            unless (max_over_time(up{job=~".*orleanspim.*"}[2m]) == 1
              and on (namespace, job) pim:serving:count >= quantile_over_time(0.5, pim:serving:count[1h] offset 2m)),
            "cause", "silo-down", "", "")
          or (pim:cause{cause="process-silent"} and time() - pim:cause:since >= 30)
          or (pim:cause{cause="process-missing"} and time() - pim:cause:since >= 270)
        for: 30s
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "silo-down" }}{{ $labels.instance }} does not answer{{ if match "vault" $labels.job }}; backups have stopped{{ end }}.
            {{- else if eq $labels.cause "process-silent" }}The silos report a missing {{ $labels.role }}; pim status shows which, and since when.
            {{- else if eq $labels.cause "process-missing" }}{{ $labels.job }} has fewer processes than the usual {{ $value }}.{{ end }}
          runbook: runbooks/PimProcessDown.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimProcessDown.md'

      # The process answers Prometheus but does no work, as with a wrong integrity key. PimProcessDown covers one that does not answer.
      - alert: PimNotReady
        expr: min by (namespace, instance) (pim_ready) == 0
        for: 5m
        labels:
          severity: page
          cause: not-ready
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} is running, but has not finished starting or cannot use its regions.
          runbook: runbooks/PimNotReady.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimNotReady.md'

      # A process that comes back within seconds is never down for long enough. If phones notice, the error budget pages.
      - alert: PimProcessRestarting
        expr: max by (namespace, instance) (changes(pim_start_time_seconds[30m])) >= 3
        labels:
          severity: ticket
          cause: process-restarting
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} has restarted {{ $value }} times within 30 minutes.
          runbook: runbooks/PimProcessRestarting.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimProcessRestarting.md'

      # A staged rollout and a rolling upgrade take a day at most.
      - alert: PimVersionsMixed
        expr: count by (namespace) (count by (namespace, version) (pim:version:info)) > 1
        for: 2d
        labels:
          severity: ticket
          cause: versions-mixed
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Processes have run {{ $value }} different versions for two days; finish the upgrade or roll it back.
          runbook: runbooks/PimVersionsMixed.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVersionsMixed.md'

      - alert: PimBackgroundTaskFailing
        expr: sum by (namespace, instance, task) (increase(pim_background_failures_total{kind="unexpected"}[15m])) > 5
        for: 30m
        labels:
          severity: ticket
          cause: background-task-failing
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}The background task {{ $labels.task }} keeps failing on {{ $labels.instance }}.
          runbook: runbooks/PimBackgroundTaskFailing.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimBackgroundTaskFailing.md'

  - name: orleanspim-capacity
    rules:
      # overloaded: Background work is refused first, and runs again later.
      # memory-over-budget: A full budget is normal. Exceeding it means that evictions free nothing.
      - alert: PimOverloaded
        expr: |
          label_replace(sum by (namespace, instance) (rate(pim_overload_refusals_total{priority!="background"}[5m])) > 0.1, "cause", "overloaded", "", "")
          or label_replace(avg_over_time(pim_open_queue_length[5m]) > 20, "cause", "open-queue-long", "", "")
          or label_replace(pim_memory_charged_bytes > 1.1 * pim_memory_budget_bytes, "cause", "memory-over-budget", "", "")
          or (pim:cause{cause="evicting-early"} and time() - pim:cause:since >= 5 * 60)
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "overloaded" }}Silo {{ $labels.instance }} is overloaded and answers phones with 503.
            {{- else if eq $labels.cause "open-queue-long" }}Subscribers are waiting to be loaded on silo {{ $labels.instance }}.
            {{- else if eq $labels.cause "memory-over-budget" }}Silo {{ $labels.instance }} cannot get back within its memory budget.
            {{- else if eq $labels.cause "evicting-early" }}Silo {{ $labels.instance }} evicts subscribers within ten seconds of loading them.{{ end }}
          runbook: runbooks/PimOverloaded.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimOverloaded.md'

      # invitations-limited: A waiting message is counted again at least every 40 minutes, so the alert lasts until the limit resets.
      - alert: PimLimitRefusals
        expr: |
          (pim:cause{cause="limit-refusals"} and time() - pim:cause:since >= 10 * 60)
          or label_replace(sum by (namespace) (increase(pim_scheduling_messages_total{result="limited"}[1h])) > 0, "cause", "invitations-limited", "", "")
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "limit-refusals" }}Gateways refuse requests beyond the {{ $labels.exceeded }} of the limit {{ $labels.limit }}.
            {{- else if eq $labels.cause "invitations-limited" }}A subscriber has reached a daily limit of invitations, which may mean spam.{{ end }}
          runbook: runbooks/PimLimitRefusals.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimLimitRefusals.md'

      # At two cents a GB between regions, this rate costs about 1,000 dollars a month.
      - alert: PimBackgroundTrafficHigh
        expr: sum by (namespace, region) (rate(pim_replica_bytes_total{cause!="phone"}[30m])) > 20e6
        for: 3h
        labels:
          severity: ticket
          cause: background-traffic-high
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Background jobs have moved over 20 MB a second to or from region {{ $labels.region }} for three hours.
          runbook: runbooks/PimBackgroundTrafficHigh.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimBackgroundTrafficHigh.md'

  - name: orleanspim-outbound
    rules:
      # mail-failing: Mail is rare, so the window is long. One wrong address is normal, and so are a few retries (greylisting).
      # mail-rejected: Amazon SES reviews an account at 5 % bounces or 0.1 % complaints.
      - alert: PimDeliveryFailing
        expr: |
          label_replace(
            (sum by (namespace) (increase(pim_mail_messages_total{result="failed"}[6h])) >= 2)
              / sum by (namespace) (increase(pim_mail_messages_total{result!="retried"}[6h])) > 0.25
            or (sum by (namespace) (increase(pim_mail_messages_total{result="retried"}[30m])) >= 20
              unless sum by (namespace) (increase(pim_mail_messages_total{result="sent"}[30m])) > 0),
            "cause", "mail-failing", "", "")
          or label_replace(sum by (namespace) (increase(pim_mail_held_total{reason=~"budget|unknown"}[1h])) >= 5, "cause", "mail-limit", "", "")
          or label_replace(
            (sum by (namespace) (increase(pim_scheduling_replies_total{result="bounced"}[6h])) >= 20)
              / sum by (namespace) (increase(pim_scheduling_messages_total{result="mailed"}[6h])) > 0.05
            or (sum by (namespace) (increase(pim_scheduling_replies_total{result="complained"}[6h])) >= 3)
              / sum by (namespace) (increase(pim_scheduling_messages_total{result="mailed"}[6h])) > 0.001,
            "cause", "mail-rejected", "", "")
          or (pim:cause{cause="push-failing"} and time() - pim:cause:since >= 20 * 60)
          or (pim:cause{cause="invitations-stuck"} and time() - pim:cause:since >= 5 * 60)
          or (pim:cause{cause="reply-mailbox-failing"} and time() - pim:cause:since >= 5 * 60)
          or label_replace(max by (namespace) (pim_webhook_delay_seconds) > 300, "cause", "webhook-behind", "", "")
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}
            {{- if eq $labels.cause "mail-failing" }}Mail fails; subscribers miss links and warnings about mass deletions.
            {{- else if eq $labels.cause "mail-limit" }}Invitations or notices wait for the daily limit of the mail server.
            {{- else if eq $labels.cause "mail-rejected" }}Many invitations bounce or are marked as spam; the provider may suspend the account.
            {{- else if eq $labels.cause "push-failing" }}{{ $value | humanizePercentage }} of push messages fail; phones get changes only when they poll.
            {{- else if eq $labels.cause "invitations-stuck" }}Invitations and replies are not being delivered.
            {{- else if eq $labels.cause "webhook-behind" }}The webhook receiver fails or is too slow; apps are woken late.
            {{- else if eq $labels.cause "reply-mailbox-failing" }}The replies of guests wait in the reply mailbox.{{ end }}
          runbook: runbooks/PimDeliveryFailing.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimDeliveryFailing.md'
