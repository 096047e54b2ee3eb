using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>A cluster member's first startup step: waits until a quorum of regions votes. It never creates a region.</summary>
internal sealed partial class RegionWait(RegionSet regions, RegionSupervisor supervisor, RegionNotes notes, TimeProvider time, ILogger<RegionWait> logger)
{
    /// <summary>The delay between inspections.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    /// <summary>Waits for the quorum, and logs the obstacle whenever it changes.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var said = "";
        notes.Load();
        await supervisor.InspectAsync(cancellationToken);
        while (!supervisor.HasQuorum || IsRestored)
        {
            var obstacles = supervisor.SettingsFault ?? supervisor.KeyObstacle ?? Describe();
            if (obstacles != said)
                Say(said = obstacles);
            await Task.Delay(RetryDelay, time, cancellationToken);
            await supervisor.InspectAsync(cancellationToken);
        }

        await notes.CompareAsync(cancellationToken);
        LogReady(supervisor.Statuses.Count(status => status.Region.Standing.HasVote), regions.Quorum.Replicas);
    }

    // A silo would write to the audit log before the restore has brought it back.
    private bool IsRestored => regions.Restore is { IsPreparing: true };

    private void Say(string obstacles)
    {
        if (supervisor.HasQuorum && regions.Restore is { } recovery)
            LogRestored(recovery.Since);
        else if ((supervisor.SettingsFault ?? supervisor.KeyObstacle) is not null)
            LogWrongSettings(obstacles);
        else if (supervisor.KnowsDeployment)
            LogWaiting(regions.Quorum.Size, regions.Quorum.Replicas, obstacles);
        else
            LogNothing(obstacles);
    }

    private string Describe() => supervisor.HasQuorum ? "restored" : string.Join(" ", supervisor.Statuses.Where(status => !status.Region.Standing.HasVote)
        .Select(status => $"{status.Region.Name}: {(status.Reason.Length > 0 ? status.Reason : status.Region.Standing.Reason)}"));

    [LoggerMessage(5020, LogLevel.Error,
        "Not serving: {Needed} of {Regions} regions must vote, and too few do. Retrying until they do. "
        + "Restore any deleted container and mount any missing disk. Only if a region is permanently lost, recreate it with `pim region init --recreate NAME`. "
        + "`pim doctor` names the next step. {Obstacles}")]
    private partial void LogWaiting(int needed, int regions, string obstacles);

    [LoggerMessage(5022, LogLevel.Error,
        "Not serving: no reachable region contains a deployment. Retrying until one does. "
        + "If regions were deleted, restore them first: a deleted container cannot be restored after another one is created with its name. "
        + "Only if this deployment is new and has never stored data, create its regions with `pim region init`. "
        + "If it has stored data, run `pim doctor` instead: phones delete their copies of an empty account. {Obstacles}")]
    private partial void LogNothing(string obstacles);

    [LoggerMessage(5023, LogLevel.Error, "Not serving: the settings are invalid. {Fault}")]
    private partial void LogWrongSettings(string fault);

    [LoggerMessage(5024, LogLevel.Warning,
        "Not serving yet: a full restore started at {Since}, and has not restored the operators and the audit log yet. "
        + "If `pim vault restore --all` was interrupted, run it again to resume.")]
    private partial void LogRestored(DateTimeOffset since);

    [LoggerMessage(5021, LogLevel.Information, "{Voting} of {Regions} regions vote.")]
    private partial void LogReady(int voting, int regions);
}
