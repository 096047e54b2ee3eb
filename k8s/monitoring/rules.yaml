# What new-rules.sh makes of alerts.yaml, for the Prometheus operator: change the rules there.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: orleanspim
spec:
  # Prometheus rules. Each alert has a firing and a silent case in a *.test.yaml, and a page in runbooks/ that its annotation names.
  #
  # severity: page  wakes somebody: a promise is broken or about to be.
  # severity: ticket can wait for the morning: the service goes on, with less in reserve.
  groups:
    - name: orleanspim-recording
      rules:
        # Refusals that are the caller's own doing (a lost race) are no trouble of ours.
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
        # How many processes Prometheus knows of, whether they answer or not.
        - record: pim:processes:count
          expr: count by (job) (up{job=~".*orleanspim.*"})

    - name: orleanspim-safety
      rules:
        - alert: PimIntegrityViolation
          expr: sum by (reason) (increase(pim_integrity_violations_total[10m])) > 0
          labels:
            severity: page
          annotations:
            summary: Stored data contradicted itself ({{ $labels.reason }}); none of it was served.
            runbook: runbooks/PimIntegrityViolation.md

        - alert: PimBelowQuorum
          # A silo counts what stays so for 15 s: a change on its way looks like one until it is known what became of it.
          expr: sum(pim_below_quorum) > 0
          labels:
            severity: page
          annotations:
            summary: "{{ $value }} ledgers are known to be in fewer regions than a quorum."
            runbook: runbooks/PimBelowQuorum.md

        - alert: PimRecovering
          expr: max(pim_recovering) > 0
          labels:
            severity: page
          annotations:
            summary: "The deployment recovers from a loss: subscribers get 503 until they are released."
            runbook: runbooks/PimRecovering.md

        - alert: PimSubscribersHeld
          expr: sum(pim_held_subscribers) > 0
          labels:
            severity: page
          annotations:
            summary: "{{ $value }} subscribers are held: their phones get 503 so that no copy is wiped."
            runbook: runbooks/PimSubscribersHeld.md

        - alert: PimAmnesiaGuardTripped
          expr: sum by (reason) (increase(pim_amnesia_guard_trips_total[10m])) > 0
          labels:
            severity: page
          annotations:
            summary: A phone or a store knows more than the ledger ({{ $labels.reason }}).
            runbook: runbooks/PimAmnesiaGuardTripped.md

        # A person who clears an address book is one. A release or an app that deletes by mistake is many at once, and more than on other days.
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
            summary: "{{ $value }} ledgers need what no region holds any more: something deletes from all of them."
            runbook: runbooks/PimLostEverywhere.md

        - alert: PimVaultForked
          expr: max(pim_vault_forks) > 0
          labels:
            severity: page
          annotations:
            summary: "{{ $value }} ledgers do not continue what the vault has."
            runbook: runbooks/PimVaultForked.md

        # Only what is new: what a former release left there without a seal may have to stay.
        - alert: PimVaultUnsealed
          expr: max(pim_vault_unsealed) > (max(pim_vault_unsealed offset 1d) or vector(0))
          labels:
            severity: page
          annotations:
            summary: "{{ $value }} files in the vault are not of its own process."
            runbook: runbooks/PimVaultUnsealed.md

        # Only what is new: a pack may be gone for good.
        - alert: PimVaultDamaged
          expr: max(pim_vault_damaged) > (max(pim_vault_damaged offset 1d) or vector(0))
          labels:
            severity: page
          annotations:
            summary: "{{ $value }} packs of the vault are damaged or missing."
            runbook: runbooks/PimVaultDamaged.md

        - alert: PimVaultDiffers
          expr: max(pim_vault_differing) > 0
          for: 15m
          labels:
            severity: page
          annotations:
            summary: "{{ $value }} subscribers would not come back from the vault as they are in the regions."
            runbook: runbooks/PimVaultDiffers.md

        - alert: PimVaultNotRehearsed
          expr: >-
            max by (instance) (pim_vault_rehearsal_age_seconds - 3 * pim_vault_interval_seconds) > 86400
            or max by (instance) (pim_vault_rehearsal_round_seconds) > 30 * 86400
          labels:
            severity: ticket
          annotations:
            summary: Restores from the vault of {{ $labels.instance }} are not rehearsed any more.
            runbook: runbooks/PimVaultNotRehearsed.md

        - alert: PimManyAccountsTouched
          expr: sum(increase(pim_orders_accounts_total[15m])) > 100
          labels:
            severity: page
          annotations:
            summary: Orders of operators did something to more than 100 accounts within 15 minutes.
            runbook: runbooks/PimManyAccountsTouched.md

        - alert: PimOrdersCut
          expr: sum(increase(pim_orders_cuts_total[15m])) > 0
          labels:
            severity: page
          annotations:
            summary: The list of operators' orders is shorter than it was.
            runbook: runbooks/PimOrdersCut.md

        - alert: PimOperatorBeyondLimit
          expr: sum(increase(pim_orders_beyond_limit_total[15m])) > 0
          labels:
            severity: ticket
          annotations:
            summary: Somebody helps more subscribers an hour than one person may.
            runbook: runbooks/PimOperatorBeyondLimit.md

        - alert: PimOrderUnapproved
          expr: max(pim_orders_unapproved) > 0
          labels:
            severity: ticket
          annotations:
            summary: "{{ $value }} orders of an operator wait for a second owner."
            runbook: runbooks/PimOrderUnapproved.md

        - alert: PimVaultGone
          expr: max by (instance) (pim_vault_gone) > 0
          labels:
            severity: ticket
          annotations:
            summary: "Nothing is left where the vault of {{ $labels.instance }} was: its disk may not be mounted."
            runbook: runbooks/PimVaultGone.md

        - alert: PimSpareTokenUsed
          expr: max(pim_operators_spares_open) > 0
          labels:
            severity: page
          annotations:
            summary: Somebody opened the envelope with the spare token and used it.
            runbook: runbooks/PimSpareTokenUsed.md

        - alert: PimVaultBehind
          expr: max by (instance) (pim_vault_behind_seconds - 3 * pim_vault_interval_seconds) > 0
          labels:
            severity: ticket
          annotations:
            summary: The vault of {{ $labels.instance }} has missed three runs.
            runbook: runbooks/PimVaultBehind.md

        - alert: PimVaultFailing
          expr: max by (instance) (pim_vault_failing) > 0 unless max by (instance) (pim_vault_gone) > 0
          for: 1m
          labels:
            severity: ticket
          annotations:
            summary: The last run of the vault of {{ $labels.instance }} failed.
            runbook: runbooks/PimVaultFailing.md

        # Whoever keeps the vault is the only one with the figures that the alerts above look at: without them none of those can fire.
        - alert: PimVaultSilent
          expr: absent(pim_vault_behind_seconds)
          for: 15m
          labels:
            severity: page
          annotations:
            summary: "Nobody tells how the vault is: its process is dead, or there is none."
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
            summary: Something has lacked a replica for {{ $value | humanizeDuration }}.
            runbook: runbooks/PimRepairStuck.md

        - alert: PimScrubOverdue
          expr: time() - min by (region) (pim_scrub_last_complete_timestamp_seconds) > 2 * 86400
          for: 10m
          labels:
            severity: ticket
          annotations:
            summary: Region {{ $labels.region }} was last compared with the others two days ago.
            runbook: runbooks/PimScrubOverdue.md

    - name: orleanspim-regions
      rules:
        - alert: PimRegionQuarantined
          expr: max by (region) (pim_region_quarantined) > 0
          labels:
            severity: page
          annotations:
            summary: Region {{ $labels.region }} forgot something and has no vote until it is rebuilt.
            runbook: runbooks/PimRegionQuarantined.md

        - alert: PimRegionUnavailable
          expr: min by (region) (pim_region_available) == 0
          for: 60s
          labels:
            severity: ticket
          annotations:
            summary: Region {{ $labels.region }} does not answer; the service goes on without it.
            runbook: runbooks/PimRegionUnavailable.md

        # Of a region without figures no other alert can tell. When all are gone, PimNotScraped fires.
        - alert: PimRegionUnreported
          expr: |
            group by (region) (last_over_time(pim_region_available[6h]))
            unless on (region) pim_region_available
            and on () group(pim_region_available)
          for: 5m
          labels:
            severity: ticket
          annotations:
            summary: No process tells of region {{ $labels.region }} any more.
            runbook: runbooks/PimRegionUnreported.md

        # What a silo judges is true at once, however rarely it is scraped. Silos of older releases do not judge: of them the refusals tell.
        - alert: PimRegionFull
          expr: |
            max by (region) (pim_region_diagnosis{kind="full"}) > 0
            or (sum by (region) (increase(pim_replica_ops_total{outcome="full"}[3m])) > 0 unless on (region) pim_region_diagnosis)
          labels:
            severity: ticket
          annotations:
            summary: Region {{ $labels.region }} has no room left and takes no changes.
            runbook: runbooks/PimRegionFull.md

        - alert: PimRegionDenied
          expr: |
            max by (region) (pim_region_diagnosis{kind="denied"}) > 0
            or (sum by (region) (increase(pim_replica_ops_total{outcome="denied"}[3m])) > 0 unless on (region) pim_region_diagnosis)
          labels:
            severity: ticket
          annotations:
            summary: Region {{ $labels.region }} refuses our credential.
            runbook: runbooks/PimRegionDenied.md

        # A region that is slow or catches up for a moment is no news.
        - alert: PimRegionSick
          expr: |
            max by (region, kind) (pim_region_diagnosis{kind=~"malformed|read-only|undecided"}) > 0
            or max by (region, kind) (min_over_time(pim_region_diagnosis{kind=~"slow|behind"}[90s])) > 0
          labels:
            severity: ticket
          annotations:
            summary: "Region {{ $labels.region }} is {{ $labels.kind }}: pim status says why, and the next step."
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
            summary: "Room is short for {{ $labels.place }}: pim status says what is free, and when it is full."
            runbook: runbooks/PimRoomShort.md

        # Of a place that nobody counts no forecast can tell. When no silo reports anything, PimNotScraped fires.
        - alert: PimRoomUnreported
          expr: |
            (group by (place) (last_over_time(pim_room_used_bytes[1d])) unless on (place) pim_room_used_bytes or absent(last_over_time(pim_room_used_bytes[1d])))
            and on () group(pim_commits_total)
          for: 3h
          labels:
            severity: ticket
          annotations:
            summary: Nobody has told for three hours how full {{ or $labels.place "anything" }} is.
            runbook: runbooks/PimRoomUnreported.md

        - alert: PimCredentialEnds
          expr: max by (region) (pim_region_diagnosis{kind="expiring"}) > 0 or max by (certificate) (pim_certificate_expiring) > 0
          for: 5m
          labels:
            severity: ticket
          annotations:
            summary: "{{ with $labels.region }}The credential for region {{ . }} ends within three weeks: pim status says when, and which to renew first.{{ else }}The certificate for {{ $labels.certificate }} ends soon, or its successor cannot be used: the status page says when, and why.{{ end }}"
            runbook: runbooks/PimCredentialEnds.md

        - alert: PimNoQuorum
          # One that answers and has no vote, such as an emptied one, is no part of a quorum.
          expr: |-
            (sum(min by (region) (pim_region_available) unless on (region) max by (region) (pim_region_quarantined) > 0) or vector(0)) * 2
            <= count(count by (region) (pim_region_available))
          for: 10s
          labels:
            severity: page
          annotations:
            summary: Fewer regions than a quorum answer and have a vote; nothing can be changed until one comes back.
            runbook: runbooks/PimNoQuorum.md

        - alert: PimSiloDown
          expr: up{job=~".*orleanspim.*"} == 0
          for: 30s
          labels:
            severity: ticket
          annotations:
            summary: "{{ $labels.instance }} does not answer; {{ if match \"vault\" $labels.job }}nothing new comes into the vault{{ else }}the others serve what it served{{ end }}."
            runbook: runbooks/PimSiloDown.md

        # It answers Prometheus and does nothing else, as with a wrong record key. One that does not even answer is PimSiloDown's.
        - alert: PimNotReady
          expr: min by (instance) (pim_ready) == 0
          for: 5m
          labels:
            severity: page
          annotations:
            summary: "{{ $labels.instance }} runs, but has not started or cannot use its regions."
            runbook: runbooks/PimNotReady.md

        # As silos see it, which holds also for a process that Prometheus reaches and they do not.
        - alert: PimProcessSilent
          expr: label_replace(max(pim_silos_missing), "role", "silo", "", "") > 0 or label_replace(max(pim_gateways_missing), "role", "gateway", "", "") > 0
          for: 1m
          labels:
            severity: ticket
          annotations:
            summary: "Silos miss a {{ $labels.role }}: pim status says which, and since when."
            runbook: runbooks/PimProcessSilent.md

        # A pod that cannot be replaced is no target any more, so nothing of it is down. As many as in half of the last day are usual.
        - alert: PimProcessMissing
          expr: quantile_over_time(0.5, pim:processes:count[1d]) > (pim:processes:count or quantile_over_time(0.5, pim:processes:count[1d]) * 0)
          for: 5m
          labels:
            severity: ticket
          annotations:
            summary: "{{ $labels.job }} has fewer processes than usual, which is {{ $value }}."
            runbook: runbooks/PimProcessMissing.md

        # Only where gateways are processes of their own, and scraped as such.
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
        # By the symptom, for causes that PimNoQuorum cannot see: regions that answer and take nothing, because they are full or refuse.
        # The second pair is for a Prometheus that scrapes once a minute: a minute then holds one sample, and a rate needs two.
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
            summary: Changes are asked for, and not one was committed in the last minutes.
            runbook: runbooks/PimNothingCommits.md

        # Objective 99.95 % in 30 days; burn rates of the SRE Workbook, chapter 5.
        - alert: PimCommitBudgetFastBurn
          expr: pim:commit_failures:ratio_rate1h > 14.4 * 0.0005 and pim:commit_failures:ratio_rate5m > 14.4 * 0.0005
          for: 2m
          labels:
            severity: page
          annotations:
            summary: "{{ $value | humanizePercentage }} of the changes of the last hour failed: 2 % of the month's budget are gone with each such hour."
            runbook: runbooks/PimCommitBudgetFastBurn.md

        - alert: PimCommitBudgetSlowBurn
          expr: pim:commit_failures:ratio_rate6h > 6 * 0.0005 and pim:commit_failures:ratio_rate30m > 6 * 0.0005
          for: 15m
          labels:
            severity: ticket
          annotations:
            summary: "{{ $value | humanizePercentage }} of the changes of the last six hours failed."
            runbook: runbooks/PimCommitBudgetSlowBurn.md

        - alert: PimNotScraped
          # Gateways tell of regions too, and may go on when every silo is gone.
          expr: absent(pim_commits_total)
          for: 2m
          labels:
            severity: page
          annotations:
            summary: No silo reports anything.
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
            summary: Subscribers wait to be loaded on silo {{ $labels.instance }}.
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

        # Subscribers in memory, divided by evictions a second, is how long each one stays.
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
