using Microsoft.Extensions.Options;
using OrleansPim.Client.Administration;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Resizing;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Silo.Monitoring.Capacity;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Monitoring;

/// <summary>Builds the report on the regions' state for operators.</summary>
/// <remarks>
/// Thread-safe. It uses the supervisor's last inspection and accesses no store. A gateway does not scrub: it reports whether regions
/// respond and vote, and only silos detect missing data.
/// </remarks>
internal sealed class RegionReporter(
    RegionSet regions,
    ConfiguredRegions stores,
    RegionSupervisor supervisor,
    RegionScrubber scrubber,
    RegionReplacer replacer,
    RegionResizer resizer,
    RegionSealer sealer,
    DiagnosisWatch diagnoses,
    NodeHistory history,
    TimeProvider time,
    IOptions<NodeOptions> options,
    CensusTaker? census = null)
{
    /// <summary>Estimates the replicas of a scrub. Before its first whole comparison, the scrubber knows only some of them.</summary>
    public long CountReplicas(ScrubProgress scrub)
    {
        var counted = scrub.Stage is ScrubStage.Waiting or ScrubStage.Comparing ? (census?.Blobs ?? 0) * Voting() : 0;
        return Math.Max(Math.Max(counted, scrub.Total), Math.Max(scrub.Done, scrub.Compared));
    }

    /// <summary>Returns the current report.</summary>
    public RegionsReport Report()
    {
        var reports = supervisor.Statuses.Select(Report).ToList();
        var voting = Voting();
        var incomplete = scrubber.Losses?.Incomplete ?? 0;
        return new RegionsReport(
            regions.Quorum.Replicas,
            regions.Quorum.Size,
            voting,
            voting >= regions.Quorum.Size,
            incomplete == 0 && reports.All(report => report is { Available: true, HasVote: true, Complete: true, Rebuild: null }),
            reports)
        {
            Replacement = ReportReplacement(),
            Resize = ReportResize(),

            // Without a readable configuration the seal stage is unknown, which must not be reported as unsealed.
            Seals = supervisor.Configuration is null || supervisor.KeyObstacle is not null ? null : ReportSeals(),
            Encryption = supervisor is { Configuration: { } known, KeyObstacle: null } && options.Value.Role.HoldsLedgers()
                ? EncryptionReporter.Describe(known, scrubber.EncryptedShare, hasSecondKey: regions.Seals.KeyIds.Count > 1)
                : null,
            SettingsFault = supervisor.SettingsFault ?? supervisor.KeyObstacle,
            RecoveringSince = regions.Recovery?.Since,
            Restoring = RecoveryReporter.ProgressOf(regions.Recoveries, time.GetUtcNow()),
            Incomplete = incomplete,
            CommitsNothing = NodeHistory.IsStandstill(history.Samples, time.GetUtcNow()),
        };
    }

    /// <summary>How many regions answer and have a vote.</summary>
    public int Voting() => supervisor.Statuses.Count(status => status.IsAvailable && status.Region.Standing.HasVote);

    /// <summary>The regions that are not healthy.</summary>
    public IReadOnlyList<SickRegion> FindSick() =>
        [.. diagnoses.Diagnoses.Where(diagnosis => diagnosis.Kind != DiagnosisKind.Healthy).Select(diagnosis => new SickRegion(diagnosis.Region.Value, Report(diagnosis)))];

    private static DiagnosisReport Report(RegionDiagnosis diagnosis) => new(diagnosis.Kind.Name(), diagnosis.Since, diagnosis.Reason, diagnosis.Step);

    private SealReport ReportSeals()
    {
        var status = sealer.Status;
        var stage = status.Stage switch { SealStage.Demanded => SealReport.Sealed, SealStage.Sealing => SealReport.Sealing, _ => SealReport.Unsealed };
        return new SealReport(stage, status.IsRunning, status.Done) { Failure = status.Failure };
    }

    private ReplacementReport? ReportReplacement()
    {
        if (replacer.Status is { } status)
        {
            return new ReplacementReport(status.Change.Old.Value, status.Change.New.Value, status.Stage.ToString().ToLowerInvariant(), status.IsRunning)
            {
                Done = status.Rebuild?.Done ?? status.Relabelled,
                Total = status.Rebuild?.Total ?? status.Records,
                Failure = status.Failure,
            };
        }

        return supervisor.Configuration?.Change is { } change
            ? new ReplacementReport(change.Old.Value, change.New.Value, ReplacementReport.Elsewhere, false)
            {
                Failure = "The operation was started but is not running in this process. If no other process is running it, run the command again.",
            }
            : null;
    }

    // The supervisor may read the configuration a second after the coordinator.
    private ResizeReport? ReportResize()
    {
        var (coordinator, isRunning, failure) = resizer.State;
        var resize = (isRunning ? coordinator!.Resize : null) ?? supervisor.Configuration?.Resize;
        if (resize is null)
            return null;
        var report = new ResizeReport([.. resize.Target.Select(name => name.Value)], [.. resize.Voters.Select(name => name.Value)], isRunning);
        return isRunning ? report with { Activity = coordinator!.Activity, Moved = coordinator.Moved, Failure = failure } : report with { Failure = failure };
    }

    private RegionReport Report(RegionStatus status)
    {
        var standing = status.Region.Standing;
        return new RegionReport(
            status.Region.Name.Value,
            status.IsAvailable,
            standing.HasVote,
            !options.Value.Role.HoldsLedgers() || scrubber.IsComplete(status.Region),
            standing.Incarnation == default ? null : standing.Incarnation.ToString(),
            standing.HasVote || status.Reason.Length > 0 ? status.Reason : standing.Reason,
            status.Rebuild is { } rebuild ? rebuild.Total - rebuild.Done : null,
            status.Rebuild is { } progress ? new RebuildReport(progress.Done, progress.Total, progress.StartedAt) : null)
        {
            Quarantined = standing.IsQuarantined,
            Verified = status.IsVerified,
            Comparison = DescribeComparison(status.Region),
            Diagnosis = Report(diagnoses.Of(status.Region.Name)),
            Signature = stores.CredentialOf(status.Region.Name)?.Describe(),
            Warnings = stores.Clouds.TryGetValue(status.Region.Name, out var cloud) ? [.. cloud.Warnings] : null,
        };
    }

    private string? DescribeComparison(Region region)
    {
        if (!options.Value.Role.HoldsLedgers() || scrubber.FindComparison(region) is not var (blobs, elapsed))
            return null;

        // A requested scrub takes the place of the comparison, and records its result only at the end.
        if (scrubber.Progress is { Stage: ScrubStage.Comparing } scrub)
            return $"A scrub is comparing all regions. Replicas compared: {TimeLeft.Describe(scrub.Compared, CountReplicas(scrub), scrub.Elapsed)}.";
        return $"Blobs compared: {TimeLeft.Describe(blobs, census?.Blobs, elapsed)}.";
    }
}
