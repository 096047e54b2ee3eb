using System.Text.RegularExpressions;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Silo.Vault;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Silo.StatusPage;

/// <summary>Goal: the page and the alerts judge alike. Method: states, and the rules of the alerts.</summary>
public sealed class AdviserTests
{
    [Theory]
    [InlineData("healthy")]
    [InlineData("region-lost", "under-replicated", "region-unavailable")]
    [InlineData("quarantined", "region-rebuilding")]
    [InlineData("malformed", "region-sick", "region-filling-up")]
    [InlineData("held", "subscribers-held", "amnesia-guard-tripped")]
    [InlineData("mass-deletions", "mass-deletions")]
    [InlineData("silo-missing", "process-silent")]
    [InlineData("crash-loop", "process-restarting")]
    [InlineData("rollout-stopped", "rollout-stopped", "rollout-unprotected")]
    [InlineData("vault-silent", "process-silent")]
    [InlineData("vault-blind", "not-ready")]
    [InlineData("vault-failing", "vault-failing")]
    [InlineData("gateway-missing", "process-silent")]
    [InlineData("gateways-missing", "no-gateway")]
    [InlineData("gateway-lost", "no-phone-served")]
    [InlineData("wrong-key", "not-ready")]
    [InlineData("room-short", "room-short")]
    [InlineData("one-owner")]
    [InlineData("order-waits", "order-unapproved")]
    [InlineData("spare-used", "spare-token-used")]
    [InlineData("vault-behind", "vault-forked", "vault-failing", "vault-behind")]
    [InlineData("vault-gone", "vault-gone")]
    [InlineData("vault-differs", "vault-differs", "vault-not-rehearsed")]
    [InlineData(
        "below-quorum",
        "below-quorum", "integrity-violation", "no-quorum", "region-quarantined", "nothing-commits", "commit-budget-fast-burn", "region-unavailable")]
    public void State_has_these_findings_the_most_urgent_first(string state, params string[] kinds) =>
        Assert.Equal(kinds, Adviser.Judge(StatusViews.All[state]).Select(advice => advice.Kind));

    [Fact]
    public void Region_that_votes_before_its_photos_have_arrived_is_not_called_quarantined()
    {
        var rebuilding = StatusViews.All["quarantined"];

        var advice = Adviser.Judge(rebuilding with { Voting = 3, Regions = [.. rebuilding.Regions.Select(region => region with { HasVote = true })] });

        Assert.Equal("Region gamma votes, but its photos are still being copied.", Assert.Single(advice).Sentence);
    }

    [Fact]
    public void What_happened_before_the_history_began_is_no_news()
    {
        var old = StatusViews.Healthy.History.Select(sample => sample with { Violations = 2, GuardTrips = 1 }).ToList();
        var view = StatusViews.Healthy with { History = old, Safety = StatusViews.Clean with { Violations = 2, GuardTrips = 1 } };

        Assert.Empty(Adviser.Judge(view));
        Assert.Equal(
            ["integrity-violation", "amnesia-guard-tripped"],
            Adviser.Judge(view with { Safety = StatusViews.Clean with { Violations = 3, GuardTrips = 2 } }).Select(advice => advice.Kind));
        Assert.Equal(2, Adviser.Judge(view with { History = old[..7] }).Count);
    }

    [Theory]
    [InlineData(0, 10, 0.1, false)]
    [InlineData(0, 11, 0.1, true)]
    [InlineData(50, 0, 0.1, false)]
    [InlineData(57_600, 40, 10, false)]
    [InlineData(57_600, 240, 10, true)]
    public void Mass_deletions_call_for_a_person_when_they_are_many_and_far_more_than_usual(long before, long lately, double days, bool isTold)
    {
        var view = StatusViews.Healthy with
        {
            Began = StatusViews.Now.AddDays(-days),
            History = [.. StatusViews.Healthy.History.Select(sample => sample with { MassDeletions = before })],
            Safety = StatusViews.Clean with { MassDeletions = before + lately },
        };

        Assert.Equal(isTold, Adviser.Judge(view).Any(advice => advice.Kind == "mass-deletions"));
    }

    [Theory, InlineData(6, 0), InlineData(7, 11)]
    public void Mass_deletions_of_all_silos_count_together(long elsewhere, long wave) => Assert.Equal(
        wave,
        Adviser.WaveOfDeletions(StatusViews.Healthy with { Safety = StatusViews.Clean with { MassDeletions = 4, DeletionsElsewhere = new(elsewhere, 7) } }));

    [Fact]
    public void Comparison_is_overdue_after_two_days_also_when_there_never_was_one()
    {
        var never = StatusViews.Healthy.Regions.Select(region => region with { LastScrub = null }).ToList();
        var late = StatusViews.Healthy.Regions.Select(region => region with { LastScrub = StatusViews.Now.AddDays(-2.1) }).ToList();

        Assert.Equal(3, Adviser.Judge(StatusViews.Healthy with { Regions = never }).Count(advice => advice.Kind == "scrub-overdue"));
        Assert.Empty(Adviser.Judge(StatusViews.Healthy with { Regions = never, Began = StatusViews.Now.AddDays(-1) }));
        Assert.Equal(3, Adviser.Judge(StatusViews.Healthy with { Regions = late }).Count(advice => advice.Kind == "scrub-overdue"));
    }

    [Theory, InlineData(1), InlineData(500)]
    public void Silent_vault_process_whose_photos_lag_since_its_start_is_judged_by_its_own_figures(int hoursOfSilo)
    {
        var facts = new BackupFacts(TimeSpan.FromDays(3), TimeSpan.FromMinutes(5), Forked: 0, Error: null)
        {
            HasCompleted = false,
            PhotoDelay = TimeSpan.FromDays(3),
        };
        var report = new VaultContactReport("http://vault/", CompleteAt: null, SecondsBehind: hoursOfSilo * 3_600, 300, "Refused");

        var findings = Adviser.JudgeVaultProcess(new VaultAnswer(report) { Facts = facts, Findings = [], SilentFor = TimeSpan.FromMinutes(20) });

        Assert.Contains(findings, finding => finding.Sentence.Contains("at least 20 min behind", StringComparison.Ordinal));
    }

    [Theory, InlineData(195, false), InlineData(196, true)]
    public void Backup_that_has_stopped_for_hours_needs_an_operator_now(int minutes, bool isUrgent)
    {
        var view = StatusViews.Healthy with { Vault = new BackupFacts(TimeSpan.FromMinutes(minutes), TimeSpan.FromMinutes(5), Forked: 0, Error: null) };
        var silent = new VaultAnswer(new VaultContactReport("http://vault/", null, minutes * 60, 300, "Refused"));

        Assert.Equal(isUrgent ? "now" : "soon", Assert.Single(Adviser.Judge(view)).Urgency);
        Assert.Equal(isUrgent ? "now" : "soon", Adviser.Judge(StatusViews.Healthy with { VaultElsewhere = silent })[0].Urgency);
    }

    [Fact]
    public void Repair_that_takes_long_is_stuck()
    {
        var safety = StatusViews.Clean with { UnderReplicated = 1, RepairQueue = 1 };

        Assert.Empty(Adviser.Judge(StatusViews.Healthy with { Safety = safety with { OldestRepair = TimeSpan.FromSeconds(30) } }));
        Assert.Equal(
            ["repair-stuck"],
            Adviser.Judge(StatusViews.Healthy with { Safety = safety with { OldestRepair = TimeSpan.FromMinutes(16) } }).Select(advice => advice.Kind));
    }

    [Fact]
    public void Nothing_committed_in_the_last_minute_is_a_finding_whatever_was_before()
    {
        var view = StatusViews.Healthy;
        var refused = view.History
            .Select(sample => view.Now - sample.At < TimeSpan.FromMinutes(1) ? sample with { CommitsPerSecond = 0, FailuresPerSecond = 1 } : sample)
            .ToList();
        var silent = refused.Select(sample => sample with { FailuresPerSecond = 0 }).ToList();
        var slow = refused.Select(sample => sample with { CommitsPerSecond = 0.2 }).ToList();

        Assert.Contains("nothing-commits", Kinds(refused));
        Assert.DoesNotContain("nothing-commits", Kinds(silent));
        Assert.DoesNotContain("nothing-commits", Kinds(slow));

        IEnumerable<string> Kinds(List<NodeSample> history) => Adviser.Judge(view with { History = history }).Select(advice => advice.Kind);
    }

    [Fact]
    public void Every_kind_of_finding_has_a_case_that_causes_only_it()
    {
        Assert.Equal(FindingKind.All.Select(kind => kind.Name).Order(), InjectedFindings.All.Select(injected => injected.Kind).Order());
        Assert.All(InjectedFindings.All, injected => Assert.Equal(
            [(injected.Kind, injected.Urgency)], Adviser.Judge(injected.Apply(StatusViews.Healthy)).Select(finding => (finding.Kind, finding.Urgency))));
    }

    [Fact]
    public void Metric_has_the_urgency_of_each_finding()
    {
        var injected = InjectedFindings.All.SelectMany(one => Adviser.Judge(one.Apply(StatusViews.Healthy)));

        Assert.All([.. injected, FindingKind.VaultDamaged.Report("")], finding =>
        {
            var tags = Assert.Single(FindingGauge.Measure([finding]), series => series.Value > 0).Tags.ToArray();
            Assert.Equal($"{finding.Kind} {finding.Urgency}", $"{tags[0].Value} {tags[1].Value}");
        });
    }

    [Fact]
    public void Every_diagnosis_of_an_unhealthy_region_is_a_finding() => Assert.All(
        Enum.GetValues<DiagnosisKind>().Where(kind => kind != DiagnosisKind.Healthy),
        kind => Assert.Single(Adviser.Judge(StatusViews.Healthy with { Regions = [StatusViews.Healthy.Regions[0] with { Condition = kind }] })));

    [Fact]
    public void Findings_of_a_vault_process_stay_while_it_is_silent_and_their_commands_name_it()
    {
        var answer = new VaultAnswer(new VaultContactReport("http://vault/", null, 0, 300, "Refused")) { Findings = [FindingKind.VaultDamaged.Report("")] };

        var findings = Adviser.Judge(StatusViews.Healthy with { VaultElsewhere = answer });

        Assert.Equal([("vault-damaged", "pim vault status --url http://vault/"), ("process-silent", null)], findings.Select(one => (one.Kind, one.Command)));
    }

    [Fact]
    public void Unfinished_erasure_of_a_vault_process_names_the_keys_and_its_pruning_has_no_url()
    {
        var facts = new BackupFacts(TimeSpan.Zero, TimeSpan.FromMinutes(5), Forked: 0, Error: null) { MissingRecoveryKeys = ["01", "02"] };
        var answer = new VaultAnswer(new VaultContactReport("http://vault/", null, 0, 300, Silence: null))
        {
            Findings = Adviser.Judge(StatusViews.All["vault"] with { Vault = facts, IsRotating = true, IsAfterTotalLoss = true }),
        };

        var finding = Assert.Single(Adviser.Judge(StatusViews.Healthy with { VaultElsewhere = answer }));

        Assert.Contains("01 or 02", finding.Sentence, StringComparison.Ordinal);
        Assert.Equal("pim vault prune --recovery-key FILE", finding.Command);
    }

    [Theory]
    [InlineData("pim vault forks", "k8s/scripts/pim.sh east vault forks")]
    [InlineData("pim vault prune", "k8s/scripts/pim.sh east vault prune")]
    [InlineData(null, "k8s/scripts/pim.sh east vault status")]
    public void Command_for_a_vault_process_that_takes_no_token_at_its_url_uses_the_script(string? reported, string expected)
    {
        var answer = new VaultAnswer(new VaultContactReport("http://vault/", null, 0, 300, Silence: null))
        {
            Findings = [FindingKind.VaultForked.Report("It has forked.") with { Command = reported }],
            Script = KubernetesScript.In("east"),
        };

        Assert.Equal(expected, Assert.Single(Adviser.JudgeVaultProcess(answer)).Command);
    }

    [Fact]
    public void Every_pruning_of_a_vault_process_has_its_folder_and_retention()
    {
        const string Command = "pim vault prune --vault /backup";
        var facts = new BackupFacts(TimeSpan.Zero, TimeSpan.FromMinutes(5), Forked: 0, Error: null)
        {
            OverdueErasures = 1,
            MissingRecoveryKeys = ["01"],
            SincePruning = TimeSpan.FromDays(40),
            PruningCommand = Command,
        };
        var answer = new VaultAnswer(new VaultContactReport("http://vault/", null, 0, 300, Silence: null))
        {
            Findings = Adviser.Judge(StatusViews.All["vault"] with { Vault = facts }),
        };

        var findings = Adviser.Judge(StatusViews.Healthy with { VaultElsewhere = answer });

        Assert.Equal([Command, $"{Command} --recovery-key FILE", Command], findings.Select(finding => finding.Command));
    }

    [Fact]
    public void Garbage_collection_whose_progress_stays_unreadable_is_overdue()
    {
        var unread = StatusViews.Healthy with { Collection = null };

        Assert.Equal("maintenance-overdue", Assert.Single(Adviser.Judge(unread)).Kind);
        Assert.Empty(Adviser.Judge(unread with { Began = StatusViews.Now.AddDays(-1) }));
        Assert.Empty(Adviser.Judge(unread with { HoldsLedgers = false }));
    }

    [Fact]
    public void Urgency_and_runbook_are_those_of_the_alert()
    {
        var rules = Repository.Read("k8s/monitoring/alerts.yaml").Split("- alert: ").Skip(1).ToDictionary(rule => rule.Split('\n')[0]);

        Assert.All(FindingKind.All, kind =>
        {
            var same = rules.Where(rule => Regex.IsMatch(rule.Value, $"cause(: | \"){kind.Name}[\"\n]")).Select(rule => rule.Key);
            Assert.Equal(kind.Runbook, same.SingleOrDefault() ?? kind.Runbook);
            Assert.Contains(kind.Runbook, Runbook.All);
            if (kind.Urgency != "wait")
                Assert.Equal(kind.Urgency == "now", rules[kind.Runbook].Contains("severity: page", StringComparison.Ordinal));
        });
    }

    [Fact]
    public void Reference_page_lists_every_kind() => Assert.Equal(
        FindingKind.All.Select(kind => $"`{kind.Name}` {kind.Urgency} {kind.Runbook}").Order(),
        Repository.Read("docs/reference/findings.md").Split('\n').Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells.Length == 6 && cells[1].StartsWith('`')).Select(cells => $"{cells[1]} {cells[2]} {cells[4].Trim('`')}").Order());
}
