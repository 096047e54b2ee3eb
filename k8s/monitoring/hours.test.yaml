# The cases that last for hours. With all rules evaluated every 15 s, as in alerts.test.yaml, they would take minutes.
rule_files:
  - alerts.yaml

evaluation_interval: 5m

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
  - name: PimMassDeletions is silent among a million subscribers on a day like any other
    interval: 1m
    input_series:
      - {series: 'pim_mass_deletions_total{instance="a"}', values: 0+4x360}
    alert_rule_test:
      - {alertname: PimMassDeletions, eval_time: 6h, exp_alerts: []}

  - name: PimVaultUnrestorable/vault-unsealed is silent
    interval: 1h
    input_series:
      - {series: 'pim_vault_unsealed{instance="a"}', values: 3x30}
    alert_rule_test:
      - {alertname: PimVaultUnrestorable, eval_time: 25h, exp_alerts: []}

  - name: PimVaultUnrestorable/vault-damaged is silent about what has been known for a day
    interval: 1h
    input_series:
      - {series: 'pim_vault_damaged{instance="a"}', values: 2x30}
    alert_rule_test:
      - {alertname: PimVaultUnrestorable, eval_time: 25h, exp_alerts: []}

  - name: PimVaultUnverified/vault-not-rehearsed fires
    interval: 1h
    input_series:
      - {series: 'pim_vault_rehearsal_age_seconds{instance="a"}', values: 0+3600x30}
      - {series: 'pim_vault_interval_seconds{instance="a"}', values: 300x30}
      - {series: 'pim_vault_rehearsal_round_seconds{instance="b"}', values: 31536000x30}
    alert_rule_test:
      - alertname: PimVaultUnverified
        eval_time: 25h
        exp_alerts:
          - exp_labels: {severity: ticket, cause: vault-not-rehearsed, instance: a}
            exp_annotations:
              summary: Restore tests of the backup vault on a are overdue.
              runbook: runbooks/PimVaultUnverified.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimVaultUnverified.md
          - exp_labels: {severity: ticket, cause: vault-not-rehearsed, instance: b}
            exp_annotations:
              summary: Restore tests of the backup vault on b are overdue.
              runbook: runbooks/PimVaultUnverified.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimVaultUnverified.md

  - name: PimVaultUnverified/vault-not-rehearsed is silent while everybody has their turn
    interval: 1h
    input_series:
      - {series: 'pim_vault_rehearsal_age_seconds{instance="a"}', values: 300x30}
      - {series: 'pim_vault_interval_seconds{instance="a"}', values: 300x30}
      - {series: 'pim_vault_rehearsal_round_seconds{instance="a"}', values: 1209600x30}
    alert_rule_test:
      - {alertname: PimVaultUnverified, eval_time: 25h, exp_alerts: []}

  - name: PimVaultUnverified/vault-not-verified fires
    interval: 5m
    input_series:
      - {series: 'pim_vault_verification_age_seconds{instance="a"}', values: 86400+300x60}
      - {series: 'pim_vault_verification_interval_seconds{instance="a"}', values: 86400x60}
      - {series: 'pim_vault_interval_seconds{instance="a"}', values: 300x60}
    alert_rule_test:
      - {alertname: PimVaultUnverified, eval_time: 3h, exp_alerts: []}
      - alertname: PimVaultUnverified
        eval_time: 4h
        exp_alerts:
          - exp_labels: {severity: ticket, cause: vault-not-verified, instance: a}
            exp_annotations:
              summary: The verification of backup files on a is overdue.
              runbook: runbooks/PimVaultUnverified.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimVaultUnverified.md

  - name: PimVaultUnverified/vault-not-verified is silent within the interval of a cloud store
    interval: 5m
    input_series:
      - {series: 'pim_vault_verification_age_seconds{instance="a"}', values: 2592000x60}
      - {series: 'pim_vault_verification_interval_seconds{instance="a"}', values: 2592000x60}
      - {series: 'pim_vault_interval_seconds{instance="a"}', values: 300x60}
    alert_rule_test:
      - {alertname: PimVaultUnverified, eval_time: 4h, exp_alerts: []}

  - name: PimVaultRestoreTooSlow fires
    interval: 5m
    input_series:
      - {series: 'pim_vault_restore_estimate_seconds{instance="a"}', values: 5400x80}
      - {series: 'pim_vault_restore_objective_seconds{instance="a"}', values: 3600x80}
    alert_rule_test:
      - {alertname: PimVaultRestoreTooSlow, eval_time: 5h50m, exp_alerts: []}
      - alertname: PimVaultRestoreTooSlow
        eval_time: 6h10m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: vault-restore-too-slow, instance: a}
            exp_annotations:
              summary: A full restore from the backup vault on a would take 1h 30m 0s, longer than its objective.
              runbook: runbooks/PimVaultRestoreTooSlow.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimVaultRestoreTooSlow.md

  - name: PimVaultRestoreTooSlow is silent within a longer objective, and while the vault catches up for a few hours
    interval: 5m
    input_series:
      - {series: 'pim_vault_restore_estimate_seconds{instance="a"}', values: 5400x80}
      - {series: 'pim_vault_restore_objective_seconds{instance="a"}', values: 7200x80}
      - {series: 'pim_vault_restore_estimate_seconds{instance="b"}', values: 5400x48 1200x31}
      - {series: 'pim_vault_restore_objective_seconds{instance="b"}', values: 3600x80}
    alert_rule_test:
      - {alertname: PimVaultRestoreTooSlow, eval_time: 3h, exp_alerts: []}
      - {alertname: PimVaultRestoreTooSlow, eval_time: 6h10m, exp_alerts: []}

  - name: PimBudgetSlowBurn/commit-budget-slow-burn fires
    interval: 5m
    input_series:
      - {series: 'pim_commits_total{outcome="committed",instance="a"}', values: 0+998x100}
      - {series: 'pim_commits_total{outcome="unknown",instance="a"}', values: 0+2x100}
    alert_rule_test:
      - alertname: PimBudgetSlowBurn
        eval_time: 7h
        exp_alerts:
          - exp_labels: {severity: ticket, cause: commit-budget-slow-burn}
            exp_annotations:
              summary: 0.2% of commits have been failing for hours.
              runbook: runbooks/PimBudgetSlowBurn.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimBudgetSlowBurn.md

  - name: PimBudgetSlowBurn/commit-budget-slow-burn is silent
    interval: 5m
    input_series:
      - {series: 'pim_commits_total{outcome="committed",instance="a"}', values: 0+9996x100}
      - {series: 'pim_commits_total{outcome="unknown",instance="a"}', values: 0+4x100}
    alert_rule_test:
      - {alertname: PimBudgetSlowBurn, eval_time: 7h, exp_alerts: []}

  - name: PimRoomShort/room-unreported fires for a place whose figure is gone
    interval: 1m
    input_series:
      - {series: 'pim_commits_total{outcome="committed"}', values: 0x300}
      - {series: 'pim_room_used_bytes{place="region alpha"}', values: 5x300}
      - {series: 'pim_room_used_bytes{place="vault"}', values: 5x10 stale}
    alert_rule_test:
      - {alertname: PimRoomShort, eval_time: 3h, exp_alerts: []}
      - alertname: PimRoomShort
        eval_time: 3h20m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: room-unreported, place: vault}
            exp_annotations:
              summary: Storage use of vault has not been reported for three hours.
              runbook: runbooks/PimRoomShort.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimRoomShort.md
  - name: PimRoomShort/room-unreported fires where there never was one
    interval: 1m
    input_series:
      - {series: 'pim_commits_total{outcome="committed"}', values: 0x300}
    alert_rule_test:
      - alertname: PimRoomShort
        eval_time: 3h20m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: room-unreported}
            exp_annotations:
              summary: Storage use of all locations has not been reported for three hours.
              runbook: runbooks/PimRoomShort.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimRoomShort.md
  - name: PimRoomShort/room-unreported is silent while all are counted
    interval: 1m
    input_series:
      - {series: 'pim_commits_total{outcome="committed"}', values: 0x300}
      - {series: 'pim_room_used_bytes{place="region alpha"}', values: 5x300}
    alert_rule_test:
      - {alertname: PimRoomShort, eval_time: 4h, exp_alerts: []}

  - name: PimBackgroundTrafficHigh fires
    interval: 5m
    input_series:
      - {series: 'pim_replica_bytes_total{region="beta",op="read",cause="scrub"}', values: 0+9000000000x44}
    alert_rule_test:
      - alertname: PimBackgroundTrafficHigh
        eval_time: 3h35m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: background-traffic-high, region: beta}
            exp_annotations:
              summary: Background jobs have moved over 20 MB a second to or from region beta for three hours.
              runbook: runbooks/PimBackgroundTrafficHigh.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimBackgroundTrafficHigh.md
  - name: PimBackgroundTrafficHigh is silent for the traffic of phones
    interval: 5m
    input_series:
      - {series: 'pim_replica_bytes_total{region="beta",op="read",cause="phone"}', values: 0+9000000000x44}
      - {series: 'pim_replica_bytes_total{region="beta",op="read",cause="scrub"}', values: 0+300000000x44}
    alert_rule_test:
      - {alertname: PimBackgroundTrafficHigh, eval_time: 3h35m, exp_alerts: []}

  - name: PimSuspiciousAdminAction/many-accounts-touched is silent on a day of support
    interval: 1m
    input_series:
      - {series: 'pim_orders_accounts_total{instance="a"}', values: 0+1x120}
    alert_rule_test:
      - {alertname: PimSuspiciousAdminAction, eval_time: 2h, exp_alerts: []}

  - name: PimBudgetSlowBurn/error-budget-slow-burn fires for a burn rate of 10, which also pages, and of 2
    interval: 5m
    input_series:
      - {series: 'pim_slo_requests_total{kind="read",outcome="fast",instance="g"}', values: 0+995x12}
      - {series: 'pim_slo_requests_total{kind="read",outcome="failed",instance="g"}', values: 0+5x12}
      - {series: 'pim_slo_requests_total{kind="write",outcome="fast",instance="g"}', values: 0+9990x12}
      - {series: 'pim_slo_requests_total{kind="write",outcome="failed",instance="g"}', values: 0+10x12}
    alert_rule_test:
      - alertname: PimBudgetSlowBurn
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: ticket, cause: error-budget-slow-burn, kind: read}
            exp_annotations:
              summary: "0.5% of reads have been failing for hours; the error budget will not last."
              runbook: runbooks/PimBudgetSlowBurn.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimBudgetSlowBurn.md
          - exp_labels: {severity: ticket, cause: error-budget-slow-burn, kind: write}
            exp_annotations:
              summary: "0.1% of writes have been failing for hours; the error budget will not last."
              runbook: runbooks/PimBudgetSlowBurn.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimBudgetSlowBurn.md
      - alertname: PimErrorBudgetFastBurn
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: page, cause: error-budget-fast-burn, kind: read}
            exp_annotations:
              summary: "0.5% of reads have been failing."
              runbook: runbooks/PimErrorBudgetFastBurn.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimErrorBudgetFastBurn.md
  - name: PimBudgetSlowBurn/error-budget-slow-burn is silent within the budget, and for a few failures
    interval: 5m
    input_series:
      - {series: 'pim_slo_requests_total{kind="read",outcome="fast",instance="g"}', values: 0+9996x12}
      - {series: 'pim_slo_requests_total{kind="read",outcome="failed",instance="g"}', values: 0+4x12}
      - {series: 'pim_slo_requests_total{kind="write",outcome="fast",instance="g"}', values: 0+1x12}
      - {series: 'pim_slo_requests_total{kind="write",outcome="failed",instance="g"}', values: 0 1 2x10}
    alert_rule_test:
      - {alertname: PimBudgetSlowBurn, eval_time: 1h, exp_alerts: []}
  - name: PimBudgetSlowBurn/latency-budget-slow-burn fires, and a burn rate of 10 also pages
    interval: 5m
    input_series:
      - {series: 'pim_slo_requests_total{kind="read",outcome="fast",instance="g"}', values: 0+900x12}
      - {series: 'pim_slo_requests_total{kind="read",outcome="slow",instance="g"}', values: 0+100x12}
    alert_rule_test:
      - alertname: PimBudgetSlowBurn
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: ticket, cause: latency-budget-slow-burn, kind: read}
            exp_annotations:
              summary: "10% of reads have been slow for hours; the latency budget will not last."
              runbook: runbooks/PimBudgetSlowBurn.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimBudgetSlowBurn.md
      - alertname: PimLatencyBudgetFastBurn
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: page, cause: latency-budget-fast-burn, kind: read}
            exp_annotations:
              summary: "10% of reads are slow."
              runbook: runbooks/PimLatencyBudgetFastBurn.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimLatencyBudgetFastBurn.md
  - name: PimBudgetSlowBurn/latency-budget-slow-burn is silent within the budget
    interval: 5m
    input_series:
      - {series: 'pim_slo_requests_total{kind="read",outcome="fast",instance="g"}', values: 0+992x12}
      - {series: 'pim_slo_requests_total{kind="read",outcome="slow",instance="g"}', values: 0+8x12}
    alert_rule_test:
      - {alertname: PimBudgetSlowBurn, eval_time: 1h, exp_alerts: []}

  - name: PimDeliveryFailing/push-failing fires
    interval: 5m
    input_series:
      - {series: 'pim_push_messages_total{outcome="sent",namespace="east"}', values: 0+25x12}
      - {series: 'pim_push_messages_total{outcome="failed",namespace="east"}', values: 0+50x12}
      - {series: 'pim_push_messages_total{outcome="postponed",namespace="east"}', values: 0+25x12}
      - {series: 'pim_push_messages_total{outcome="gone",namespace="east"}', values: 0+900x12}
    alert_rule_test:
      - alertname: PimDeliveryFailing
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: push-failing, namespace: east}
            exp_annotations:
              summary: "east: 75% of push messages fail; phones get changes only when they poll."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
  - name: PimDeliveryFailing/push-failing is silent for offline phones, removed registrations and a few failures
    interval: 5m
    input_series:
      - {series: 'pim_push_messages_total{outcome="sent",namespace="east"}', values: 0+70x12}
      - {series: 'pim_push_messages_total{outcome="failed",namespace="east"}', values: 0+30x12}
      - {series: 'pim_push_messages_total{outcome="gone",namespace="east"}', values: 0+900x12}
      - {series: 'pim_push_messages_total{outcome="failed"}', values: 0+1x12}
    alert_rule_test:
      - {alertname: PimDeliveryFailing, eval_time: 45m, exp_alerts: []}

  - name: PimDeliveryFailing/mail-failing fires for mails that are given up, and for a server that accepts none
    interval: 5m
    input_series:
      - {series: 'pim_mail_messages_total{result="sent",namespace="east"}', values: 0x12}
      - {series: 'pim_mail_messages_total{result="failed",namespace="east"}', values: 0 1 2 3x9}
      - {series: 'pim_mail_messages_total{result="sent",namespace="west"}', values: 9x12}
      - {series: 'pim_mail_messages_total{result="failed",namespace="west"}', values: 0x12}
      - {series: 'pim_mail_messages_total{result="retried",namespace="west"}', values: 0+10x12}
    alert_rule_test:
      - alertname: PimDeliveryFailing
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: mail-failing, namespace: east}
            exp_annotations:
              summary: "east: Mail fails; subscribers miss links and warnings about mass deletions."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
          - exp_labels: {severity: ticket, cause: mail-failing, namespace: west}
            exp_annotations:
              summary: "west: Mail fails; subscribers miss links and warnings about mass deletions."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
  - name: PimDeliveryFailing/mail-failing is silent for one wrong address, for greylisting, and for a few failures among many mails
    interval: 5m
    input_series:
      - {series: 'pim_mail_messages_total{result="sent",namespace="east"}', values: 0x3 1x9}
      - {series: 'pim_mail_messages_total{result="failed",namespace="east"}', values: 0 1x11}
      - {series: 'pim_mail_messages_total{result="retried",namespace="east"}', values: 0 5 10 15x9}
      - {series: 'pim_mail_messages_total{result="sent",namespace="west"}', values: 0+20x12}
      - {series: 'pim_mail_messages_total{result="failed",namespace="west"}', values: 0+1x12}
    alert_rule_test:
      - {alertname: PimDeliveryFailing, eval_time: 30m, exp_alerts: []}

  - name: PimLimitRefusals/invitations-limited fires
    interval: 5m
    input_series:
      - {series: 'pim_scheduling_messages_total{result="limited",namespace="east"}', values: 0 0 3x10}
    alert_rule_test:
      - alertname: PimLimitRefusals
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: invitations-limited, namespace: east}
            exp_annotations:
              summary: "east: A subscriber has reached a daily limit of invitations, which may mean spam."
              runbook: runbooks/PimLimitRefusals.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimLimitRefusals.md
  - name: PimLimitRefusals/invitations-limited is silent for many mails, and an hour after the last limited one
    interval: 5m
    input_series:
      - {series: 'pim_scheduling_messages_total{result="limited",namespace="east"}', values: 0 3x20}
      - {series: 'pim_scheduling_messages_total{result="mailed",namespace="east"}', values: 0+500x21}
    alert_rule_test:
      - {alertname: PimLimitRefusals, eval_time: 90m, exp_alerts: []}

  - name: PimDeliveryFailing/invitations-stuck fires while no mail leaves, and for a message that is about to expire
    interval: 5m
    input_series:
      - {series: 'pim_scheduling_outbox_age_seconds{namespace="east"}', values: 3000+300x12}
      - {series: 'pim_scheduling_messages_total{result="deferred",namespace="east"}', values: 0+1x12}
      - {series: 'pim_scheduling_messages_total{result="mailed",namespace="east"}', values: 7x12}
      - {series: 'pim_scheduling_messages_total{result="delivered",namespace="east"}', values: 0+5x12}
      - {series: 'pim_scheduling_outbox_age_seconds{namespace="west"}', values: 180000+300x12}
      - {series: 'pim_scheduling_messages_total{result="mailed",namespace="west"}', values: 0+5x12}
    alert_rule_test:
      - alertname: PimDeliveryFailing
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: invitations-stuck, namespace: east}
            exp_annotations:
              summary: "east: Invitations and replies are not being delivered."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
          - exp_labels: {severity: ticket, cause: invitations-stuck, namespace: west}
            exp_annotations:
              summary: "west: Invitations and replies are not being delivered."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
  - name: PimDeliveryFailing/invitations-stuck fires for deferred messages while no silo sweeps the outboxes
    interval: 5m
    input_series:
      - {series: 'pim_scheduling_messages_total{result="deferred",namespace="east"}', values: 0+1x12}
      - {series: 'pim_scheduling_messages_total{result="deferred",namespace="west"}', values: 0+1x12}
      - {series: 'pim_scheduling_outboxes{namespace="west"}', values: 0x12}
    alert_rule_test:
      - alertname: PimDeliveryFailing
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: invitations-stuck, namespace: east}
            exp_annotations:
              summary: "east: Invitations and replies are not being delivered."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
  - name: PimDeliveryFailing/invitations-stuck is silent for one deferred recipient among others, and for a daily limit
    interval: 5m
    input_series:
      - {series: 'pim_scheduling_outboxes{namespace="east"}', values: 1x12}
      - {series: 'pim_scheduling_outbox_age_seconds{namespace="east"}', values: 9000+300x12}
      - {series: 'pim_scheduling_messages_total{result="deferred",namespace="east"}', values: 0+1x12}
      - {series: 'pim_scheduling_messages_total{result="mailed",namespace="east"}', values: 0+1x12}
      - {series: 'pim_scheduling_outbox_age_seconds{namespace="west"}', values: 9000+300x12}
      - {series: 'pim_scheduling_messages_total{result="deferred",namespace="west"}', values: 0x12}
      - {series: 'pim_scheduling_messages_total{result="limited",namespace="west"}', values: 0+1x12}
    alert_rule_test:
      - {alertname: PimDeliveryFailing, eval_time: 45m, exp_alerts: []}

  - name: PimDeliveryFailing/reply-mailbox-failing fires for a mailbox that is not read, and for one that fills up
    interval: 5m
    input_series:
      - {series: 'pim_scheduling_mailbox_age_seconds{namespace="east"}', values: 0+300x12}
      - {series: 'pim_scheduling_mailbox_age_seconds{namespace="west"}', values: 10x12}
      - {series: 'pim_scheduling_mailbox_mails{namespace="west"}', values: 2000x12}
    alert_rule_test:
      - alertname: PimDeliveryFailing
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: reply-mailbox-failing, namespace: east}
            exp_annotations:
              summary: "east: The replies of guests wait in the reply mailbox."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
          - exp_labels: {severity: ticket, cause: reply-mailbox-failing, namespace: west}
            exp_annotations:
              summary: "west: The replies of guests wait in the reply mailbox."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
  - name: PimDeliveryFailing/reply-mailbox-failing is silent for a short outage and for a burst
    interval: 5m
    input_series:
      - {series: 'pim_scheduling_mailbox_age_seconds{namespace="east"}', values: 0+300x4 10x8}
      - {series: 'pim_scheduling_mailbox_mails{namespace="east"}', values: 0x4 3000 900 0x6}
    alert_rule_test:
      - {alertname: PimDeliveryFailing, eval_time: 30m, exp_alerts: []}

  - name: PimDeliveryFailing/mail-limit fires when the budget holds mail back
    interval: 5m
    input_series:
      - {series: 'pim_mail_held_total{reason="budget",namespace="east"}', values: 0+3x12}
    alert_rule_test:
      - alertname: PimDeliveryFailing
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: mail-limit, namespace: east}
            exp_annotations:
              summary: "east: Invitations or notices wait for the daily limit of the mail server."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
  - name: PimDeliveryFailing/mail-limit is silent for the pace and for pauses
    interval: 5m
    input_series:
      - {series: 'pim_mail_held_total{reason="pace",namespace="east"}', values: 0+30x12}
      - {series: 'pim_mail_held_total{reason="pause",namespace="east"}', values: 0+30x12}
    alert_rule_test:
      - {alertname: PimDeliveryFailing, eval_time: 45m, exp_alerts: []}

  - name: PimDeliveryFailing/mail-rejected fires for many bounces, and for complaints
    interval: 5m
    input_series:
      - {series: 'pim_scheduling_messages_total{result="mailed",namespace="east"}', values: 0+100x12}
      - {series: 'pim_scheduling_replies_total{result="bounced",namespace="east"}', values: 0+10x12}
      - {series: 'pim_scheduling_messages_total{result="mailed",namespace="west"}', values: 0+100x12}
      - {series: 'pim_scheduling_replies_total{result="complained",namespace="west"}', values: 0+1x12}
    alert_rule_test:
      - alertname: PimDeliveryFailing
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: mail-rejected, namespace: east}
            exp_annotations:
              summary: "east: Many invitations bounce or are marked as spam; the provider may suspend the account."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
          - exp_labels: {severity: ticket, cause: mail-rejected, namespace: west}
            exp_annotations:
              summary: "west: Many invitations bounce or are marked as spam; the provider may suspend the account."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
  - name: PimDeliveryFailing/mail-rejected is silent for a usual share, and for a few mails
    interval: 5m
    input_series:
      - {series: 'pim_scheduling_messages_total{result="mailed",namespace="east"}', values: 0+1000x12}
      - {series: 'pim_scheduling_replies_total{result="bounced",namespace="east"}', values: 0+10x12}
      - {series: 'pim_scheduling_messages_total{result="mailed",namespace="west"}', values: 0+1x12}
      - {series: 'pim_scheduling_replies_total{result="bounced",namespace="west"}', values: 0+1x12}
      - {series: 'pim_scheduling_replies_total{result="complained",namespace="west"}', values: 0 1x11}
    alert_rule_test:
      - {alertname: PimDeliveryFailing, eval_time: 45m, exp_alerts: []}

  - name: PimDeliveryFailing/webhook-behind fires for one silo that cannot deliver
    interval: 5m
    input_series:
      - {series: 'pim_webhook_delay_seconds{namespace="east",instance="a"}', values: 0+300x12}
      - {series: 'pim_webhook_delay_seconds{namespace="east",instance="b"}', values: 1x12}
    alert_rule_test:
      - alertname: PimDeliveryFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: webhook-behind, namespace: east}
            exp_annotations:
              summary: "east: The webhook receiver fails or is too slow; apps are woken late."
              runbook: runbooks/PimDeliveryFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimDeliveryFailing.md
  - name: PimDeliveryFailing/webhook-behind is silent for a short outage
    interval: 5m
    input_series:
      - {series: 'pim_webhook_delay_seconds{namespace="east"}', values: 0 0 0 300 600 1x7}
    alert_rule_test:
      - {alertname: PimDeliveryFailing, eval_time: 25m, exp_alerts: []}

  - name: PimBackgroundTaskFailing fires
    interval: 5m
    input_series:
      - {series: 'pim_background_failures_total{task="LossWatch",kind="unexpected",instance="a"}', values: 0+5x12}
    alert_rule_test:
      - alertname: PimBackgroundTaskFailing
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: background-task-failing, instance: a, task: LossWatch}
            exp_annotations:
              summary: The background task LossWatch keeps failing on a.
              runbook: runbooks/PimBackgroundTaskFailing.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimBackgroundTaskFailing.md

  - name: PimBackgroundTaskFailing is silent for occasional failures, and during an outage
    interval: 5m
    input_series:
      - {series: 'pim_background_failures_total{task="LossWatch",kind="unexpected",instance="a"}', values: 0 1 1 2 2 3 3 4 4 5 5}
      - {series: 'pim_background_failures_total{task="LossWatch",kind="expected",instance="a"}', values: 0+5x12}
    alert_rule_test:
      - {alertname: PimBackgroundTaskFailing, eval_time: 10m, exp_alerts: []}
      - {alertname: PimBackgroundTaskFailing, eval_time: 40m, exp_alerts: []}

  - name: PimErrorBudgetFastBurn/commit-budget-fast-burn fires for a burn rate of 10
    interval: 5m
    input_series:
      - {series: 'pim_commits_total{outcome="committed"}', values: 0+995x12}
      - {series: 'pim_commits_total{outcome="unknown"}', values: 0+5x12}
    alert_rule_test:
      - alertname: PimErrorBudgetFastBurn
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: page, cause: commit-budget-fast-burn}
            exp_annotations:
              summary: "0.5% of commits have been failing."
              runbook: runbooks/PimErrorBudgetFastBurn.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimErrorBudgetFastBurn.md

  - name: PimVaultStopped fires after three more hours
    interval: 5m
    input_series:
      - {series: 'pim_vault_behind_seconds{instance="a"}', values: 0+300x41}
      - {series: 'pim_vault_interval_seconds{instance="a"}', values: 300x41}
    alert_rule_test:
      - alertname: PimVaultBehind
        eval_time: 3h15m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: vault-behind, instance: a}
            exp_annotations:
              summary: "The backup on a has missed three runs."
              runbook: runbooks/PimVaultBehind.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimVaultBehind.md
      - alertname: PimVaultBehind
        eval_time: 3h20m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: vault-behind, instance: a}
            exp_annotations:
              summary: "The backup on a has missed three runs."
              runbook: runbooks/PimVaultBehind.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimVaultBehind.md
      - {alertname: PimVaultStopped, eval_time: 3h15m, exp_alerts: []}
      - alertname: PimVaultStopped
        eval_time: 3h20m
        exp_alerts:
          - exp_labels: {severity: page, cause: vault-stopped}
            exp_annotations:
              summary: "No backup has completed for hours; newer changes are only in the regions."
              runbook: runbooks/PimVaultStopped.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimVaultStopped.md
  - name: PimVaultStopped fires although the failing process is restarted all the time
    interval: 5m
    input_series:
      - {series: 'pim_vault_behind_seconds{instance="a"}', values: 60x20 stale}
      - {series: 'pim_vault_interval_seconds{instance="a"}', values: 300x20 stale}
      - {series: 'pim_vault_failing{instance="a"}', values: 1x20 stale}
      - {series: 'pim_vault_behind_seconds{instance="b"}', values: _x21 60x20}
      - {series: 'pim_vault_interval_seconds{instance="b"}', values: _x21 300x20}
      - {series: 'pim_vault_failing{instance="b"}', values: _x21 0 1x19}
    alert_rule_test:
      - {alertname: PimVaultStopped, eval_time: 2h50m, exp_alerts: []}
      - alertname: PimVaultStopped
        eval_time: 3h10m
        exp_alerts:
          - exp_labels: {severity: page, cause: vault-stopped}
            exp_annotations:
              summary: "No backup has completed for hours; newer changes are only in the regions."
              runbook: runbooks/PimVaultStopped.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimVaultStopped.md
  - name: PimVaultStopped is silent for a backup that is one hour late
    interval: 5m
    input_series:
      - {series: 'pim_vault_behind_seconds{instance="a"}', values: 0+300x12}
      - {series: 'pim_vault_interval_seconds{instance="a"}', values: 300x12}
    alert_rule_test:
      - {alertname: PimVaultStopped, eval_time: 1h, exp_alerts: []}

  - name: PimMaintenanceOverdue fires for a gc that has stopped or never ran, and for a pruning
    interval: 5m
    input_series:
      - {series: 'pim_gc_last_success_timestamp_seconds{namespace="stopped",instance="a"}', values: 1x600}
      - {series: 'pim_gc_last_success_timestamp_seconds{namespace="never",instance="a"}', values: 0x300 stale}
      - {series: 'pim_gc_last_success_timestamp_seconds{namespace="never",instance="b"}', values: _x310 0x290}
      - {series: 'pim_gc_last_success_timestamp_seconds{namespace="daily"}', values: 1x287 86400x287 172800x24}
      - {series: 'pim_vault_pruning_age_seconds{namespace="vault"}', values: 2880000+300x600}
    alert_rule_test:
      - {alertname: PimMaintenanceOverdue, eval_time: 40h, exp_alerts: []}
      - alertname: PimMaintenanceOverdue
        eval_time: 49h30m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: maintenance-overdue, namespace: stopped, task: gc}
            exp_annotations:
              summary: "stopped: No garbage collection has succeeded for two days."
              runbook: runbooks/PimMaintenanceOverdue.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimMaintenanceOverdue.md
          - exp_labels: {severity: ticket, cause: maintenance-overdue, namespace: never, task: gc}
            exp_annotations:
              summary: "never: No garbage collection has succeeded for two days."
              runbook: runbooks/PimMaintenanceOverdue.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimMaintenanceOverdue.md
          - exp_labels: {severity: ticket, cause: maintenance-overdue, namespace: vault, task: pruning}
            exp_annotations:
              summary: "vault: No pruning has succeeded for five weeks."
              runbook: runbooks/PimMaintenanceOverdue.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimMaintenanceOverdue.md
  - name: PimMaintenanceOverdue is silent in a new deployment
    interval: 5m
    input_series:
      - {series: 'pim_gc_last_success_timestamp_seconds', values: 0x20}
      - {series: 'pim_vault_pruning_age_seconds', values: 0+300x20}
    alert_rule_test:
      - {alertname: PimMaintenanceOverdue, eval_time: 90m, exp_alerts: []}
  - name: PimMaintenanceOverdue/erasure-overdue fires for the regions and for the vault
    interval: 5m
    input_series:
      - {series: 'pim_gc_erasure_overdue{instance="a"}', values: 1x20}
      - {series: 'pim_vault_erasures_overdue{instance="a"}', values: 3x20}
    alert_rule_test:
      - alertname: PimMaintenanceOverdue
        eval_time: 90m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: erasure-overdue, task: gc}
            exp_annotations:
              summary: "A deleted account is still in the regions after 35 days."
              runbook: runbooks/PimMaintenanceOverdue.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimMaintenanceOverdue.md
          - exp_labels: {severity: ticket, cause: erasure-overdue, task: pruning}
            exp_annotations:
              summary: "A deleted account is still in the backup vault after 110 days."
              runbook: runbooks/PimMaintenanceOverdue.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimMaintenanceOverdue.md
  - name: PimMaintenanceOverdue/erasure-overdue is silent once the jobs have run
    interval: 5m
    input_series:
      - {series: 'pim_gc_erasure_overdue', values: 1x14 0x6}
      - {series: 'pim_vault_erasures_overdue', values: 0x20}
    alert_rule_test:
      - {alertname: PimMaintenanceOverdue, eval_time: 90m, exp_alerts: []}

  - name: Each process has one version
    interval: 5m
    input_series:
      - {series: 'pim_build_info{job="orleanspim-silo",instance="new",version="0.5.0"}', values: 1x2}
    promql_expr_test:
      - expr: pim:version:info
        eval_time: 5m
        exp_samples:
          - {labels: 'pim:version:info{job="orleanspim-silo",instance="new",version="0.5.0"}', value: 1}

  - name: PimVersionsMixed fires after two days
    interval: 5m
    input_series:
      - {series: 'pim_build_info{namespace="east",instance="a",version="0.5.0"}', values: 1x580}
      - {series: 'pim_build_info{namespace="east",instance="b",version="0.6.0"}', values: 1x580}
    alert_rule_test:
      - {alertname: PimVersionsMixed, eval_time: 47h, exp_alerts: []}
      - alertname: PimVersionsMixed
        eval_time: 48h15m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: versions-mixed, namespace: east}
            exp_annotations:
              summary: "east: Processes have run 2 different versions for two days; finish the upgrade or roll it back."
              runbook: runbooks/PimVersionsMixed.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimVersionsMixed.md
  - name: PimVersionsMixed is silent while each cluster has one version
    interval: 5m
    input_series:
      - {series: 'pim_build_info{namespace="east",instance="a",version="0.6.0"}', values: 1x580}
      - {series: 'pim_build_info{namespace="east",instance="b",version="0.6.0"}', values: 1x580}
      - {series: 'pim_build_info{namespace="west",instance="c",version="0.5.0"}', values: 1x580}
    alert_rule_test:
      - {alertname: PimVersionsMixed, eval_time: 48h15m, exp_alerts: []}
  - name: PimRolloutStopped fires once for a cluster
    interval: 5m
    input_series:
      - {series: 'pim_rollout_stopped{namespace="east",instance="a"}', values: 0 1}
      - {series: 'pim_rollout_stopped{namespace="east",instance="b"}', values: 0 1}
    alert_rule_test:
      - alertname: PimRolloutStopped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: page, cause: rollout-stopped, namespace: east}
            exp_annotations:
              summary: "east: A rollout was stopped automatically; pim rollout status prints the reason and the revert command."
              runbook: runbooks/PimRolloutStopped.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimRolloutStopped.md
  - name: PimRolloutStopped is silent after an abort
    interval: 5m
    input_series:
      - {series: 'pim_rollout_stopped', values: 1 0}
    alert_rule_test:
      - {alertname: PimRolloutStopped, eval_time: 5m, exp_alerts: []}
  - name: PimRolloutUnprotected fires
    interval: 5m
    input_series:
      - {series: 'pim_rollout_unprotected', values: 1x2}
    alert_rule_test:
      - alertname: PimRolloutUnprotected
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: ticket, cause: rollout-unprotected}
            exp_annotations:
              summary: "A rollout's record or silos do not match its plan; pim rollout status names the problem."
              runbook: runbooks/PimRolloutUnprotected.md
              runbook_url: http://127.0.0.1:8081/runbooks/PimRolloutUnprotected.md
  - name: PimRolloutUnprotected is silent while a silo restarts
    interval: 5m
    input_series:
      - {series: 'pim_rollout_unprotected', values: 1 1 0}
    alert_rule_test:
      - {alertname: PimRolloutUnprotected, eval_time: 5m, exp_alerts: []}
      - {alertname: PimRolloutUnprotected, eval_time: 10m, exp_alerts: []}
