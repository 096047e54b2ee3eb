using System.Globalization;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Silo.Monitoring.Capacity;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Vault;
using static OrleansPim.Silo.StatusPage.FindingKind;

namespace OrleansPim.Silo.StatusPage;

/// <summary>Derives the list of health findings from a process's facts. The page, the commands and the metric only print that list.</summary>
/// <remarks>Pure. The limits are those of the alerts in <c>k8s/monitoring/alerts.yaml</c>, which also wait for a fault to last.</remarks>
internal static class Adviser
{
    // The share of commits that may fail. A finding needs more than FastBurn times that share, and at least FewFailures failures.
    private const double ErrorBudget = 0.000_5;
    private const double FastBurn = 14.4;
    private const double FewFailures = 10;
    private const double MissedRuns = 3;

    private static readonly TimeSpan LongLag = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongStart = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan LateWebhook = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan BurnWindow = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan StuckRepair = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan LongSilence = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan StoppedVault = TimeSpan.FromHours(3);
    private static readonly TimeSpan DailyDeadline = TimeSpan.FromDays(2);
    private static readonly TimeSpan RehearsalDeadline = TimeSpan.FromDays(30);
    private static readonly TimeSpan PruningDeadline = TimeSpan.FromDays(35);

    private static readonly string[] Urgencies = [HealthFinding.Now, HealthFinding.Soon, HealthFinding.Wait, HealthFinding.Warning];

    // These findings are not relayed from the vault process: they concern the whole deployment, and a silo knows them sooner.
    private static readonly FindingKind[] Shared =
    [
        Recovering, Restoring, RestoreUnfinished, OrderUnapproved, SpareTokenUsed, RegionQuarantined, RegionRebuilding, RegionCatchingUp, RegionWithoutVote,
        AfterTotalLoss, AccountsMayBeLost, RotationUnfinished,
    ];

    /// <summary>The findings, the most urgent first; empty when all is well.</summary>
    /// <remarks>With wrong settings, everything else that a process sees follows from them, and advice about it would mislead.</remarks>
    public static IReadOnlyList<HealthFinding> Judge(StatusView view)
    {
        if (view.SettingsFault is { } fault)
            return [NotReady.Report("This process cannot use the regions because of its configuration.", fault) with { IsAboutVault = view.Vault is not null }];
        List<HealthFinding> own =
        [
            .. JudgeStart(view), .. JudgeRecovery(view), .. JudgeSafety(view), .. view.Vault is { } vault ? JudgeVault(vault) : [], .. JudgeRegions(view),
            .. JudgeProcesses(view), .. JudgeCommits(view), .. JudgePauses(view), .. JudgeUpkeep(view),
        ];
        var relayed = view.VaultElsewhere is { } answer ? JudgeVaultProcess(answer) : [];
        return
        [
            .. own.Concat(relayed.Where(finding => finding.IsAboutVault || !own.Exists(known => known.Kind == finding.Kind)))
                .OrderBy(finding => Array.IndexOf(Urgencies, finding.Urgency)),
        ];
    }

    /// <summary>The findings of a cluster's vault process, as a silo reports them. The last ones stay while the process is silent.</summary>
    public static IEnumerable<HealthFinding> JudgeVaultProcess(VaultAnswer answer)
    {
        var report = answer.Report;
        var found = answer.Findings.Where(finding => !Array.Exists(Shared, kind => kind.Matches(finding)));
        if (report.Silence is null)
            return found.Select(finding => Relay(finding, answer));
        var behind = answer.BehindWithoutPhotos;
        var late = JudgeDelay(behind, TimeSpan.FromSeconds(report.SecondsOfInterval), isExact: report.CompleteAt is not null);
        var silent = (answer.SilentFor > LongSilence ? VaultSilent : ProcessSilent).Report(report.Describe(), VaultSilent.Step) with { IsAboutVault = true };
        return [silent, .. late.UnionBy(found, finding => finding.Kind).Select(finding => Relay(finding, answer))];
    }

    /// <summary>The cluster's mass deletions in the last minutes, or 0 if their number is normal.</summary>
    public static long WaveOfDeletions(StatusView view) =>
        MassDeletionCounts.Of(view.Safety.MassDeletions, view.History, view.Now - view.Began).Plus(view.Safety.DeletionsElsewhere) is { IsWave: true } wave
            ? wave.Recent
            : 0;

    /// <summary>Whether a region is known to lack nothing. That no write is known to be missing means nothing while it cannot be compared.</summary>
    public static bool IsKnownWhole(StatusView view, RegionView region) => view.HasQuorum && region.IsWhole;

    /// <summary>Whether the counts of accounts are complete. A recovery holds accounts that the silo has not loaded.</summary>
    public static bool KnowsAccounts(StatusView view) => view is { HasQuorum: true, RecoveringSince: null };

    private static HealthFinding Relay(HealthFinding finding, VaultAnswer answer) => finding with
    {
        Sentence = finding.IsAboutVault && !NotReady.Matches(finding) ? finding.Sentence : $"The vault process reports: {finding.Sentence}",
        Command = answer.Script is { } script ? ThroughScript(finding.Command, script) : WithUrl(finding.Command, answer.Report.Url),
    };

    // The script sends `status` to a silo, and `vault status` to the vault process.
    private static string ThroughScript(string? command, string script) =>
        command?.Split(' ', 2) is ["pim", var arguments] ? $"{script} {arguments}" : $"{script} vault status";

    // `pim vault prune` opens the vault itself, and has no --url.
    private static string WithUrl(string? command, string url) =>
        command is not null && command.Contains(PruningCommandLine.Plain, StringComparison.Ordinal) ? command : $"{command ?? "pim status"} --url {url}";

    private static IEnumerable<HealthFinding> JudgeStart(StatusView view)
    {
        if (!view.IsStarted)
            yield return Starting.Report("The node is starting or stopping.");
        if (view is { Vault: not null, HoldsLedgers: false } && view.Voting < view.Quorum && (view.IsStarted || view.Now - view.Began > LongStart))
            yield return NotReady.Report("This process cannot read a quorum of regions, so backups have stopped.") with { IsAboutVault = true };
    }

    private static IEnumerable<HealthFinding> JudgeRecovery(StatusView view)
    {
        if (view.Restoring is { } restoring)
        {
            var kind = !restoring.IsStopped && restoring.Lacking == 0 ? Restoring : restoring.AreAllServed ? RestoreUnfinished : Recovering;
            yield return kind.Report(
                $"A full restore is {(restoring.AreAllServed ? "unfinished" : "in progress")}: {restoring.Describe()}", restoring.DescribeNextStep());
        }

        if (view is { RecoveringSince: { } since, Restoring: null or { IsOnHold: true } })
            yield return Recovering.Report(
                $"A recovery from data loss has been in progress for {Ages.Duration(view.Now - since)}; subscribers get 503 until their hold is lifted.");
        if (view.IsAfterTotalLoss)
            yield return AfterTotalLoss.Report("The deployment was started again after a total loss, so accounts are created on hold.");

        // During a recovery or a restore, no account can be added yet, and `pim recover end` would cancel a declared recovery.
        if (view is { MayLackAccounts: true, IsAfterTotalLoss: false, RecoveringSince: null, Restoring: null or { AreAllServed: true } })
            yield return AccountsMayBeLost.Report("A restore or a recovery may have lost accounts, so new ones are created on hold for up to 30 days.");
    }

    private static IEnumerable<HealthFinding> JudgeSafety(StatusView view)
    {
        var safety = view.Safety;

        // A recovery holds accounts that no silo has loaded, and those are not counted.
        var bound = view.RecoveringSince is null ? string.Empty : "At least ";
        if (safety.Held > 0 && view.Restoring is null or { AreAllServed: true })
            yield return SubscribersHeld.Report(
                $"{bound}{Count(safety.Held, "subscriber is", "subscribers are")} on hold; their phones get 503 so that no copy is wiped.");
        if (safety.Incomplete > 0)
            yield return LostEverywhere.Report($"{Count(safety.Incomplete, "subscriber has", "subscribers have")} data that is missing from all regions.");
        if (safety.BelowQuorum > 0)
            yield return BelowQuorum.Report($"{Count(safety.BelowQuorum, "ledger is", "ledgers are")} known to be in fewer regions than a quorum.");
        if (safety.Violations > Earlier(view, sample => sample.Violations))
            yield return IntegrityViolation.Report("Stored data failed an integrity check in the last few minutes; none of it was served.");
        if (safety.GuardTrips > Earlier(view, sample => sample.GuardTrips))
            yield return AmnesiaGuardTripped.Report("In the last few minutes, a phone or a store has seen a newer state than the ledger has.");
        if (WaveOfDeletions(view) is > 0 and var deletions)
            yield return MassDeletions.Report($"Devices deleted many items of {Count(deletions, "subscriber", "subscribers")} in the last few minutes.");
        if (view.People is { Waiting: > 0 } people)
            yield return OrderUnapproved.Report($"{Count(people.Waiting, "admin action is", "admin actions are")} waiting for two-person approval.");
        if (view.People is { OpenSpares: { Count: > 0 } spares })
            yield return SpareTokenUsed.Report($"The break-glass (spare) token {string.Join(", ", spares)} was used.");
        if (safety.OldestRepair > StuckRepair)
            yield return RepairStuck.Report($"Some data has lacked a replica for {Ages.Duration(safety.OldestRepair)}.");
        else if (safety.UnderReplicated > 0 && safety.OldestRepair > LongLag)
            yield return UnderReplicated.Report($"{Count(safety.UnderReplicated, "ledger has", "ledgers have")} not been in every region for over a minute.");
    }

    // Without a quorum or during a recovery, no account can be checked, and another finding says that devices are refused.
    private static IEnumerable<HealthFinding> JudgePauses(StatusView view)
    {
        var safety = view.Safety;
        if (safety.Paused > 0)
            yield return DevicesPaused.Report(
                $"Syncing is paused for {(safety.MayHaveMorePaused ? "at least " : "")}{Count(safety.Paused, "account", "accounts")}, "
                + "whose devices may have the last copies of some items.");
        else if (safety.MayHaveMorePaused && view.IsStarted && KnowsAccounts(view))
            yield return DevicesPaused.Report("Syncing may be paused for some accounts: not all have been checked yet.");
    }

    private static IEnumerable<HealthFinding> JudgeVault(BackupFacts vault)
    {
        if (vault.Forked > 0)
            yield return VaultForked.Report(
                $"{Count(vault.Forked, "ledger has", "ledgers have")} diverged from the backup vault: the regions were rolled back or rewritten.");
        if (vault.Differing > 0)
            yield return VaultDiffers.Report($"Restore tests of {Count(vault.Differing, "subscriber", "subscribers")} do not match the data in the regions.");
        if (vault.Damaged > 0)
            yield return JudgeDamage(vault);
        if (vault.Unsealed > 0)
            yield return VaultUnsealed.Report(
                $"{Count(vault.Unsealed, "file in the backup vault has", "files in the backup vault have")} no valid MAC (seal).");
        if (vault.IsAuditLogCut)
            yield return AuditLogCut.Report("The audit log in the regions was truncated or altered: it differs from its backup.");
        if (vault.HasPruningFailedCheck)
            yield return PruningCheckFailed.Report("A check has stopped the last pruning.");
        if (vault.IsGone)
            yield return VaultGone.Report(
                "The backup vault is missing; its disk may not be mounted. A new vault is created only when an operator requests it.");
        else if (vault.Error is { } error)
            yield return VaultFailing.Report($"The last backup run failed: {error}");
        else if (vault.Postponed > 0)
            yield return VaultPostponed.Report($"The last backup run could not read {Count(vault.Postponed, "ledger", "ledgers")}.");
        foreach (var late in JudgeDelay(vault.BehindWithoutPhotos, vault.Interval, isExact: vault.HasCompleted))
            yield return ExplainCatchUp(late, vault);
        if (vault.PhotoDelay > TimeSpan.FromDays(1))
            yield return VaultPhotosBehind.Report($"The backup of some subscribers is {Ages.Duration(vault.Behind)} behind, because their photos wait.");
        if (vault.RehearsedWithin > RehearsalDeadline || vault.SinceRehearsal > TimeSpan.FromDays(1) + (MissedRuns * vault.Interval))
            yield return VaultNotRehearsed.Report(
                $"Restore tests are overdue: the last one ran {Ages.Duration(vault.SinceRehearsal)} ago, and a round over all subscribers takes "
                + $"{Ages.Duration(vault.RehearsedWithin)} so far.");
        if (vault.SinceVerification > (1.1 * vault.VerificationInterval) + (2 * vault.Interval))
            yield return VaultNotVerified.Report($"Some backup files have not been verified for {Ages.Duration(vault.SinceVerification)}.");
        foreach (var finding in JudgePruning(vault))
            yield return finding with { Command = finding.Command!.Replace(PruningCommandLine.Plain, vault.PruningCommand, StringComparison.Ordinal) };
        if (vault.MissingSecrets.Count > 0)
            yield return VaultLacksKeys.Report(
                $"The backup vault may lack the current keys, because its process does not have {string.Join(" and ", vault.MissingSecrets)}.");
        if (vault.RestoreEstimate > vault.RestoreObjective)
            yield return RestoreTooSlow.Report(
                $"A full restore would take {Ages.Duration(vault.RestoreEstimate)}; the objective is {Ages.Duration(vault.RestoreObjective)}.");
    }

    private static IEnumerable<HealthFinding> JudgePruning(BackupFacts vault)
    {
        if (vault.OverdueErasures > 0)
            yield return VaultErasureOverdue.Report(
                $"{Count(vault.OverdueErasures, "deleted account is", "deleted accounts are")} not erased: the backup vault still has the keys.");
        if (vault.MissingRecoveryKeys.Count > 0)
            yield return VaultErasureUnfinished.Report(
                $"Deleted accounts are not erased: the former recovery key {string.Join(" or ", vault.MissingRecoveryKeys)} may still open them, "
                + "because the last pruning lacked that key.");
        if (vault.SincePruning > PruningDeadline)
            yield return PruningOverdue.Report($"No pruning has succeeded for {Ages.Duration(vault.SincePruning)}, so the backup vault erases nothing.");
    }

    // The runs that follow damage back up again what the regions have. Once they have succeeded, only older history is at risk.
    private static HealthFinding JudgeDamage(BackupFacts vault)
    {
        var damage = $"{Count(vault.Damaged, "pack of the backup vault is", "packs of the backup vault are")} damaged or missing.";
        return vault is { Error: null, IsGone: false, Postponed: 0, Differing: 0, Unexamined: 0, Unchecked: 0 }
            ? VaultDamaged.Report($"{damage} What the regions have was backed up again.") with { Urgency = HealthFinding.Warning }
            : VaultDamaged.Report(damage);
    }

    private static HealthFinding ExplainCatchUp(HealthFinding late, BackupFacts vault)
    {
        if (vault is not { Error: null, Postponed: 0, Unexamined: > 0 })
            return late;
        var rest = Count(vault.Unexamined, "subscriber is", "subscribers are");
        return late with { Sentence = $"{late.Sentence} New changes are being backed up, but {rest} still to be compared with the backup." };
    }

    private static IEnumerable<HealthFinding> JudgeDelay(TimeSpan behind, TimeSpan interval, bool isExact)
    {
        if (behind > StoppedVault + (MissedRuns * interval))
            yield return VaultStopped.Report($"No backup has completed for {Ages.Duration(behind)}.");
        else if (behind > MissedRuns * interval)
            yield return VaultBehind.Report($"The backup is {(isExact ? "" : "at least ")}{Ages.Duration(behind)} behind.");
    }

    private static IEnumerable<HealthFinding> JudgeRegions(StatusView view)
    {
        var hasQuorum = view.Voting >= view.Quorum;
        if (view is { IsStarted: true } and ({ Vault: null } or { HoldsLedgers: true }) && !hasQuorum)
            yield return NoQuorum.Report(
                $"{view.Voting} of {view.Regions.Count} regions are available and voting; {view.Quorum} are needed, so all writes fail.");
        foreach (var region in view.Regions)
        {
            var (kind, sentence) = JudgeRegion(region, hasQuorum);
            if (kind is not null)
                yield return kind.Report(sentence, region.Step);

            // An incomplete region may have no diagnosis yet: that takes up to a second, and none is made while the region is compared with the others.
            if (!region.IsWhole && kind is null or { Urgency: HealthFinding.Warning } && view.IsStarted)
                yield return RegionCatchingUp.Report($"Region {region.Name} is not known to be complete yet. {region.Comparison}".TrimEnd());
            if (view.HoldsLedgers && view.Now - (region.LastScrub ?? view.Began) > DailyDeadline)
                yield return ScrubOverdue.Report($"Region {region.Name} has not been scrubbed for over two days.");
        }
    }

    private static (FindingKind? Kind, string Sentence) JudgeRegion(RegionView region, bool hasQuorum) => region.Condition switch
    {
        DiagnosisKind.Healthy => (null, ""),
        DiagnosisKind.Rebuilding when region.Step.StartsWith(NextStep.FixRebuild, StringComparison.Ordinal) =>
            (RegionSick, $"The rebuild of region {region.Name} was interrupted by an error."),
        DiagnosisKind.Rebuilding when region.HasVote => (RegionRebuilding, $"Region {region.Name} votes, but its photos are still being copied."),
        DiagnosisKind.Rebuilding when hasQuorum => (RegionRebuilding, $"Region {region.Name} is quarantined and has no vote until it is rebuilt."),
        DiagnosisKind.Quarantined or DiagnosisKind.Rebuilding =>
            (RegionQuarantined, $"Region {region.Name} is quarantined and has no vote until it is rebuilt."),
        DiagnosisKind.Unreachable or DiagnosisKind.Missing => (RegionUnavailable, $"Region {region.Name} does not answer."),
        DiagnosisKind.Full => (RegionFull, $"Region {region.Name} is out of space and rejects writes."),
        DiagnosisKind.Denied => (RegionDenied, $"Region {region.Name} rejects this node's credential."),
        DiagnosisKind.Expiring => (CredentialEnds, $"The credential for region {region.Name} expires soon, or its replacement is unusable."),
        DiagnosisKind.FillingUp => (RegionFillingUp, $"The disk of region {region.Name} is nearly full."),
        DiagnosisKind.Strays => (RegionStrays, $"Region {region.Name} contains unknown blobs."),
        DiagnosisKind.Archived => (RegionSick, $"Region {region.Name} has archived blobs, which cannot be read."),
        DiagnosisKind.WithoutVote => (RegionWithoutVote, $"Region {region.Name} has no vote."),
        DiagnosisKind.Behind when region.Lag <= LongLag && region.Step.StartsWith("Wait", StringComparison.Ordinal) =>
            (RegionCatchingUp, $"Region {region.Name} lacks some data that the others have."),
        _ => (RegionSick, $"Region {region.Name} is {region.Condition.Name()}."),
    };

    private static IEnumerable<HealthFinding> JudgeProcesses(StatusView view)
    {
        if (view is { IsStarted: true, Silos: 0 })
            yield return NoPhoneServed.Report("No silo is connected, so phones get 503.");
        if (view.Rollout is { State: RolloutState.Stopped } stopped)
            yield return RolloutStopped.Report(stopped.Describe());
        if (view.FailedChecks is { } failed)
            yield return FailedCheck.Report(failed);
        if (view.HasStaleHead)
            yield return StalePoll.Report("This silo may have answered polls from an outdated head. It has stopped keeping heads; no change is lost.");
        if (view.Rollout is { Problems: [var problem, ..] })
            yield return RolloutUnprotected.Report(problem);
        if (view.Webhook is { } webhook && webhook.Delay > LateWebhook)
            yield return WebhookBehind.Report($"The webhook receiver is {Ages.Duration(webhook.Delay)} behind: {webhook.Error ?? "it is too slow"}.");
        if (view.CrashLoop is { } loop)
            yield return ProcessRestarting.Report(loop);
        if (view.Cluster is { IsComplete: false } cluster)
            yield return ProcessSilent.Report(cluster.Describe());
        if (view.Gateways is { IsComplete: false } gateways)
            yield return (gateways.Serving == 0 ? NoGateway : ProcessSilent).Report(gateways.Describe(), GatewaysReport.Step);
    }

    private static IEnumerable<HealthFinding> JudgeCommits(StatusView view)
    {
        if (NodeHistory.IsStandstill(view.History, view.Now))
            yield return NothingCommits.Report("Every commit in the last minute failed.");
        var recent = view.History.Where(sample => view.Now - sample.At < BurnWindow).ToList();
        var failures = recent.Sum(sample => sample.FailuresPerSecond);
        var share = failures / (failures + recent.Sum(sample => sample.CommitsPerSecond));
        if (share > FastBurn * ErrorBudget && failures * NodeHistory.Interval.TotalSeconds >= FewFailures)
            yield return CommitsFail.Report(string.Create(CultureInfo.InvariantCulture, $"{share * 100:0.#} % of commits failed in the last few minutes."));
    }

    private static IEnumerable<HealthFinding> JudgeUpkeep(StatusView view)
    {
        if (view.LacksVaultUrl)
            yield return VaultUnknown.Report("This silo knows no vault process, so it cannot tell whether there are backups, or whether they are ahead.");
        if (view.Collection is { FailedCheck: not null })
            yield return GcCheckFailed.Report("A check has stopped the garbage collector.");
        if (view.Collection?.IsErasureOverdue(view.Now) == true)
            yield return ErasureOverdue.Report("A deleted account is not erased: the regions still have its data after 35 days.");
        if (view.HoldsLedgers && view.Now - (view.Collection?.LastSuccess ?? view.Began) > DailyDeadline)
            yield return GcOverdue.Report("No garbage collection has succeeded for two days, so the regions erase nothing.");
        if (view.PlaintextRegions.Count > 0)
            yield return PlaintextRemains.Report(
                $"Plaintext from before the encryption may remain in the files of these regions: {string.Join(", ", view.PlaintextRegions)}.");
        if (view.IsRotating)
            yield return RotationUnfinished.Report("The rotation of the integrity key has not finished, so the former key is still valid.");
        foreach (var trouble in view.Certificates)
            yield return CredentialEnds.Report(trouble);

        // A region's diagnosis already reports a disk that is full or nearly full.
        var diagnosed = view.Regions.Where(region => region.Condition is DiagnosisKind.FillingUp or DiagnosisKind.Full)
            .Select(region => CapacityWatch.NameOf(region.Name));
        foreach (var place in (view.Room?.Places ?? []).Where(place => place.IsShort).ExceptBy(diagnosed, place => place.Name))
            yield return RoomShort.Report(place.DescribeShortage()) with { IsAboutVault = place.Name == CapacityWatch.VaultName };
    }

    private static string Count(long count, string one, string many) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {(count == 1 ? one : many)}");

    // A counter's value at the start of the history. It is 0 until the history is full, because the history then covers the whole uptime.
    private static long Earlier(StatusView view, Func<NodeSample, long> figure) =>
        view.History.Count < NodeHistory.MaximumSamples ? 0 : figure(view.History[0]);
}
