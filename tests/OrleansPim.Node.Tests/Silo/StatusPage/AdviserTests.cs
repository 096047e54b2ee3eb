using System.Text.RegularExpressions;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Silo.StatusPage;

/// <summary>Goal: the page and the alerts judge alike. Method: states, and the rules of the alerts.</summary>
public sealed class AdviserTests
{
    [Theory]
    [InlineData("healthy")]
    [InlineData("region-lost", "PimUnderReplicated", "PimRegionUnavailable")]
    [InlineData("quarantined", "PimRegionQuarantined")]
    [InlineData("malformed", "PimRegionFillingUp", "PimRegionSick")]
    [InlineData("held", "PimSubscribersHeld", "PimAmnesiaGuardTripped")]
    [InlineData("mass-deletions", "PimMassDeletions")]
    [InlineData("silo-missing", "PimSiloDown")]
    [InlineData("crash-loop", "PimProcessRestarting")]
    [InlineData("rollout-stopped", "PimRolloutStopped", "PimRolloutUnprotected")]
    [InlineData("vault-silent", "PimVaultBehind")]
    [InlineData("vault-blind", "PimNotReady")]
    [InlineData("vault-failing", "PimVaultFailing")]
    [InlineData("gateway-missing", "PimProcessSilent")]
    [InlineData("gateways-missing", "PimNoGateway")]
    [InlineData("gateway-lost", "PimNoGateway")]
    [InlineData("wrong-key", "PimNotReady")]
    [InlineData("room-short", "PimRoomShort")]
    [InlineData("one-owner")]
    [InlineData("order-waits", "PimOrderUnapproved")]
    [InlineData("spare-used", "PimSpareTokenUsed")]
    [InlineData("vault-behind", "PimVaultForked", "PimVaultBehind")]
    [InlineData("vault-gone", "PimVaultGone")]
    [InlineData("vault-differs", "PimVaultDiffers", "PimVaultNotRehearsed")]
    [InlineData(
        "below-quorum",
        "PimBelowQuorum", "PimIntegrityViolation", "PimNoQuorum", "PimRegionQuarantined", "PimNothingCommits", "PimCommitBudgetFastBurn", "PimRegionUnavailable")]
    public void State_calls_for_these_pages_the_most_urgent_first(string state, params string[] pages) =>
        Assert.Equal(pages, Adviser.Judge(StatusViews.All[state]).Select(advice => advice.Runbook));

    [Fact]
    public void Region_that_votes_before_its_photos_have_arrived_is_not_called_quarantined()
    {
        var rebuilding = StatusViews.All["quarantined"];

        var advice = Adviser.Judge(rebuilding with { Voting = 3, Regions = [.. rebuilding.Regions.Select(region => region with { HasVote = true })] });

        Assert.Equal("Region gamma votes, but its photos are still being copied.", Assert.Single(advice).Finding);
    }

    [Fact]
    public void What_happened_before_the_history_began_is_no_news()
    {
        var old = StatusViews.Healthy.History.Select(sample => sample with { Violations = 2, GuardTrips = 1 }).ToList();
        var view = StatusViews.Healthy with { History = old, Safety = StatusViews.Clean with { Violations = 2, GuardTrips = 1 } };

        Assert.Empty(Adviser.Judge(view));
        Assert.Equal(
            ["PimIntegrityViolation", "PimAmnesiaGuardTripped"],
            Adviser.Judge(view with { Safety = StatusViews.Clean with { Violations = 3, GuardTrips = 2 } }).Select(advice => advice.Runbook));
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

        Assert.Equal(isTold, Adviser.Judge(view).Any(advice => advice.Runbook == "PimMassDeletions"));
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

        Assert.Equal(3, Adviser.Judge(StatusViews.Healthy with { Regions = never }).Count(advice => advice.Runbook == "PimScrubOverdue"));
        Assert.Empty(Adviser.Judge(StatusViews.Healthy with { Regions = never, Began = StatusViews.Now.AddDays(-1) }));
        Assert.Equal(3, Adviser.Judge(StatusViews.Healthy with { Regions = late }).Count(advice => advice.Runbook == "PimScrubOverdue"));
    }

    [Theory, InlineData(195, false), InlineData(196, true)]
    public void Backup_that_has_stopped_for_hours_needs_an_operator_now(int minutes, bool isUrgent)
    {
        var view = StatusViews.Healthy with { Vault = new VaultView(TimeSpan.FromMinutes(minutes), TimeSpan.FromMinutes(5), Forked: 0, "No space.") };

        Assert.Equal(isUrgent ? Urgency.Now : Urgency.Soon, Assert.Single(Adviser.Judge(view)).Urgency);
    }

    [Fact]
    public void Repair_that_takes_long_is_stuck()
    {
        var safety = StatusViews.Clean with { UnderReplicated = 1, RepairQueue = 1 };

        Assert.Empty(Adviser.Judge(StatusViews.Healthy with { Safety = safety with { OldestRepair = TimeSpan.FromSeconds(30) } }));
        Assert.Equal(
            ["PimRepairStuck"],
            Adviser.Judge(StatusViews.Healthy with { Safety = safety with { OldestRepair = TimeSpan.FromMinutes(16) } }).Select(advice => advice.Runbook));
    }

    [Fact]
    public void Nothing_committed_in_the_last_minute_calls_for_its_page_whatever_was_before()
    {
        var view = StatusViews.Healthy;
        var refused = view.History
            .Select(sample => view.Now - sample.At < TimeSpan.FromMinutes(1) ? sample with { CommitsPerSecond = 0, FailuresPerSecond = 1 } : sample)
            .ToList();
        var silent = refused.Select(sample => sample with { FailuresPerSecond = 0 }).ToList();
        var slow = refused.Select(sample => sample with { CommitsPerSecond = 0.2 }).ToList();

        Assert.Contains("PimNothingCommits", Pages(refused));
        Assert.DoesNotContain("PimNothingCommits", Pages(silent));
        Assert.DoesNotContain("PimNothingCommits", Pages(slow));

        IEnumerable<string> Pages(List<NodeSample> history) => Adviser.Judge(view with { History = history }).Select(advice => advice.Runbook);
    }

    [Fact]
    public void Urgency_is_that_of_the_alert_of_the_same_name()
    {
        var rules = Repository.Read("k8s/monitoring/alerts.yaml");

        Assert.All(StatusViews.All.Values.SelectMany(Adviser.Judge), advice =>
        {
            var severity = Regex.Match(rules, $@"alert: {advice.Runbook}\n(?:.*\n)*?\s+severity: (\w+)").Groups[1].Value;
            Assert.Equal(advice.Urgency == Urgency.Now ? "page" : "ticket", severity);
        });
    }
}
