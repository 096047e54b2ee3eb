using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Tests.Replication.Recovery;

/// <summary>
/// Goal: a record that somebody made up costs its own subscriber, also where the service goes on from what is left. Method: records under a key that nobody has, in the
/// only region that is left.
/// </summary>
public sealed class UnprovenRecordTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;

    [Theory, InlineData(false), InlineData(true)]
    public async Task Service_goes_on_from_one_region_though_somebody_made_up_one_record_there(bool isForged)
    {
        var trial = await LoseTwoAsync("heads/ann", "heads/bob");
        if (isForged)
            await ForgeAsync(trial, "heads/ann");

        var after = await RecoverAsync(trial);

        Assert.True(after.Supervisor.HasQuorum, $"{after.Recoverer.Work} {string.Join(" ", after.Supervisor.Statuses.Select(status => status.Reason))}");
        Assert.Equal("heads/bob", await trial.ReadAsync(after, "heads/bob"));
        Assert.Equal(isForged ? null : "heads/ann", await trial.ReadAsync(after, "heads/ann"));
        Assert.Equal(isForged ? 1 : 0, trial.Cluster.Stores[0].TakeSnapshot()!.Keys.Count(static key => key.Value.StartsWith("content/-unreadable/", StringComparison.Ordinal)));
    }

    /// <summary>Otherwise the subscriber would be new, and the phones would delete what they have.</summary>
    [Fact]
    public async Task Subscriber_is_known_to_exist_though_that_record_was_made_up_as_well()
    {
        var trial = await LoseTwoAsync("heads/ann", "heads/bob", "existence/ann", "existence/bob");
        await ForgeAsync(trial, "heads/ann");
        await ForgeAsync(trial, "existence/ann");

        var after = await RecoverAsync(trial);

        var settings = new LedgerSettings(after.Regions, trial.Cluster.Ids, trial.Cluster.Time, trial.Cluster.Options, new LedgerOptions(), "1.0", NullLogger.Instance);
        Assert.Equal(ExistenceStage.Active, await trial.Cluster.DriveAsync(new LedgerExistence(settings, new LedgerId("ann")).ReadAsync(Stop)));
    }

    [Fact]
    public async Task Process_with_the_wrong_key_is_told_so_and_touches_no_record()
    {
        var trial = await LoseTwoAsync("heads/ann", "heads/bob", "heads/eve");
        await ForgeAsync(trial, "heads/ann");
        await ForgeAsync(trial, "heads/bob");
        var before = trial.Cluster.Stores[0].Peek(new BlobKey("heads/ann"))!.Value.Version;

        var after = await RecoverAsync(trial);

        Assert.False(after.Supervisor.HasQuorum);
        Assert.Contains(
            "Most records (2 of 3) are not authenticated with this process's integrity key", after.Recoverer.Work!.Failure, StringComparison.Ordinal);
        Assert.Equal(before, trial.Cluster.Stores[0].Peek(new BlobKey("heads/ann"))!.Value.Version);
    }

    /// <summary>Seed 1912310031. To declare that key lost would make the forged records count.</summary>
    [Fact]
    public async Task Refusal_names_the_only_region_with_forged_records_and_the_others_recover_without_it()
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        foreach (var name in (string[])["heads/ann", "heads/bob", "heads/eve"])
            await trial.WriteAsync(before, name, name);
        for (var region = 0; region < 3; region++)
            trial.Cluster.Delete(region, StoreMarker.Key.Value);
        await ForgeAsync(trial, "heads/ann", region: 1);
        await ForgeAsync(trial, "heads/bob", region: 1);

        var refusal = (await RecoverAsync(trial)).Recoverer.Work!.Failure;
        trial.Cluster.Stores[1].Remove();
        var after = await RecoverAsync(trial);

        Assert.Equal("heads/ann", await trial.ReadAsync(after, "heads/ann"));
        Assert.Contains("All of them are in region r1.", refusal, StringComparison.Ordinal);
        Assert.Contains("do not declare the key lost", refusal, StringComparison.Ordinal);
    }

    /// <summary>Keys change one process after the other: one that does not know the next key yet must not take what it sealed for made up.</summary>
    [Fact]
    public async Task Record_that_several_regions_hold_under_another_key_is_kept_and_refuses_the_order()
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        foreach (var name in (string[])["heads/ann", "heads/bob", "heads/eve"])
            await trial.WriteAsync(before, name, name);
        for (var region = 0; region < 3; region++)
            trial.Cluster.Delete(region, StoreMarker.Key.Value);
        await ForgeAsync(trial, "heads/ann", region: 0);
        await ForgeAsync(trial, "heads/ann", region: 1);
        var kept = trial.Cluster.Stores[0].Peek(new BlobKey("heads/ann"))!.Value.Version;

        var after = await RecoverAsync(trial);

        Assert.False(after.Supervisor.HasQuorum);
        Assert.Contains("in 2 regions, and this process cannot verify it", after.Recoverer.Work!.Failure, StringComparison.Ordinal);
        Assert.Equal(kept, trial.Cluster.Stores[0].Peek(new BlobKey("heads/ann"))!.Value.Version);
    }

    private static async Task<RecoveryTrial> LoseTwoAsync(params string[] names)
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        foreach (var name in names)
            await trial.WriteAsync(before, name, name);
        trial.Cluster.Stores[1].Remove();
        trial.Cluster.Stores[2].Remove();
        return trial;
    }

    private static async Task ForgeAsync(RecoveryTrial trial, string name, int region = 0)
    {
        var key = new BlobKey(name);
        var blob = trial.Cluster.Stores[region].Peek(key)!.Value;
        Assert.NotNull(await trial.Cluster.Stores[region].TryWriteAsync(key, RecordForgery.Of(key, blob.Content), blob.Version, Stop));
    }

    private static async Task<RecoveryTrial.Process> RecoverAsync(RecoveryTrial trial)
    {
        var after = await trial.StartAsync(Stop);
        Assert.Null(await trial.BeginAsync(after));
        await trial.InspectAsync(after);
        await trial.InspectAsync(after);
        return after;
    }
}
