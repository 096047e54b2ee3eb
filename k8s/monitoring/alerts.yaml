# Prometheus rules. Each alert has a firing and a silent case in a *.test.yaml, and a runbook that its annotation names.
#
# severity: page    needs action now: a guarantee is violated or about to be.
# severity: ticket  can wait for working hours: the service continues with less redundancy.
groups:
  - name: orleanspim-recording
    rules:
      # Conflicts (the caller lost a race) do not count as failures.
      - record: pim:commit_failures:ratio_rate5m
        expr: |
          (sum(rate(pim_commits_total{outcome!~"committed|conflict"}[5m])) or vector(0))
          / (sum(rate(pim_commits_total{outcome!="conflict"}[5m])) > 0)
      - record: pim:commit_failures:ratio_rate1h
        expr: |
          (sum(rate(pim_commits_total{outcome!~"committed|conflict"}[1h])) or vector(0))
          / (sum(rate(pim_commits_total{outcome!="conflict"}[1h])) > 0)
      - record: pim:commit_failures:ratio_rate30m
        expr: |
          (sum(rate(pim_commits_total{outcome!~"committed|conflict"}[30m])) or vector(0))
          / (sum(rate(pim_commits_total{outcome!="conflict"}[30m])) > 0)
      - record: pim:commit_failures:ratio_rate6h
        expr: |
          (sum(rate(pim_commits_total{outcome!~"committed|conflict"}[6h])) or vector(0))
          / (sum(rate(pim_commits_total{outcome!="conflict"}[6h])) > 0)
      # The number of scrape targets, up or down.
      - record: pim:processes:count
        expr: count by (job) (up{job=~".*orleanspim.*"})

  - name: orleanspim-safety
    rules:
      - alert: PimIntegrityViolation
        expr: sum by (reason) (increase(pim_integrity_violations_total[10m])) > 0
        labels:
          severity: page
        annotations:
          summary: Stored data failed an integrity check ({{ $labels.reason }}); none of it was served.
          runbook: runbooks/PimIntegrityViolation.md

      - alert: PimBelowQuorum
        # A silo counts a ledger only after 15 s, because a write in flight looks the same until its outcome is known.
        expr: sum(pim_below_quorum) > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} ledgers are in fewer regions than a quorum."
          runbook: runbooks/PimBelowQuorum.md

      - alert: PimRecovering
        expr: max(pim_recovering) > 0
        labels:
          severity: page
        annotations:
          summary: A forced recovery or full restore is in progress; subscribers get 503 until their hold is lifted.
          runbook: runbooks/PimRecovering.md

      - alert: PimSubscribersHeld
        expr: sum(pim_held_subscribers) > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} subscribers are on hold; their phones get 503 so that no copy is wiped."
          runbook: runbooks/PimSubscribersHeld.md

      - alert: PimAmnesiaGuardTripped
        expr: sum by (reason) (increase(pim_amnesia_guard_trips_total[10m])) > 0
        labels:
          severity: page
        annotations:
          summary: A phone or a store has seen a newer state than the ledger has ({{ $labels.reason }}).
          runbook: runbooks/PimAmnesiaGuardTripped.md

      # One subscriber clearing an address book is normal. A bug in a version or an app causes many at once, far above the daily rate.
      - alert: PimMassDeletions
        expr: |
          sum(increase(pim_mass_deletions_total[15m])) > 10
          and sum(rate(pim_mass_deletions_total[15m])) > 5 * sum(rate(pim_mass_deletions_total[1d]))
        labels:
          severity: page
        annotations:
          summary: Devices deleted much of {{ $value | printf "%.0f" }} collections within 15 minutes.
          runbook: runbooks/PimMassDeletions.md

      - alert: PimLostEverywhere
        expr: max(pim_incomplete_ledgers) > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} ledgers need blobs that are missing from all regions; find out what deletes them."
          runbook: runbooks/PimLostEverywhere.md

      - alert: PimVaultForked
        expr: max(pim_vault_forks) > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} ledgers have diverged from their history in the backup vault."
          runbook: runbooks/PimVaultForked.md

      # Fires only on an increase: unsealed files of an older version may have to stay.
      - alert: PimVaultUnsealed
        expr: max(pim_vault_unsealed) > (max(pim_vault_unsealed offset 1d) or vector(0))
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} files in the backup vault have no valid MAC (seal)."
          runbook: runbooks/PimVaultUnsealed.md

      # Fires only on an increase: a pack may be permanently lost.
      - alert: PimVaultDamaged
        expr: max(pim_vault_damaged) > (max(pim_vault_damaged offset 1d) or vector(0))
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} packs in the backup vault are damaged or missing."
          runbook: runbooks/PimVaultDamaged.md

      - alert: PimVaultDiffers
        expr: max(pim_vault_differing) > 0
        for: 15m
        labels:
          severity: page
        annotations:
          summary: Restore tests of {{ $value }} subscribers do not match their data in the regions.
          runbook: runbooks/PimVaultDiffers.md

      - alert: PimVaultNotRehearsed
        expr: >-
          max by (instance) (pim_vault_rehearsal_age_seconds - 3 * pim_vault_interval_seconds) > 86400
          or max by (instance) (pim_vault_rehearsal_round_seconds) > 30 * 86400
        labels:
          severity: ticket
        annotations:
          summary: Restore tests of the backup vault on {{ $labels.instance }} are overdue.
          runbook: runbooks/PimVaultNotRehearsed.md

      - alert: PimVaultNotVerified
        expr: max by (instance) (pim_vault_verification_age_seconds - 1.1 * pim_vault_verification_interval_seconds - 2 * pim_vault_interval_seconds) > 0
        for: 1h
        labels:
          severity: ticket
        annotations:
          summary: The verification of backup files on {{ $labels.instance }} is overdue.
          runbook: runbooks/PimVaultNotVerified.md

      - alert: PimManyAccountsTouched
        expr: sum(increase(pim_orders_accounts_total[15m])) > 100
        labels:
          severity: page
        annotations:
          summary: Admin actions affected more than 100 accounts within 15 minutes.
          runbook: runbooks/PimManyAccountsTouched.md

      - alert: PimOrdersCut
        expr: sum(increase(pim_orders_cuts_total[15m])) > 0
        labels:
          severity: page
        annotations:
          summary: The audit log was truncated or altered.
          runbook: runbooks/PimOrdersCut.md

      - alert: PimOperatorBeyondLimit
        expr: sum(increase(pim_orders_beyond_limit_total[15m])) > 0
        labels:
          severity: ticket
        annotations:
          summary: An operator tried to exceed the hourly limit on account changes.
          runbook: runbooks/PimOperatorBeyondLimit.md

      - alert: PimOrderUnapproved
        expr: max(pim_orders_unapproved) > 0
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} admin actions are waiting for two-person approval."
          runbook: runbooks/PimOrderUnapproved.md

      - alert: PimVaultGone
        expr: max by (instance) (pim_vault_gone) > 0
        labels:
          severity: ticket
        annotations:
          summary: The backup vault of {{ $labels.instance }} is missing; its disk may not be mounted.
          runbook: runbooks/PimVaultGone.md

      - alert: PimSpareTokenUsed
        expr: max(pim_operators_spares_open) > 0
        labels:
          severity: page
        annotations:
          summary: A break-glass (spare) token was used.
          runbook: runbooks/PimSpareTokenUsed.md

      - alert: PimVaultBehind
        expr: max by (instance) (pim_vault_behind_seconds - 3 * pim_vault_interval_seconds) > 0
        labels:
          severity: ticket
        annotations:
          summary: The backup on {{ $labels.instance }} has missed three runs.
          runbook: runbooks/PimVaultBehind.md

      - alert: PimVaultFailing
        expr: max by (instance) (pim_vault_failing) > 0 unless max by (instance) (pim_vault_gone) > 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: The last backup run on {{ $labels.instance }} failed.
          runbook: runbooks/PimVaultFailing.md

      # Only the process that runs the backup exports the vault metrics. Without them, none of the vault alerts above can fire.
      - alert: PimVaultSilent
        expr: absent(pim_vault_behind_seconds)
        for: 15m
        labels:
          severity: page
        annotations:
          summary: No backup metrics are reported; the vault process is down or was never deployed.
          runbook: runbooks/PimVaultSilent.md

      - alert: PimUnderReplicated
        expr: sum(pim_under_replicated) > 0
        for: 60s
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value }} ledgers have not been in every region for over a minute."
          runbook: runbooks/PimUnderReplicated.md

      - alert: PimRepairStuck
        expr: max(pim_repair_oldest_age_seconds) > 900
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: Some data has lacked a replica for {{ $value | humanizeDuration }}.
          runbook: runbooks/PimRepairStuck.md

      - alert: PimScrubOverdue
        expr: time() - min by (region) (pim_scrub_last_complete_timestamp_seconds) > 2 * 86400
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: Region {{ $labels.region }} has not been scrubbed for over two days.
          runbook: runbooks/PimScrubOverdue.md

      - alert: PimVerificationOverdue
        expr: max(pim_scrub_oldest_unverified_age_seconds) > 1.25 * max(pim_scrub_verification_interval_seconds)
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: Some stored data has not been verified for {{ $value | humanizeDuration }}.
          runbook: runbooks/PimVerificationOverdue.md

  - name: orleanspim-regions
    rules:
      - alert: PimRegionQuarantined
        expr: max by (region) (pim_region_quarantined) > 0
        labels:
          severity: page
        annotations:
          summary: Region {{ $labels.region }} is quarantined and has no vote until it is rebuilt.
          runbook: runbooks/PimRegionQuarantined.md

      - alert: PimRegionUnavailable
        expr: min by (region) (pim_region_available) == 0
        for: 60s
        labels:
          severity: ticket
        annotations:
          summary: Region {{ $labels.region }} does not answer; the service continues without it.
          runbook: runbooks/PimRegionUnavailable.md

      # No other alert can fire for a region without metrics. If all metrics are missing, PimNotScraped fires.
      - alert: PimRegionUnreported
        expr: |
          group by (region) (last_over_time(pim_region_available[6h]))
          unless on (region) pim_region_available
          and on () group(pim_region_available)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: No process reports metrics for region {{ $labels.region }} any more.
          runbook: runbooks/PimRegionUnreported.md

      # A silo's diagnosis is current at any scrape interval. For older versions, which export none, the rejected operations are used.
      - alert: PimRegionFull
        expr: |
          max by (region) (pim_region_diagnosis{kind="full"}) > 0
          or (sum by (region) (increase(pim_replica_ops_total{outcome="full"}[3m])) > 0 unless on (region) pim_region_diagnosis)
        labels:
          severity: ticket
        annotations:
          summary: Region {{ $labels.region }} is out of space and rejects writes.
          runbook: runbooks/PimRegionFull.md

      - alert: PimRegionDenied
        expr: |
          max by (region) (pim_region_diagnosis{kind="denied"}) > 0
          or (sum by (region) (increase(pim_replica_ops_total{outcome="denied"}[3m])) > 0 unless on (region) pim_region_diagnosis)
        labels:
          severity: ticket
        annotations:
          summary: Region {{ $labels.region }} rejects the nodes' credential.
          runbook: runbooks/PimRegionDenied.md

      # Ignore a region that is only briefly slow or behind.
      - alert: PimRegionSick
        expr: |
          max by (region, kind) (pim_region_diagnosis{kind=~"malformed|read-only|undecided|archived"}) > 0
          or max by (region, kind) (min_over_time(pim_region_diagnosis{kind=~"slow|behind"}[90s])) > 0
        labels:
          severity: ticket
        annotations:
          summary: Region {{ $labels.region }} is {{ $labels.kind }}; pim status shows the cause and the next step.
          runbook: runbooks/PimRegionSick.md

      - alert: PimRegionFillingUp
        expr: max by (region) (pim_region_diagnosis{kind="filling-up"}) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: The disk of region {{ $labels.region }} is nearly full.
          runbook: runbooks/PimRegionFillingUp.md

      - alert: PimRoomShort
        expr: max by (place) (pim_room_short) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: Storage is running low for {{ $labels.place }}; pim status shows the free space and the forecast.
          runbook: runbooks/PimRoomShort.md

      # A storage location without metrics has no forecast. If no silo reports metrics, PimNotScraped fires.
      - alert: PimRoomUnreported
        expr: |
          (group by (place) (last_over_time(pim_room_used_bytes[1d])) unless on (place) pim_room_used_bytes or absent(last_over_time(pim_room_used_bytes[1d])))
          and on () group(pim_commits_total)
        for: 3h
        labels:
          severity: ticket
        annotations:
          summary: Storage use of {{ or $labels.place "all locations" }} has not been reported for three hours.
          runbook: runbooks/PimRoomUnreported.md

      - alert: PimCredentialEnds
        expr: max by (region) (pim_region_diagnosis{kind="expiring"}) > 0 or max by (certificate) (pim_certificate_expiring) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ with $labels.region }}The credential for region {{ . }} expires within three weeks; pim status shows when, and which to renew first.{{ else }}The certificate for {{ $labels.certificate }} expires soon, or its replacement is unusable; see the status page.{{ end }}"
          runbook: runbooks/PimCredentialEnds.md

      - alert: PimNoQuorum
        # A region that answers but has no vote, such as a wiped one, does not count towards the quorum.
        expr: |-
          (sum(min by (region) (pim_region_available) unless on (region) max by (region) (pim_region_quarantined) > 0) or vector(0)) * 2
          <= count(count by (region) (pim_region_available))
        for: 10s
        labels:
          severity: page
        annotations:
          summary: Fewer regions than a quorum are available and voting; all writes fail until one returns.
          runbook: runbooks/PimNoQuorum.md

      - alert: PimSiloDown
        expr: up{job=~".*orleanspim.*"} == 0
        for: 30s
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} does not answer; {{ if match \"vault\" $labels.job }}backups have stopped{{ else }}the other processes have taken over{{ end }}."
          runbook: runbooks/PimSiloDown.md

      # The process answers Prometheus but does no work, as with a wrong integrity key. PimSiloDown covers one that does not answer.
      - alert: PimNotReady
        expr: min by (instance) (pim_ready) == 0
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} is running, but has not finished starting or cannot use its regions."
          runbook: runbooks/PimNotReady.md

      # Uses the silos' view, so it also covers a process that Prometheus can reach and they cannot.
      - alert: PimProcessSilent
        expr: label_replace(max(pim_silos_missing), "role", "silo", "", "") > 0 or label_replace(max(pim_gateways_missing), "role", "gateway", "", "") > 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: The silos report a missing {{ $labels.role }}; pim status shows which, and since when.
          runbook: runbooks/PimProcessSilent.md

      # A pod that cannot be scheduled is not a target, so it never shows as down. The usual count is the median of the last day.
      - alert: PimProcessMissing
        expr: quantile_over_time(0.5, pim:processes:count[1d]) > (pim:processes:count or quantile_over_time(0.5, pim:processes:count[1d]) * 0)
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.job }} has fewer processes than the usual {{ $value }}."
          runbook: runbooks/PimProcessMissing.md

      # Applies only where gateways run as separate processes with their own scrape job.
      - alert: PimNoGateway
        expr: |
          (count(up{job=~".*orleanspim-silo.*"}) unless on () up{job=~".*orleanspim-gateway.*"} == 1)
          or (max(pim_gateways_missing) > 0 and max(pim_gateways_serving) == 0)
        for: 1m
        labels:
          severity: page
        annotations:
          summary: No gateway answers, so no phone is served.
          runbook: runbooks/PimNoGateway.md

  - name: orleanspim-availability
    rules:
      # Alerts on the symptom, for causes that PimNoQuorum misses: regions that answer but reject writes (full or denied).
      # The second pair is for a scrape interval of one minute: a one-minute window then has one sample, and a rate needs two.
      - alert: PimNothingCommits
        expr: |
          (sum(rate(pim_commits_total{outcome!~"committed|conflict"}[1m])) > 0
            unless sum(rate(pim_commits_total{outcome="committed"}[1m])) > 0)
          or (sum(rate(pim_commits_total{outcome!~"committed|conflict"}[3m])) > 0
            unless sum(rate(pim_commits_total{outcome="committed"}[3m])) > 0)
        for: 15s
        labels:
          severity: page
        annotations:
          summary: Every commit in the last minutes failed.
          runbook: runbooks/PimNothingCommits.md

      # SLO: 99.95 % over 30 days. The burn rates are from the SRE Workbook, chapter 5.
      - alert: PimCommitBudgetFastBurn
        expr: pim:commit_failures:ratio_rate1h > 14.4 * 0.0005 and pim:commit_failures:ratio_rate5m > 14.4 * 0.0005
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "{{ $value | humanizePercentage }} of commits failed in the last hour; each such hour spends at least 2 % of the monthly error budget."
          runbook: runbooks/PimCommitBudgetFastBurn.md

      - alert: PimCommitBudgetSlowBurn
        expr: pim:commit_failures:ratio_rate6h > 6 * 0.0005 and pim:commit_failures:ratio_rate30m > 6 * 0.0005
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $value | humanizePercentage }} of commits failed in the last six hours."
          runbook: runbooks/PimCommitBudgetSlowBurn.md

      - alert: PimNotScraped
        # Uses a silo metric, because gateways also export region metrics and may outlive all silos.
        expr: absent(pim_commits_total)
        for: 2m
        labels:
          severity: page
        annotations:
          summary: No silo reports metrics.
          runbook: runbooks/PimNotScraped.md

  - name: orleanspim-capacity
    rules:
      # Background work is refused first, and runs again later.
      - alert: PimOverloaded
        expr: sum by (instance) (rate(pim_overload_refusals_total{priority!="background"}[5m])) > 0.1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: Silo {{ $labels.instance }} is overloaded and answers phones with 503.
          runbook: runbooks/PimOverloaded.md

      - alert: PimOpenQueueLong
        expr: avg_over_time(pim_open_queue_length[5m]) > 20
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: Subscribers are waiting to be loaded on silo {{ $labels.instance }}.
          runbook: runbooks/PimOpenQueueLong.md

      # A full budget is normal. Exceeding it means that evictions free nothing.
      - alert: PimMemoryOverBudget
        expr: pim_memory_charged_bytes > 1.1 * pim_memory_budget_bytes
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: Silo {{ $labels.instance }} cannot get back within its memory budget.
          runbook: runbooks/PimMemoryOverBudget.md

      # Subscribers in memory divided by evictions per second gives the average time in memory.
      - alert: PimEvictingEarly
        expr: |
          sum by (instance) (orleans_catalog_activations{grain_type="subscriber"}) / sum by (instance) (rate(pim_evictions_total[5m])) < 10
        for: 15m
        labels:
          severity: ticket
        annotations:
          summary: Silo {{ $labels.instance }} evicts subscribers within ten seconds of loading them.
          runbook: runbooks/PimEvictingEarly.md

      # At two cents a GB between regions, this rate costs about 1,000 dollars a month.
      - alert: PimBackgroundTrafficHigh
        expr: sum by (region) (rate(pim_replica_bytes_total{cause!="phone"}[30m])) > 20e6
        for: 3h
        labels:
          severity: ticket
        annotations:
          summary: Background jobs have moved over 20 MB a second to or from region {{ $labels.region }} for three hours.
          runbook: runbooks/PimBackgroundTrafficHigh.md
