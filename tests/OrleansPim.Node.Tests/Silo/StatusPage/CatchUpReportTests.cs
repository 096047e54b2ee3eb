using OrleansPim.Cli;
using OrleansPim.Cli.Commands;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Tests.Silo.StatusPage;

/// <summary>Goal: a backup that still compares subscribers is explained, and never called complete. Method: the texts and exit codes for given facts.</summary>
public sealed class CatchUpReportTests
{
    private static readonly BackupFacts Facts = new(TimeSpan.FromMinutes(20), TimeSpan.FromMinutes(5), Forked: 0, Error: null);

    private static readonly VaultReport Report =
        new("vault", DateTimeOffset.UnixEpoch, SecondsBehind: 900, 1, 1, 9, Error: null, [], [], new Dictionary<string, string>()) { Unexamined = 120_000 };

    [Theory, InlineData(0, 0, true), InlineData(1, 0, false), InlineData(0, 1, false)]
    public void Damage_counts_as_repaired_only_when_all_subscribers_are_examined_and_checked(int unexamined, int toCheck, bool isRepaired)
    {
        var finding = Find("vault-damaged", Facts with { Damaged = 1, Unexamined = unexamined, Unchecked = toCheck });

        Assert.Equal(isRepaired, finding.Sentence.Contains("was backed up again", StringComparison.Ordinal));
        Assert.Equal(isRepaired, finding.Urgency == HealthFinding.Warning);
    }

    [Theory, InlineData(null, true), InlineData("No space left on device.", false)]
    public void The_lag_is_explained_unless_the_backup_fails(string? error, bool isExplained)
    {
        const string explanation = "New changes are being backed up";

        var finding = Find("vault-behind", Facts with { Unexamined = 120_000, Error = error });
        var summary = VaultText.Summarize(Report with { Error = error });

        Assert.Equal(isExplained, finding.Sentence.Contains(explanation, StringComparison.Ordinal));
        Assert.Equal(isExplained, summary.Contains(explanation, StringComparison.Ordinal));
    }

    [Theory, InlineData(0, true), InlineData(1, false)]
    public void A_run_that_a_stop_cut_short_fails(int unexamined, bool succeeds) =>
        Assert.Equal(succeeds, VaultCommands.JudgeRun(Report with { Unexamined = unexamined }) == ExitCode.Ok);

    [Fact]
    public void The_lag_is_not_explained_while_ledgers_cannot_be_read()
    {
        var finding = Find("vault-behind", Facts with { Unexamined = 120_000, Postponed = 256 });
        var report = Report with { Postponed = new Dictionary<string, string> { ["ann"] = "No quorum." } };

        Assert.DoesNotContain("New changes", finding.Sentence, StringComparison.Ordinal);
        Assert.Null(VaultText.CatchUp(report));
    }

    [Theory, InlineData(true, 2, true), InlineData(true, 0, false), InlineData(false, 2, false)]
    public void An_operators_run_continues_after_damage_but_not_in_an_outage(bool hasMore, int unexamined, bool continues)
    {
        var askedAt = DateTimeOffset.UnixEpoch;
        var state = new VaultState(CompleteAt: askedAt) { HasMore = hasMore, Unexamined = unexamined };

        Assert.Equal(continues, state.NeedsAnotherRun(askedAt));
    }

    [Fact]
    public void The_uptime_is_not_shown_as_a_bound_of_the_lag()
    {
        var facts = Facts with { HasCompleted = false, Progress = "A backup is running." };

        var page = StatusDocument.Of(StatusViews.Healthy with { Vault = facts }).Text;

        Assert.DoesNotContain("at most", page, StringComparison.Ordinal);
        Assert.Contains("No backup has completed since this process started, 20 min ago.", page, StringComparison.Ordinal);
        Assert.Contains("A backup is running.", page, StringComparison.Ordinal);
        Assert.Equal("The backup is at least 20 min behind.", Find("vault-behind", facts).Sentence);
    }

    private static HealthFinding Find(string kind, BackupFacts facts) =>
        Assert.Single(Adviser.Judge(StatusViews.Healthy with { Vault = facts }), one => one.Kind == kind);
}
