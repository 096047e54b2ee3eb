using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Settings;
using OrleansPim.Tests.Replication.Recovery;

namespace OrleansPim.Tests.Silo.Regions.Start;

/// <summary>Goal: no phone meets a service that knows only some of its people. Method: simulated regions that are being filled from a vault.</summary>
public sealed class RegionWaitTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Nobody_is_served_before_everybody_in_the_vault_is_known_to_exist()
    {
        var trial = new RecoveryTrial();
        var recovery = new ClusterRecovery(trial.Cluster.Ids.NextId(), trial.Cluster.Time.GetUtcNow(), RecoveryCause.Restored);
        var restore = await trial.FormAsync(recovery);
        var silo = await trial.StartAsync(Stop);
        var options = new NodeOptions { Role = NodeRole.Silo, DataPath = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()) };
        var notes = new RegionNotes(silo.Recoverer, silo.Regions, options, trial.Cluster.Time, NullLogger<RegionNotes>.Instance);

        var waiting = new RegionWait(silo.Regions, silo.Supervisor, notes, trial.Cluster.Time, NullLogger<RegionWait>.Instance).RunAsync(Stop);
        await trial.Cluster.DriveAsync(Task.Delay(10 * RegionWait.RetryDelay, trial.Cluster.Time, Stop));
        Assert.True(silo.Supervisor.HasQuorum);
        Assert.False(waiting.IsCompleted);

        await trial.Cluster.DriveAsync(restore.Recoverer.ReportRestoreAsync(
            recovery.Id, servedUnder: null, 3, 8, new RestoreOutlook(0, null, null, string.Empty, recovery.Since), Stop));
        await trial.Cluster.DriveAsync(waiting);
        Assert.Equal((recovery.Id, 3, 8), (silo.Regions.Recovery!.Id, silo.Regions.Recovery.Back, silo.Regions.Recovery.Total));
    }

    /// <summary>A silo may have noted down how far the regions had come that are gone: less than that would be taken for an old copy.</summary>
    [Fact]
    public async Task Restored_regions_are_never_behind_those_that_were_lost()
    {
        var trial = new RecoveryTrial();
        var restore = await trial.FormAsync(new ClusterRecovery(trial.Cluster.Ids.NextId(), trial.Cluster.Time.GetUtcNow(), RecoveryCause.Restored));

        Assert.True(restore.Supervisor.Configuration!.Version >= trial.Cluster.Time.GetUtcNow().ToUnixTimeSeconds() - 60);
    }

    [Fact]
    public async Task Mark_that_another_silo_saves_during_the_inspection_begins_no_recovery()
    {
        var trial = new RecoveryTrial();
        await trial.FormAsync();
        var silo = await trial.StartAsync(Stop);
        using var folder = new TemporaryFolder();
        var options = new NodeOptions { Role = NodeRole.Silo, DataPath = folder.Path };
        var notes = new RegionNotes(silo.Recoverer, silo.Regions, options, trial.Cluster.Time, NullLogger<RegionNotes>.Instance);
        var seen = silo.Recoverer.See()!;

        notes.Load();
        RegionNotes.RestoreFile(NodeFiles.RegionNotes(options), seen.Deployment, seen.Version + 1);
        await trial.Cluster.DriveAsync(notes.CompareAsync(Stop));

        Assert.Null(silo.Regions.Recovery);
    }
}
