# The cases that last six hours or more. With all rules evaluated every 15 s, as in alerts.test.yaml, they would take minutes.
rule_files:
  - alerts.yaml

evaluation_interval: 5m

tests:
  - name: PimMassDeletions is silent among a million subscribers on a day like any other
    interval: 1m
    input_series:
      - {series: 'pim_mass_deletions_total{instance="a"}', values: 0+4x360}
    alert_rule_test:
      - {alertname: PimMassDeletions, eval_time: 6h, exp_alerts: []}

  - name: PimVaultUnsealed is silent
    interval: 1h
    input_series:
      - {series: 'pim_vault_unsealed{instance="a"}', values: 3x30}
    alert_rule_test:
      - {alertname: PimVaultUnsealed, eval_time: 25h, exp_alerts: []}

  - name: PimVaultDamaged is silent about what has been known for a day
    interval: 1h
    input_series:
      - {series: 'pim_vault_damaged{instance="a"}', values: 2x30}
    alert_rule_test:
      - {alertname: PimVaultDamaged, eval_time: 25h, exp_alerts: []}

  - name: PimVaultNotRehearsed fires
    interval: 1h
    input_series:
      - {series: 'pim_vault_rehearsal_age_seconds{instance="a"}', values: 0+3600x30}
      - {series: 'pim_vault_interval_seconds{instance="a"}', values: 300x30}
      - {series: 'pim_vault_rehearsal_round_seconds{instance="b"}', values: 31536000x30}
    alert_rule_test:
      - alertname: PimVaultNotRehearsed
        eval_time: 25h
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations:
              summary: Restore tests of the backup vault on a are overdue.
              runbook: runbooks/PimVaultNotRehearsed.md
          - exp_labels: {severity: ticket, instance: b}
            exp_annotations:
              summary: Restore tests of the backup vault on b are overdue.
              runbook: runbooks/PimVaultNotRehearsed.md

  - name: PimVaultNotRehearsed is silent while everybody has their turn
    interval: 1h
    input_series:
      - {series: 'pim_vault_rehearsal_age_seconds{instance="a"}', values: 300x30}
      - {series: 'pim_vault_interval_seconds{instance="a"}', values: 300x30}
      - {series: 'pim_vault_rehearsal_round_seconds{instance="a"}', values: 1209600x30}
    alert_rule_test:
      - {alertname: PimVaultNotRehearsed, eval_time: 25h, exp_alerts: []}

  - name: PimVaultNotVerified fires
    interval: 5m
    input_series:
      - {series: 'pim_vault_verification_age_seconds{instance="a"}', values: 86400+300x60}
      - {series: 'pim_vault_verification_interval_seconds{instance="a"}', values: 86400x60}
      - {series: 'pim_vault_interval_seconds{instance="a"}', values: 300x60}
    alert_rule_test:
      - {alertname: PimVaultNotVerified, eval_time: 3h, exp_alerts: []}
      - alertname: PimVaultNotVerified
        eval_time: 4h
        exp_alerts:
          - exp_labels: {severity: ticket, instance: a}
            exp_annotations:
              summary: The verification of backup files on a is overdue.
              runbook: runbooks/PimVaultNotVerified.md

  - name: PimVaultNotVerified is silent within the interval of a cloud store
    interval: 5m
    input_series:
      - {series: 'pim_vault_verification_age_seconds{instance="a"}', values: 2592000x60}
      - {series: 'pim_vault_verification_interval_seconds{instance="a"}', values: 2592000x60}
      - {series: 'pim_vault_interval_seconds{instance="a"}', values: 300x60}
    alert_rule_test:
      - {alertname: PimVaultNotVerified, eval_time: 4h, exp_alerts: []}

  - name: PimCommitBudgetSlowBurn fires
    interval: 5m
    input_series:
      - {series: 'pim_commits_total{outcome="committed",instance="a"}', values: 0+995x100}
      - {series: 'pim_commits_total{outcome="unknown",instance="a"}', values: 0+5x100}
    alert_rule_test:
      - alertname: PimCommitBudgetSlowBurn
        eval_time: 7h
        exp_alerts:
          - exp_labels: {severity: ticket}
            exp_annotations:
              summary: 0.5% of commits failed in the last six hours.
              runbook: runbooks/PimCommitBudgetSlowBurn.md

  - name: PimCommitBudgetSlowBurn is silent
    interval: 5m
    input_series:
      - {series: 'pim_commits_total{outcome="committed",instance="a"}', values: 0+999x100}
      - {series: 'pim_commits_total{outcome="unknown",instance="a"}', values: 0+1x100}
    alert_rule_test:
      - {alertname: PimCommitBudgetSlowBurn, eval_time: 7h, exp_alerts: []}
