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
    /// <summary>The next step after a check has withheld a result.</summary>
    public const string FailedCheckStep = "Roll the version back, and report the bug with pim debug bundle. Log events 3081 and 8010 name the check.";

    private const double ErrorBudget = 0.000_5;
    private const double FastBurn = 14.4;
    private const double LateVault = 3;

    private static readonly TimeSpan LongLag = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan StuckRepair = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan StoppedVault = TimeSpan.FromHours(3);
    private static readonly TimeSpan ScrubDeadline = TimeSpan.FromDays(2);
    private static readonly TimeSpan RehearsalDeadline = TimeSpan.FromDays(30);

    /// <summary>What a person should know and do, the most urgent first and what mends itself last; empty when all is well.</summary>
    /// <remarks>With wrong settings all else that a process sees follows from them, and what is said to that would mislead.</remarks>
    public static IReadOnlyList<Advice> Judge(StatusView view) => view.SettingsFault is { } fault
        ? [Now("PimNotReady", "This process cannot use the regions because of its configuration.") with { Step = fault }]
        :
        [
            .. JudgeSafety(view).Concat(JudgeVault(view)).Concat(JudgeRegions(view)).Concat(JudgeProcesses(view)).Concat(JudgeService(view)).Concat(JudgeRoom(view))
                .OrderBy(advice => advice.IsMending).ThenByDescending(advice => advice.Urgency),
        ];

    /// <summary>The cluster's mass deletions in the last minutes, or 0 if their number is normal.</summary>
    public static long WaveOfDeletions(StatusView view) =>
        MassDeletionCounts.Of(view.Safety.MassDeletions, view.History, view.Now - view.Began).Plus(view.Safety.DeletionsElsewhere) is { IsWave: true } wave
            ? wave.Recent
            : 0;

    private static IEnumerable<Advice> JudgeSafety(StatusView view)
    {
        var safety = view.Safety;
        if (view.Restoring is { } restoring)
            yield return (restoring.AreAllServed
                ? Soon("PimRestoreUnfinished", $"A full restore is unfinished: {restoring.Describe()}")
                : Now("PimRecovering", $"A full restore is in progress: {restoring.Describe()}")) with
            {
                IsMending = !restoring.IsStopped,
                Step = restoring.DescribeNextStep(),
            };
        if (view is { RecoveringSince: { } since, Restoring: null or { IsOnHold: true } })
            yield return Now("PimRecovering",
                $"A recovery from data loss has been in progress for {Ages.Duration(view.Now - since)}; subscribers get 503 until their hold is lifted.");
        if (safety.Held > 0 && view.Restoring is null or { AreAllServed: true })
            yield return Now("PimSubscribersHeld",
                $"{Count(safety.Held, "subscriber is", "subscribers are")} on hold; their phones get 503 so that no copy is wiped.");
        if (safety.BelowQuorum > 0)
            yield return Now("PimBelowQuorum", $"{Count(safety.BelowQuorum, "ledger is", "ledgers are")} known to be in fewer regions than a quorum.");
        if (safety.Violations > Earlier(view, sample => sample.Violations))
            yield return Now("PimIntegrityViolation", "Stored data failed an integrity check in the last few minutes; none of it was served.");
        if (safety.GuardTrips > Earlier(view, sample => sample.GuardTrips))
            yield return Now("PimAmnesiaGuardTripped", "In the last few minutes, a phone or a store has seen a newer state than the ledger has.");
        if (WaveOfDeletions(view) is > 0 and var deletions)
            yield return Now("PimMassDeletions", $"Devices deleted much of {Count(deletions, "collection", "collections")} in the last few minutes.");
        if (view.People is { Waiting: > 0 } people)
            yield return Soon("PimOrderUnapproved", $"{Count(people.Waiting, "admin action is", "admin actions are")} waiting for two-person approval.");
        if (view.People is { OpenSpares: { Count: > 0 } spares })
            yield return Now("PimSpareTokenUsed", $"The break-glass (spare) token {string.Join(", ", spares)} was used.");
        if (safety.OldestRepair > StuckRepair)
            yield return Soon("PimRepairStuck", $"Some data has lacked a replica for {Ages.Duration(safety.OldestRepair)}.");
        else if (safety.UnderReplicated > 0 && safety.OldestRepair > LongLag)
            yield return Soon("PimUnderReplicated", $"{Count(safety.UnderReplicated, "ledger has", "ledgers have")} not been in every region for over a minute.");
    }

    private static IEnumerable<Advice> JudgeVault(StatusView view)
    {
        if (view.Vault is { Forked: > 0 } vault)
            yield return Now("PimVaultForked",
                $"{Count(vault.Forked, "ledger has", "ledgers have")} diverged from the backup vault: the regions were rolled back or rewritten.");
        if (view.Vault is { Differing: > 0 } other)
            yield return Now("PimVaultDiffers",
                $"Restore tests of {Count(other.Differing, "subscriber", "subscribers")} do not match the data in the regions.");
        if (view.Vault is { IsGone: true })
            yield return Soon("PimVaultGone",
                "The backup vault is missing; its disk may not be mounted. A new vault is created only when an operator requests it.");
        if (view.Vault is { } untried && (untried.RehearsedWithin > RehearsalDeadline || untried.SinceRehearsal > TimeSpan.FromDays(1) + LateVault * untried.Interval))
            yield return Soon("PimVaultNotRehearsed",
                $"Restore tests are overdue: none has run for {Ages.Duration(untried.SinceRehearsal)}, and not all subscribers were tested within "
                + $"{Ages.Duration(untried.RehearsedWithin)}.");
        if (view.Vault is { } stopped && stopped.Behind > StoppedVault + (LateVault * stopped.Interval))
            yield return Now("PimVaultBehind", $"No backup has completed for {Ages.Duration(stopped.Behind)}.");
        else if (view.Vault is { } late && late.Behind > LateVault * late.Interval)
            yield return Soon("PimVaultBehind", $"The backup is {Ages.Duration(late.Behind)} behind.");
        else if (view.Vault is { IsGone: false, Error: { } error } && view.Voting >= view.Quorum)
            yield return Soon("PimVaultFailing", $"The last backup run failed: {error}");
        if (view.VaultElsewhere is { IsWell: false } elsewhere)
        {
            var urgency = elsewhere.Alert is "PimVaultForked" or "PimVaultDiffers" or "PimNotReady" ? Urgency.Now : Urgency.Soon;
            yield return new Advice(elsewhere.Alert ?? "PimVaultBehind", urgency, elsewhere.Describe()) { Step = elsewhere.Step };
        }
    }

    private static IEnumerable<Advice> JudgeRegions(StatusView view)
    {
        if (view.IsStarted && view.Voting < view.Quorum)
            yield return Now("PimNoQuorum",
                $"{view.Voting} of {view.Regions.Count} regions are available and voting; {view.Quorum} are needed, so all writes fail.");
        foreach (var region in view.Regions)
        {
            if (JudgeRegion(region) is { } advice)
                yield return advice with { Step = region.Step, IsMending = region.Condition == DiagnosisKind.Rebuilding && view.Voting >= view.Quorum };
            if (view.HoldsLedgers && view.Now - (region.LastScrub ?? view.Began) > ScrubDeadline)
                yield return Soon("PimScrubOverdue", $"Region {region.Name} has not been scrubbed for over two days.");
        }
    }

    private static Advice? JudgeRegion(RegionView region) => region.Condition switch
    {
        DiagnosisKind.Rebuilding when region.HasVote => Soon("PimUnderReplicated", $"Region {region.Name} votes, but its photos are still being copied."),
        DiagnosisKind.Quarantined or DiagnosisKind.Rebuilding =>
            Now("PimRegionQuarantined", $"Region {region.Name} is quarantined and has no vote until it is rebuilt."),
        DiagnosisKind.Unreachable or DiagnosisKind.Missing => Soon("PimRegionUnavailable", $"Region {region.Name} does not answer."),
        DiagnosisKind.Full => Soon("PimRegionFull", $"Region {region.Name} is out of space and rejects writes."),
        DiagnosisKind.Denied => Soon("PimRegionDenied", $"Region {region.Name} rejects this node's credential."),
        DiagnosisKind.Expiring => Soon("PimCredentialEnds", $"The credential for region {region.Name} expires soon, or its replacement is unusable."),
        DiagnosisKind.FillingUp => Soon("PimRegionFillingUp", $"The disk of region {region.Name} is nearly full."),
        DiagnosisKind.Archived => Soon("PimRegionSick", $"Region {region.Name} has archived blobs, which cannot be read."),
        DiagnosisKind.Malformed or DiagnosisKind.ReadOnly or DiagnosisKind.Undecided or DiagnosisKind.Slow => Soon("PimRegionSick", $"Region {region.Name} is {region.Condition.Name()}."),

        // What it lacks is told of the ledgers; without a vote it is one of another configuration, or was not judged yet.
        _ => null,
    };

    private static IEnumerable<Advice> JudgeProcesses(StatusView view)
    {
        if (view is { IsStarted: true, Silos: 0 })
            yield return Now("PimNoGateway", "No silo is connected, so phones get 503.") with
            {
                Step = "Check that silos are running and that this gateway can reach them.",
            };
        if (view.Rollout is { State: RolloutState.Stopped } stopped)
            yield return Now("PimRolloutStopped", stopped.Describe());
        if (view.FailedChecks is { } failed)
            yield return Now("PimIntegrityViolation", failed) with { Step = FailedCheckStep };
        if (view.Rollout is { Problems: [var problem, ..] })
            yield return Soon("PimRolloutUnprotected", problem);
        if (view.CrashLoop is { } loop)
            yield return Soon("PimProcessRestarting", loop);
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
            yield return Now("PimNothingCommits", "Every commit in the last minute failed.");
        var failures = view.History.Sum(sample => sample.FailuresPerSecond);
        var share = failures / (failures + view.History.Sum(sample => sample.CommitsPerSecond));
        if (share > FastBurn * ErrorBudget)
            yield return Now("PimCommitBudgetFastBurn", string.Create(CultureInfo.InvariantCulture,
                $"{share * 100:0.#} % of commits failed in the last few minutes."));
    }

    private static Advice Now(string runbook, string finding) => new(runbook, Urgency.Now, finding);

    private static Advice Soon(string runbook, string finding) => new(runbook, Urgency.Soon, finding);

    private static string Count(long count, string one, string many) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {(count == 1 ? one : many)}");

    // Before the first sample everything that was counted is from the last minutes.
    private static long Earlier(StatusView view, Func<NodeSample, long> figure) =>
        view.History.Count < NodeHistory.MaximumSamples ? 0 : figure(view.History[0]);
}
