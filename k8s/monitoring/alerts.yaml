# Prometheus rules. Each alert has a firing and a silent case in a *.test.yaml, and a runbook that its annotations name.
# Alerts with one cause share a runbook, and alertmanager.yaml lets only one of them notify.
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
        expr: |
          topk by (namespace, job, instance) (1, pim_build_info)
          or on (namespace, job, instance) label_replace(group by (namespace, job, instance) (pim_ready), "version", "before 0.5.0", "", "")
      # The number of scrape targets, up or down.
      - record: pim:processes:count
        expr: count by (namespace, job) (up{job=~".*orleanspim.*"})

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

      # The value is the cause, not a label, so that one outage stays one alert: 1 is no silo, 2 is no gateway, and 3 is that over 90 % of requests fail.
      # A cluster that has never served is still starting. The window of 3 minutes is for little traffic, and for a scrape interval of one minute.
      - alert: PimNoPhoneServed
        expr: |
          (group by (namespace) (last_over_time(pim:serving:count{job=~".*orleanspim(-silo.*)?"}[6h]))
            unless on (namespace) pim:serving:count{job=~".*orleanspim(-silo.*)?"})
          or (2 * group by (namespace) (last_over_time(pim:serving:count{job=~".*orleanspim-gateway.*"}[6h]))
            unless on (namespace) pim:serving:count{job=~".*orleanspim(-gateway.*)?"})
          or 3 * group by (namespace) (
            (pim:requests_failed:increase35s >= 5 unless 9 * pim:requests_served:increase35s >= pim:requests_failed:increase35s)
            or (pim:requests_failed:increase3m >= 5 unless 9 * pim:requests_served:increase3m >= pim:requests_failed:increase3m))
        for: 20s
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}No phone is served: {{ if eq $value 1.0 }}no silo is up and ready{{ else if eq $value 2.0 }}no
            gateway is up and ready{{ else }}over 90 % of requests fail{{ end }}.
          runbook: runbooks/PimNoPhoneServed.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimNoPhoneServed.md'

  # The SLOs of docs/slos.md, for each `kind` (read, write): 99.95 % of requests are served, and 99 % of the timed ones are fast.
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

      - alert: PimErrorBudgetFastBurn
        expr: |
          (pim:slo_errors:ratio_rate1h > 14.4 * 0.0005 and pim:slo_errors:ratio_rate5m > 14.4 * 0.0005
            and on (namespace, kind) pim:slo_requests:increase1h{outcome="failed"} >= 10)
          or (pim:slo_errors:ratio_rate6h > 6 * 0.0005 and pim:slo_errors:ratio_rate30m > 6 * 0.0005 and pim:slo_errors:ratio_rate5m > 6 * 0.0005
            and on (namespace, kind) pim:slo_requests:increase6h{outcome="failed"} >= 10)
        for: 2m
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value | humanizePercentage }} of {{ $labels.kind }}s have been failing.
          runbook: runbooks/PimErrorBudgetFastBurn.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimErrorBudgetFastBurn.md'

      - alert: PimErrorBudgetSlowBurn
        expr: |
          (pim:slo_errors:ratio_rate3d > 0.0005 and pim:slo_errors:ratio_rate6h > 0.0005
            and on (namespace, kind) pim:slo_requests:increase3d{outcome="failed"} >= 10)
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value | humanizePercentage }} of {{ $labels.kind }}s have been failing for hours; the error
            budget will not last.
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
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value | humanizePercentage }} of {{ $labels.kind }}s are slow.
          runbook: runbooks/PimLatencyBudgetFastBurn.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimLatencyBudgetFastBurn.md'

      - alert: PimLatencyBudgetSlowBurn
        expr: |
          (pim:slo_slow:ratio_rate3d > 0.01 and pim:slo_slow:ratio_rate6h > 0.01
            and on (namespace, kind) pim:slo_requests:increase3d{outcome="slow"} >= 30)
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value | humanizePercentage }} of {{ $labels.kind }}s have been slow for hours; the latency
            budget will not last.
          runbook: runbooks/PimLatencyBudgetFastBurn.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimLatencyBudgetFastBurn.md'

  - name: orleanspim-safety
    rules:
      - alert: PimIntegrityViolation
        expr: |
          sum by (namespace, reason) (increase(pim_integrity_violations_total[10m])) > 0
          or sum by (namespace, reason) (increase(pim_failed_checks_total[10m])) > 0
          or label_replace(max by (namespace) (pim_gc_check_failed) > 0, "reason", "gc", "", "")
          or label_replace(max by (namespace) (pim_vault_pruning_check_failed) > 0, "reason", "pruning", "", "")
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ if eq $labels.reason "gc" "pruning" }}A check has stopped a faulty {{ $labels.reason }} job.{{
            else }}Stored data or a response failed an integrity check ({{ $labels.reason }}), and was withheld.{{ end }}
          runbook: runbooks/PimIntegrityViolation.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimIntegrityViolation.md'

      - alert: PimBelowQuorum
        # A silo counts a ledger only after 15 s, because a write in flight looks the same until its outcome is known.
        expr: sum by (namespace) (pim_below_quorum) > 0
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value }} ledgers are in fewer regions than a quorum.
          runbook: runbooks/PimBelowQuorum.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimBelowQuorum.md'

      - alert: PimRecovering
        expr: max by (namespace) (pim_recovering) > 0
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A forced recovery or full restore is in progress; subscribers get 503 until their hold is lifted.
          runbook: runbooks/PimRecovering.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRecovering.md'

      - alert: PimSubscribersHeld
        expr: sum by (namespace) (pim_held_subscribers) > 0
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value }} subscribers are on hold; their phones get 503 so that no copy is wiped.
          runbook: runbooks/PimSubscribersHeld.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimSubscribersHeld.md'

      - alert: PimAmnesiaGuardTripped
        expr: sum by (namespace, reason) (increase(pim_amnesia_guard_trips_total[10m])) > 0
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A phone or a store has seen a newer state than the ledger has ({{ $labels.reason }}).
          runbook: runbooks/PimAmnesiaGuardTripped.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimAmnesiaGuardTripped.md'

      # One subscriber clearing an address book is normal. A bug in a version or an app causes many at once, far above the daily rate.
      - alert: PimMassDeletions
        expr: |
          sum by (namespace) (increase(pim_mass_deletions_total[15m])) > 10
          and sum by (namespace) (rate(pim_mass_deletions_total[15m])) > 5 * sum by (namespace) (rate(pim_mass_deletions_total[1d]))
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Devices deleted much of {{ $value | printf "%.0f" }} collections within 15 minutes.
          runbook: runbooks/PimMassDeletions.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimMassDeletions.md'

      - alert: PimRolloutStopped
        expr: max by (namespace) (pim_rollout_stopped) > 0
        labels:
          severity: page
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
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A rollout's record or silos do not match its plan; pim rollout status names the problem.
          runbook: runbooks/PimRolloutUnprotected.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRolloutUnprotected.md'

      - alert: PimLostEverywhere
        expr: max by (namespace) (pim_incomplete_ledgers) > 0
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value }} ledgers need blobs that are missing from all regions; find out what deletes them.
          runbook: runbooks/PimLostEverywhere.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimLostEverywhere.md'

      - alert: PimVaultForked
        expr: max by (namespace) (pim_vault_forks) > 0
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value }} ledgers have diverged from their history in the backup vault.
          runbook: runbooks/PimVaultForked.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultForked.md'

      # Fires only on an increase: unsealed files of an older version may have to stay.
      - alert: PimVaultUnsealed
        expr: |
          max by (namespace) (pim_vault_unsealed) > 0
          unless max by (namespace) (pim_vault_unsealed) <= max by (namespace) (pim_vault_unsealed offset 1d)
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value }} files in the backup vault have no valid MAC (seal).
          runbook: runbooks/PimVaultUnsealed.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultUnsealed.md'

      # Fires only on an increase: a pack may be permanently lost.
      - alert: PimVaultDamaged
        expr: |
          max by (namespace) (pim_vault_damaged) > 0
          unless max by (namespace) (pim_vault_damaged) <= max by (namespace) (pim_vault_damaged offset 1d)
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value }} packs in the backup vault are damaged or missing.
          runbook: runbooks/PimVaultDamaged.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultDamaged.md'

      - alert: PimVaultDiffers
        expr: max by (namespace) (pim_vault_differing) > 0
        for: 15m
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Restore tests of {{ $value }} subscribers do not match their data in the regions.
          runbook: runbooks/PimVaultDiffers.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultDiffers.md'

      - alert: PimVaultNotRehearsed
        expr: >-
          max by (namespace, instance) (pim_vault_rehearsal_age_seconds - 3 * pim_vault_interval_seconds) > 86400
          or max by (namespace, instance) (pim_vault_rehearsal_round_seconds) > 30 * 86400
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Restore tests of the backup vault on {{ $labels.instance }} are overdue.
          runbook: runbooks/PimVaultNotRehearsed.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultNotRehearsed.md'

      - alert: PimRestoreUnfinished
        expr: max by (namespace) (pim_restore_unfinished) > 0
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A full restore has not copied all photos and history yet.
          runbook: runbooks/PimRestoreUnfinished.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRestoreUnfinished.md'

      - alert: PimVaultNotVerified
        expr: |
          max by (namespace, instance) (
            pim_vault_verification_age_seconds - 1.1 * pim_vault_verification_interval_seconds - 2 * pim_vault_interval_seconds
          ) > 0
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}The verification of backup files on {{ $labels.instance }} is overdue.
          runbook: runbooks/PimVaultNotVerified.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultNotVerified.md'

      - alert: PimVaultRestoreTooSlow
        expr: max by (namespace, instance) (pim_vault_restore_estimate_seconds > pim_vault_restore_objective_seconds)
        for: 6h
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A full restore from the backup vault on {{ $labels.instance }} would take
            {{ $value | humanizeDuration }}, longer than its objective.
          runbook: runbooks/PimVaultRestoreTooSlow.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultRestoreTooSlow.md'

      - alert: PimManyAccountsTouched
        expr: sum by (namespace) (increase(pim_orders_accounts_total[15m])) > 100
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Admin actions affected more than 100 accounts within 15 minutes.
          runbook: runbooks/PimManyAccountsTouched.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimManyAccountsTouched.md'

      - alert: PimOrdersCut
        expr: sum by (namespace) (increase(pim_orders_cuts_total[15m])) > 0
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}The audit log was truncated or altered.
          runbook: runbooks/PimOrdersCut.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimOrdersCut.md'

      - alert: PimOperatorBeyondLimit
        expr: sum by (namespace) (increase(pim_orders_beyond_limit_total[15m])) > 0
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}An operator tried to exceed the hourly limit on account changes.
          runbook: runbooks/PimOperatorBeyondLimit.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimOperatorBeyondLimit.md'

      - alert: PimOrderUnapproved
        expr: max by (namespace) (pim_orders_unapproved) > 0
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value }} admin actions are waiting for two-person approval.
          runbook: runbooks/PimOrderUnapproved.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimOrderUnapproved.md'

      - alert: PimVaultGone
        expr: max by (namespace, instance) (pim_vault_gone) > 0
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}The backup vault of {{ $labels.instance }} is missing; its disk may not be mounted.
          runbook: runbooks/PimVaultGone.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultGone.md'

      - alert: PimSpareTokenUsed
        expr: max by (namespace) (pim_operators_spares_open) > 0
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A break-glass (spare) token was used.
          runbook: runbooks/PimSpareTokenUsed.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimSpareTokenUsed.md'

      - alert: PimVaultBehind
        expr: max by (namespace, instance) (pim_vault_behind_seconds - 3 * pim_vault_interval_seconds) > 0
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}The backup on {{ $labels.instance }} has missed three runs.
          runbook: runbooks/PimVaultBehind.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultBehind.md'

      # The same alert pages three hours later. A restart resets the first gauge, so the second condition follows the failures across restarts.
      - alert: PimVaultBehind
        expr: |
          max by (namespace) (pim_vault_behind_seconds - 3 * pim_vault_interval_seconds) > 3 * 3600
          or (max by (namespace) (pim_vault_failing) > 0
            and sum_over_time(max by (namespace) (pim_vault_failing)[4h:5m]) >= 36 and avg_over_time(max by (namespace) (pim_vault_failing)[4h:5m]) > 0.9
            and max by (namespace) (pim_vault_interval_seconds) <= 3600)
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}No backup has completed for hours; newer changes are only in the regions.
          runbook: runbooks/PimVaultBehind.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultBehind.md'

      - alert: PimVaultFailing
        expr: max by (namespace, instance) (pim_vault_failing) > 0 unless max by (namespace, instance) (pim_vault_gone) > 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}The last backup run on {{ $labels.instance }} failed.
          runbook: runbooks/PimVaultBehind.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultBehind.md'

      # Only the process that runs the backup exports the vault metrics. Without them, none of the vault alerts above can fire.
      # One vault serves all clusters of a deployment, so a namespace is expected to have one only if it has had one.
      - alert: PimVaultSilent
        expr: |
          (group by (namespace) (last_over_time(pim_vault_behind_seconds[1d]) or up{job=~".*orleanspim-vault.*"})
            unless on (namespace) pim_vault_behind_seconds)
          or on () absent(pim_vault_behind_seconds)
        for: 15m
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}No backup metrics are reported; the vault process is down or was never deployed.
          runbook: runbooks/PimVaultSilent.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVaultSilent.md'

      # A timestamp of 0 means that gc never succeeded. That is allowed for the first two days of the metric.
      - alert: PimMaintenanceOverdue
        expr: |
          label_replace(
            time() - max by (namespace) (pim_gc_last_success_timestamp_seconds) > 2 * 86400
            and on (namespace) (pim_gc_last_success_timestamp_seconds > 0 or last_over_time(pim_gc_last_success_timestamp_seconds[1d] offset 2d)),
            "task", "gc", "", "")
          or label_replace(min by (namespace) (pim_vault_pruning_age_seconds) > 35 * 86400, "task", "pruning", "", "")
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}No {{ if eq $labels.task "gc" }}garbage collection has succeeded for two days{{ else }}pruning has
            succeeded for five weeks{{ end }}.
          runbook: runbooks/PimMaintenanceOverdue.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimMaintenanceOverdue.md'

      - alert: PimErasureOverdue
        expr: |
          label_replace(max by (namespace) (pim_gc_erasure_overdue) > 0, "task", "gc", "", "")
          or label_replace(max by (namespace) (pim_vault_erasures_overdue) > 0, "task", "pruning", "", "")
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A deleted account is still in the {{ if eq $labels.task "gc" }}regions after 35{{ else }}backup
            vault after 110{{ end }} days.
          runbook: runbooks/PimMaintenanceOverdue.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimMaintenanceOverdue.md'

      - alert: PimUnderReplicated
        expr: sum by (namespace) (pim_under_replicated) > 0
        for: 60s
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value }} ledgers have not been in every region for over a minute.
          runbook: runbooks/PimUnderReplicated.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimUnderReplicated.md'

      - alert: PimRepairStuck
        expr: max by (namespace) (pim_repair_oldest_age_seconds) > 900
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Some data has lacked a replica for {{ $value | humanizeDuration }}.
          runbook: runbooks/PimUnderReplicated.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimUnderReplicated.md'

      - alert: PimScrubOverdue
        expr: time() - min by (namespace, region) (pim_scrub_last_complete_timestamp_seconds) > 2 * 86400
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Region {{ $labels.region }} has not been scrubbed for over two days.
          runbook: runbooks/PimScrubOverdue.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimScrubOverdue.md'

      - alert: PimVerificationOverdue
        expr: max by (namespace) (pim_scrub_oldest_unverified_age_seconds) > 1.25 * max by (namespace) (pim_scrub_verification_interval_seconds)
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Some stored data has not been verified for {{ $value | humanizeDuration }}.
          runbook: runbooks/PimVerificationOverdue.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVerificationOverdue.md'

  - name: orleanspim-regions
    rules:
      - alert: PimRegionQuarantined
        expr: max by (namespace, region) (pim_region_quarantined) > 0
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Region {{ $labels.region }} is quarantined and has no vote until it is rebuilt.
          runbook: runbooks/PimRegionQuarantined.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRegionQuarantined.md'

      - alert: PimRegionUnavailable
        expr: min by (namespace, region) (pim_region_available) == 0
        for: 60s
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Region {{ $labels.region }} does not answer; the service continues without it.
          runbook: runbooks/PimRegionUnavailable.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRegionUnavailable.md'

      # No other alert can fire for a region without metrics. If all metrics are missing, PimNotScraped fires.
      - alert: PimRegionUnreported
        expr: |
          group by (namespace, region) (last_over_time(pim_region_available[6h]))
          unless on (namespace, region) pim_region_available
          and on (namespace) group by (namespace) (pim_region_available)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}No process reports metrics for region {{ $labels.region }} any more.
          runbook: runbooks/PimRegionUnreported.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRegionUnreported.md'

      # A silo's diagnosis is current at any scrape interval. For older versions, which export none, the rejected operations are used.
      - alert: PimRegionFull
        expr: |
          max by (namespace, region) (pim_region_diagnosis{kind="full"}) > 0
          or (sum by (namespace, region) (increase(pim_replica_ops_total{outcome="full"}[3m])) > 0
            unless on (namespace, region) pim_region_diagnosis)
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Region {{ $labels.region }} is out of space and rejects writes.
          runbook: runbooks/PimRegionFull.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRegionFull.md'

      - alert: PimRegionDenied
        expr: |
          max by (namespace, region) (pim_region_diagnosis{kind="denied"}) > 0
          or (sum by (namespace, region) (increase(pim_replica_ops_total{outcome="denied"}[3m])) > 0
            unless on (namespace, region) pim_region_diagnosis)
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Region {{ $labels.region }} rejects the nodes' credential.
          runbook: runbooks/PimRegionDenied.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRegionDenied.md'

      # Ignore a region that is only briefly slow or behind.
      - alert: PimRegionSick
        expr: |
          max by (namespace, region, kind) (pim_region_diagnosis{kind=~"malformed|read-only|undecided|archived"}) > 0
          or max by (namespace, region, kind) (min_over_time(pim_region_diagnosis{kind=~"slow|behind"}[90s])) > 0
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Region {{ $labels.region }} is {{ $labels.kind }}; pim status shows the cause and the next step.
          runbook: runbooks/PimRegionSick.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRegionSick.md'

      - alert: PimRegionFillingUp
        expr: max by (namespace, region) (pim_region_diagnosis{kind="filling-up"}) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}The disk of region {{ $labels.region }} is nearly full.
          runbook: runbooks/PimRoomShort.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRoomShort.md'

      - alert: PimRoomShort
        expr: max by (namespace, place) (pim_room_short) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Storage is running low for {{ $labels.place }}; pim status shows the free space and the forecast.
          runbook: runbooks/PimRoomShort.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRoomShort.md'

      # A storage location without metrics has no forecast. If no silo reports metrics, PimNotScraped fires.
      - alert: PimRoomUnreported
        expr: |
          ((group by (namespace, place) (last_over_time(pim_room_used_bytes[1d])) unless on (namespace, place) pim_room_used_bytes)
            and on (namespace) (pim_commits_total or pim_vault_behind_seconds))
          or (group by (namespace) (pim_commits_total) unless on (namespace) last_over_time(pim_room_used_bytes[1d]))
        for: 3h
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Storage use of {{ or $labels.place "all locations" }} has not been reported for three hours.
          runbook: runbooks/PimRoomUnreported.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimRoomUnreported.md'

      - alert: PimCredentialEnds
        expr: |
          max by (namespace, region) (pim_region_diagnosis{kind="expiring"}) > 0
          or max by (namespace, certificate) (pim_certificate_expiring) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ with $labels.region }}The credential for region {{ . }} expires within three weeks; pim status
            shows when, and which to renew first.{{ else }}The certificate for {{ $labels.certificate }} expires soon, or its replacement is unusable; see the
            status page.{{ end }}
          runbook: runbooks/PimCredentialEnds.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimCredentialEnds.md'

      - alert: PimNoQuorum
        # A region that answers but has no vote, such as a wiped one, does not count towards the quorum.
        expr: |
          sum by (namespace) (
            (min by (namespace, region) (pim_region_available) unless max by (namespace, region) (pim_region_quarantined) > 0)
            or 0 * group by (namespace, region) (pim_region_available)
          ) * 2 <= count by (namespace) (group by (namespace, region) (pim_region_available))
        for: 10s
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Fewer regions than a quorum are available and voting; all writes fail until one returns.
          runbook: runbooks/PimNoQuorum.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimNoQuorum.md'

      # The exceptions are for a process that is starting (a new target that has not answered yet), one that has just reported that it is stopping,
      # and one that has just been replaced (its job has the usual number of serving processes). Each only delays the alert.
      - alert: PimSiloDown
        expr: |
          up{job=~".*orleanspim.*"} == 0
          unless (max_over_time(up{job=~".*orleanspim.*"}[10m]) == 0 unless up{job=~".*orleanspim.*"} offset 10m)
          unless on (namespace, job, instance) last_over_time(pim_ready[2m]) == 0
          unless (max_over_time(up{job=~".*orleanspim.*"}[2m]) == 1
            and on (namespace, job) pim:serving:count >= quantile_over_time(0.5, pim:serving:count[1h] offset 2m))
        for: 30s
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} does not answer{{ if match "vault" $labels.job }}; backups have
            stopped{{ end }}.
          runbook: runbooks/PimSiloDown.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimSiloDown.md'

      # The process answers Prometheus but does no work, as with a wrong integrity key. PimSiloDown covers one that does not answer.
      - alert: PimNotReady
        expr: min by (namespace, instance) (pim_ready) == 0
        for: 5m
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} is running, but has not finished starting or cannot use its regions.
          runbook: runbooks/PimNotReady.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimNotReady.md'

      # Uses the silos' view, so it also covers a process that Prometheus can reach and they cannot.
      - alert: PimProcessSilent
        expr: |
          label_replace(max by (namespace) (pim_silos_missing), "role", "silo", "", "") > 0
          or label_replace(max by (namespace) (pim_gateways_missing), "role", "gateway", "", "") > 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}The silos report a missing {{ $labels.role }}; pim status shows which, and since when.
          runbook: runbooks/PimSiloDown.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimSiloDown.md'

      # A pod that cannot be scheduled is not a target, so it never shows as down. The usual count is the median of the last day.
      - alert: PimProcessMissing
        expr: quantile_over_time(0.5, pim:processes:count[1d]) > (pim:processes:count or quantile_over_time(0.5, pim:processes:count[1d]) * 0)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $labels.job }} has fewer processes than the usual {{ $value }}.
          runbook: runbooks/PimSiloDown.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimSiloDown.md'

      # A process that comes back within seconds is never down for long enough. If phones notice, the error budget pages.
      - alert: PimProcessRestarting
        expr: max by (namespace, instance) (changes(pim_start_time_seconds[30m])) >= 3
        labels:
          severity: ticket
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
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Processes have run {{ $value }} different versions for two days; finish the upgrade or roll it back.
          runbook: runbooks/PimVersionsMixed.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimVersionsMixed.md'

      # Applies only where gateways run as separate processes with their own scrape job.
      - alert: PimNoGateway
        expr: |
          (count by (namespace) (up{job=~".*orleanspim-silo.*"}) unless on (namespace) up{job=~".*orleanspim-gateway.*"} == 1)
          or (max by (namespace) (pim_gateways_missing) > 0 and max by (namespace) (pim_gateways_serving) == 0)
        for: 1m
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}No gateway answers, so no phone is served.
          runbook: runbooks/PimNoGateway.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimNoGateway.md'

  - name: orleanspim-availability
    rules:
      # Alerts on the symptom, for causes that PimNoQuorum misses: regions that answer but reject writes (full or denied).
      # The second pair is for a scrape interval of one minute: a one-minute window then has one sample, and a rate needs two.
      # The minimum count is more than the three attempts of one request.
      - alert: PimNothingCommits
        expr: |
          ((sum by (namespace) (rate(pim_commits_total{outcome!~"committed|conflict"}[1m])) > 0
              unless sum by (namespace) (rate(pim_commits_total{outcome="committed"}[1m])) > 0)
            or (sum by (namespace) (rate(pim_commits_total{outcome!~"committed|conflict"}[3m])) > 0
              unless sum by (namespace) (rate(pim_commits_total{outcome="committed"}[3m])) > 0))
          and sum by (namespace) (increase(pim_commits_total{outcome!~"committed|conflict"}[10m])) >= 5
        for: 15s
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Every commit in the last minutes failed.
          runbook: runbooks/PimNothingCommits.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimNothingCommits.md'

      # Commits inside silos, which include those of applications that use the client library.
      # If the gateways' writes succeed, retries have absorbed the fault.
      - alert: PimCommitBudgetFastBurn
        expr: |
          ((pim:commit_failures:ratio_rate1h > 14.4 * 0.0005 and pim:commit_failures:ratio_rate5m > 14.4 * 0.0005
              and sum by (namespace) (increase(pim_commits_total{outcome!~"committed|conflict"}[1h])) >= 10)
            or (pim:commit_failures:ratio_rate6h > 6 * 0.0005 and pim:commit_failures:ratio_rate30m > 6 * 0.0005
              and pim:commit_failures:ratio_rate5m > 6 * 0.0005
              and sum by (namespace) (increase(pim_commits_total{outcome!~"committed|conflict"}[6h])) >= 10))
          unless on (namespace) pim:slo_errors:ratio_rate5m{kind="write"} <= 14.4 * 0.0005
        for: 2m
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value | humanizePercentage }} of commits have been failing.
          runbook: runbooks/PimCommitBudgetFastBurn.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimCommitBudgetFastBurn.md'

      - alert: PimCommitBudgetSlowBurn
        expr: |
          pim:commit_failures:ratio_rate3d > 0.0005 and pim:commit_failures:ratio_rate6h > 0.0005
          and sum by (namespace) (increase(pim_commits_total{outcome!~"committed|conflict"}[3d])) >= 10
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value | humanizePercentage }} of commits have been failing for hours.
          runbook: runbooks/PimCommitBudgetFastBurn.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimCommitBudgetFastBurn.md'

      - alert: PimNotScraped
        # Uses a silo metric, because gateways also export region metrics and may outlive all silos.
        expr: |
          (group by (namespace) (up{job=~".*orleanspim(-silo.*|-gateway.*)?"} or last_over_time(pim_commits_total{outcome="committed"}[6h]))
            unless on (namespace) pim_commits_total)
          or on () absent(pim_commits_total)
        for: 2m
        labels:
          severity: page
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}No silo reports metrics.
          runbook: runbooks/PimNotScraped.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimNotScraped.md'

      - alert: PimBackgroundTaskFailing
        expr: sum by (namespace, instance, task) (increase(pim_background_failures_total{kind="unexpected"}[15m])) > 5
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}The background task {{ $labels.task }} keeps failing on {{ $labels.instance }}.
          runbook: runbooks/PimBackgroundTaskFailing.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimBackgroundTaskFailing.md'

  - name: orleanspim-capacity
    rules:
      # Background work is refused first, and runs again later.
      - alert: PimOverloaded
        expr: sum by (namespace, instance) (rate(pim_overload_refusals_total{priority!="background"}[5m])) > 0.1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Silo {{ $labels.instance }} is overloaded and answers phones with 503.
          runbook: runbooks/PimOverloaded.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimOverloaded.md'

      # A suspension refuses on purpose.
      - alert: PimLimitRefusals
        expr: sum by (namespace, limit, exceeded) (rate(pim_limit_refusals_total{limit!="suspension"}[5m])) > 0.1
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Gateways refuse requests beyond the {{ $labels.exceeded }} of the limit {{ $labels.limit }}.
          runbook: runbooks/PimLimitRefusals.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimLimitRefusals.md'

      - alert: PimOpenQueueLong
        expr: avg_over_time(pim_open_queue_length[5m]) > 20
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Subscribers are waiting to be loaded on silo {{ $labels.instance }}.
          runbook: runbooks/PimOpenQueueLong.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimOpenQueueLong.md'

      # A full budget is normal. Exceeding it means that evictions free nothing.
      - alert: PimMemoryOverBudget
        expr: pim_memory_charged_bytes > 1.1 * pim_memory_budget_bytes
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Silo {{ $labels.instance }} cannot get back within its memory budget.
          runbook: runbooks/PimMemoryOverBudget.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimMemoryOverBudget.md'

      # Subscribers in memory divided by evictions per second gives the average time in memory.
      - alert: PimEvictingEarly
        expr: |
          sum by (namespace, instance) (orleans_catalog_activations{grain_type="subscriber"})
          / sum by (namespace, instance) (rate(pim_evictions_total[5m])) < 10
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Silo {{ $labels.instance }} evicts subscribers within ten seconds of loading them.
          runbook: runbooks/PimEvictingEarly.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimEvictingEarly.md'

      # At two cents a GB between regions, this rate costs about 1,000 dollars a month.
      - alert: PimBackgroundTrafficHigh
        expr: sum by (namespace, region) (rate(pim_replica_bytes_total{cause!="phone"}[30m])) > 20e6
        for: 3h
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Background jobs have moved over 20 MB a second to or from region {{ $labels.region }} for three
            hours.
          runbook: runbooks/PimBackgroundTrafficHigh.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimBackgroundTrafficHigh.md'

  - name: orleanspim-outbound
    rules:
      # Some messages always fail, because phones are offline. A registration that is gone is not a failure.
      - alert: PimPushFailing
        expr: |
          (sum by (namespace) (increase(pim_push_messages_total{outcome!~"sent|gone"}[30m])) >= 20)
          / sum by (namespace) (increase(pim_push_messages_total{outcome!="gone"}[30m])) > 0.5
        for: 30m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}{{ $value | humanizePercentage }} of push messages fail; phones get changes only when they poll.
          runbook: runbooks/PimPushFailing.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimPushFailing.md'

      # Mail is rare, so the window is long. One wrong address is normal, and so are a few retries (greylisting).
      - alert: PimMailFailing
        expr: |
          (sum by (namespace) (increase(pim_mail_messages_total{result="failed"}[6h])) >= 2)
            / sum by (namespace) (increase(pim_mail_messages_total{result!="retried"}[6h])) > 0.25
          or (sum by (namespace) (increase(pim_mail_messages_total{result="retried"}[30m])) >= 20
            unless sum by (namespace) (increase(pim_mail_messages_total{result="sent"}[30m])) > 0)
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Mail fails; subscribers miss links and warnings about mass deletions.
          runbook: runbooks/PimMailFailing.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimMailFailing.md'

      # A waiting message is counted again at least every 40 minutes, so the alert lasts until the limit resets.
      - alert: PimInvitationsLimited
        expr: |
          sum by (namespace) (increase(pim_scheduling_messages_total{result="limited"}[1h])) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}A subscriber has reached a daily limit of invitations, which may mean spam.
          runbook: runbooks/PimInvitationsLimited.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimInvitationsLimited.md'

      # A few deferred messages are normal while other mail leaves. After two days, a message is close to being given up.
      # Without the gauges, no silo sweeps the outboxes.
      - alert: PimInvitationsStuck
        expr: |
          (max by (namespace) (pim_scheduling_outbox_age_seconds) > 3600
            and sum by (namespace) (increase(pim_scheduling_messages_total{result="deferred"}[1h])) > 0
            unless sum by (namespace) (increase(pim_scheduling_messages_total{result="mailed"}[1h])) > 0)
          or max by (namespace) (pim_scheduling_outbox_age_seconds) > 2 * 86400
          or (sum by (namespace) (increase(pim_scheduling_messages_total{result="deferred"}[1h])) > 0
            unless max by (namespace) (pim_scheduling_outboxes))
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}Invitations and replies are not being delivered.
          runbook: runbooks/PimInvitationsStuck.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimInvitationsStuck.md'

      # The mailbox is read every 30 s, in batches of 500.
      - alert: PimReplyMailboxFailing
        expr: |
          max by (namespace) (pim_scheduling_mailbox_age_seconds) > 900
          or max by (namespace) (pim_scheduling_mailbox_mails) > 1000
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: >-
            {{ with $labels.namespace }}{{ . }}: {{ end }}The replies of guests wait in the reply mailbox.
          runbook: runbooks/PimReplyMailboxFailing.md
          runbook_url: '{{ or $externalLabels.runbook_base "http://127.0.0.1:8081/runbooks" }}/PimReplyMailboxFailing.md'
