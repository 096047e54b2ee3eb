using System.Globalization;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Silo.Monitoring.Capacity;
using OrleansPim.Silo.Monitoring.Metrics;

namespace OrleansPim.Silo.StatusPage;

/// <summary>Judges a node as the alerts do, from what one node knows.</summary>
/// <remarks>Pure. The limits are those of the alerts, whose rules stand in <c>k8s/monitoring/alerts.yaml</c>.</remarks>
internal static class Adviser
{
    private const double ErrorBudget = 0.000_5;
    private const double FastBurn = 14.4;
    private const double LateVault = 3;
    private const int FewMassDeletions = 10;
    private const double MassDeletionJump = 5;

    private static readonly TimeSpan LongLag = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan StuckRepair = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan ScrubDeadline = TimeSpan.FromDays(2);
    private static readonly TimeSpan RehearsalDeadline = TimeSpan.FromDays(30);

    /// <summary>What a person should know and do, the most urgent first and what mends itself last; empty when all is well.</summary>
    /// <remarks>With wrong settings all else that a process sees follows from them, and what is said to that would mislead.</remarks>
    public static IReadOnlyList<Advice> Judge(StatusView view) => view.SettingsFault is { } fault
        ? [Now("PimNotReady", "The settings of this process keep it from the regions.") with { Step = fault }]
        :
        [
            .. JudgeSafety(view).Concat(JudgeVault(view)).Concat(JudgeRegions(view)).Concat(JudgeProcesses(view)).Concat(JudgeService(view)).Concat(JudgeRoom(view))
                .OrderBy(advice => advice.IsMending).ThenByDescending(advice => advice.Urgency),
        ];

    private static IEnumerable<Advice> JudgeSafety(StatusView view)
    {
        var safety = view.Safety;
        if (view is { RecoveringSince: not null, Restoring: { } restoring })
            yield return Now("PimRecovering", string.Create(CultureInfo.InvariantCulture, $"Everybody comes back from the vault: {restoring.Back:N0} of {restoring.Total:N0} subscribers are served, and the others get 503 until they are back.")) with { IsMending = true, Step = "Wait. Only if that number does not grow, run `pim vault restore --all` again: it goes on where it was." };
        else if (view.RecoveringSince is { } since)
            yield return Now("PimRecovering", $"The deployment recovers from a loss since {Ages.Duration(view.Now - since)}: subscribers get 503 until they are released.");
        if (safety.Held > 0 && view.Restoring is null)
            yield return Now("PimSubscribersHeld", $"{Count(safety.Held, "subscriber is", "subscribers are")} held: their phones get 503 so that no copy is wiped.");
        if (safety.BelowQuorum > 0)
            yield return Now("PimBelowQuorum", $"{Count(safety.BelowQuorum, "ledger is", "ledgers are")} known to be in fewer regions than a quorum.");
        if (safety.Violations > Earlier(view, sample => sample.Violations))
            yield return Now("PimIntegrityViolation", "Stored data contradicted itself in the last minutes; none of it was served.");
        if (safety.GuardTrips > Earlier(view, sample => sample.GuardTrips))
            yield return Now("PimAmnesiaGuardTripped", "In the last minutes a phone or a store knew more than a ledger.");
        if (safety.MassDeletions - Earlier(view, sample => sample.MassDeletions) is var deletions && IsJump(view, deletions))
            yield return Now("PimMassDeletions", $"Devices deleted much of {Count(deletions, "collection", "collections")} in the last minutes.");
        if (view.People is { Waiting: > 0 } people)
            yield return Soon("PimOrderUnapproved", $"{Count(people.Waiting, "order waits", "orders wait")} for a second owner.");
        if (view.People is { OpenSpares: { Count: > 0 } spares })
            yield return Now("PimSpareTokenUsed", $"The spare token {string.Join(", ", spares)} was used: somebody opened its envelope.");
        if (safety.OldestRepair > StuckRepair)
            yield return Soon("PimRepairStuck", $"Something has lacked a replica for {Ages.Duration(safety.OldestRepair)}.");
        else if (safety.UnderReplicated > 0 && safety.OldestRepair > LongLag)
            yield return Soon("PimUnderReplicated", $"{Count(safety.UnderReplicated, "ledger has", "ledgers have")} not been in every region for over a minute.");
    }

    // A node that is younger than a day knows only a part of a usual day's deletions, and so errs towards telling.
    private static bool IsJump(StatusView view, long deletions) => deletions > FewMassDeletions
        && deletions / NodeHistory.Length.TotalDays > MassDeletionJump * view.Safety.MassDeletions / Math.Max(1, (view.Now - view.Began).TotalDays);

    private static IEnumerable<Advice> JudgeVault(StatusView view)
    {
        if (view.Vault is { Forked: > 0 } vault)
            yield return Now("PimVaultForked", $"{Count(vault.Forked, "ledger does", "ledgers do")} not continue what the vault has: the regions went back in time, or somebody rewrote them.");
        if (view.Vault is { Differing: > 0 } other)
            yield return Now("PimVaultDiffers", $"{Count(other.Differing, "subscriber", "subscribers")} would not come back from the vault as they are in the regions.");
        if (view.Vault is { IsGone: true })
            yield return Soon("PimVaultGone", "The vault is gone: its disk may not be mounted. No new one begins before somebody says so.");
        if (view.Vault is { } untried && (untried.RehearsedWithin > RehearsalDeadline || untried.SinceRehearsal > TimeSpan.FromDays(1) + LateVault * untried.Interval))
            yield return Soon("PimVaultNotRehearsed", $"No restore from the vault was rehearsed for {Ages.Duration(untried.SinceRehearsal)}, and that of everybody not within {Ages.Duration(untried.RehearsedWithin)}.");
        if (view.Vault is { } late && late.Behind > LateVault * late.Interval)
            yield return Soon("PimVaultBehind", $"The vault is {Ages.Duration(late.Behind)} behind.");
        else if (view.Vault is { IsGone: false, Error: { } error } && view.Voting >= view.Quorum)
            yield return Soon("PimVaultFailing", $"The last run of the vault failed: {error}");
        if (view.VaultElsewhere is { IsWell: false } elsewhere)
        {
            var urgency = elsewhere.Alert is "PimVaultForked" or "PimVaultDiffers" or "PimNotReady" ? Urgency.Now : Urgency.Soon;
            yield return new Advice(elsewhere.Alert ?? "PimVaultBehind", urgency, elsewhere.Describe()) { Step = elsewhere.Step };
        }
    }

    private static IEnumerable<Advice> JudgeRegions(StatusView view)
    {
        if (view.IsStarted && view.Voting < view.Quorum)
            yield return Now("PimNoQuorum", $"{view.Voting} of {view.Regions.Count} regions answer and have a vote; {view.Quorum} are needed, so nothing can be changed.");
        foreach (var region in view.Regions)
        {
            if (JudgeRegion(region) is { } advice)
                yield return advice with { Step = region.Step, IsMending = region.Condition == DiagnosisKind.Rebuilding && view.Voting >= view.Quorum };
            if (view.HoldsLedgers && view.Now - (region.LastScrub ?? view.Began) > ScrubDeadline)
                yield return Soon("PimScrubOverdue", $"Region {region.Name} was not compared with the others for two days.");
        }
    }

    private static Advice? JudgeRegion(RegionView region) => region.Condition switch
    {
        DiagnosisKind.Quarantined or DiagnosisKind.Rebuilding =>
            Now("PimRegionQuarantined", $"Region {region.Name} forgot something and has no vote until it is rebuilt."),
        DiagnosisKind.Unreachable or DiagnosisKind.Missing => Soon("PimRegionUnavailable", $"Region {region.Name} does not answer."),
        DiagnosisKind.Full => Soon("PimRegionFull", $"Region {region.Name} has no room left and takes no changes."),
        DiagnosisKind.Denied => Soon("PimRegionDenied", $"Region {region.Name} refuses our credential."),
        DiagnosisKind.Expiring => Soon("PimCredentialEnds", $"The credential for region {region.Name} ends soon, or a new one cannot be used."),
        DiagnosisKind.FillingUp => Soon("PimRegionFillingUp", $"The disk of region {region.Name} is nearly full."),
        DiagnosisKind.Malformed or DiagnosisKind.ReadOnly or DiagnosisKind.Undecided or DiagnosisKind.Slow => Soon("PimRegionSick", $"Region {region.Name} is {region.Condition.Name()}."),

        // What it lacks is told of the ledgers; without a vote it is one of another configuration, or was not judged yet.
        _ => null,
    };

    private static IEnumerable<Advice> JudgeProcesses(StatusView view)
    {
        if (view is { IsStarted: true, Silos: 0 })
            yield return Now("PimNoGateway", "No silo is connected, so phones get 503.") with { Step = "Look whether silos run, and whether this gateway may reach them." };
        if (view.Cluster is { IsComplete: false } cluster)
            yield return Soon("PimSiloDown", cluster.Describe()) with { Step = SilosReport.Step };
        if (view.Gateways is { IsComplete: false } gateways)
            yield return (gateways.Serving == 0 ? Now("PimNoGateway", gateways.Describe()) : Soon("PimProcessSilent", gateways.Describe())) with { Step = GatewaysReport.Step };
    }

    // Of a disk that is nearly full, or full, the region's diagnosis has told.
    private static IEnumerable<Advice> JudgeRoom(StatusView view) =>
        from place in view.Room?.Places ?? []
        where place.IsShort
            && !view.Regions.Any(region => region.Condition is DiagnosisKind.FillingUp or DiagnosisKind.Full && CapacityWatch.NameOf(region.Name) == place.Name)
        select Soon("PimRoomShort", place.DescribeShortage()) with { Step = PlaceReport.Step };

    private static IEnumerable<Advice> JudgeService(StatusView view)
    {
        foreach (var trouble in view.Certificates)
            yield return Soon("PimCredentialEnds", trouble);
        if (NodeHistory.IsStandstill(view.History, view.Now))
            yield return Now("PimNothingCommits", "Changes were asked for in the last minute, and not one was committed.");
        var failures = view.History.Sum(sample => sample.FailuresPerSecond);
        var share = failures / (failures + view.History.Sum(sample => sample.CommitsPerSecond));
        if (share > FastBurn * ErrorBudget)
            yield return Now("PimCommitBudgetFastBurn", string.Create(CultureInfo.InvariantCulture, $"{share * 100:0.#} % of the changes of the last minutes failed."));
    }

    private static Advice Now(string runbook, string finding) => new(runbook, Urgency.Now, finding);

    private static Advice Soon(string runbook, string finding) => new(runbook, Urgency.Soon, finding);

    private static string Count(long count, string one, string many) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {(count == 1 ? one : many)}");

    // Before the first sample everything that was counted is from the last minutes.
    private static long Earlier(StatusView view, Func<NodeSample, long> figure) =>
        view.History.Count < NodeHistory.MaximumSamples ? 0 : figure(view.History[0]);
}
