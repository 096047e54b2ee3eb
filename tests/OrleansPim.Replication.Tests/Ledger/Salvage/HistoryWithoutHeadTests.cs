using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Salvage;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Replication.Ledger.Salvage;

/// <summary>
/// Goal: where no head names them, snapshots and segments of one region alone are believed by a person, and never by themselves. Method: a ledger that has lost its
/// head everywhere, beside another history of its own, or in one region only.
/// </summary>
public sealed class HistoryWithoutHeadTests
{
    private const int Entries = 700;
    private static readonly CancellationToken Stop = CancellationToken.None;

    /// <summary>Snapshots and segments have no seal: a name that fits the contents proves only that they are whole.</summary>
    [Fact]
    public Task What_a_quorum_holds_alike_is_gone_on_from_and_not_a_longer_history_of_one_region() => RunAsync(async world =>
    {
        await ForgeAsync(world, region: 1);

        var (_, left) = (await LedgerSalvage.OpenAsync(world.Settings, LedgerWorld.Id, TallyState.Empty, Stop))!.Value;

        Assert.InRange(left.LastCommon, Entries / 2, Entries);
    });

    [Fact]
    public Task A_longer_history_of_one_region_is_shown_and_does_not_spread_by_being_looked_at() => RunAsync(async world =>
    {
        await ForgeAsync(world, region: 1);
        var before = world.Cluster.Stores[0].TakeSnapshot()!.Count;

        await ListAsync(world);
        var left = await ListAsync(world);

        Assert.False(left[0].History.IsShared);
        Assert.Equal("r1", Assert.Single(left[0].History.Regions).Value);
        Assert.Contains(left, static choice => choice.History is { IsShared: true, Regions.Count: 3, End.Sequence: <= Entries });
        Assert.Equal(before, world.Cluster.Stores[0].TakeSnapshot()!.Count);
    });

    [Fact]
    public Task An_honest_region_that_alone_is_left_is_gone_on_from_once_a_person_has_chosen_it() => RunAsync(async world =>
    {
        foreach (var key in world.KeysUnder("").Where(key => key.Contains("/ann/", StringComparison.Ordinal)))
        {
            world.Cluster.Delete(0, key);
            world.Cluster.Delete(2, key);
        }

        await Assert.ThrowsAsync<CorruptReplicasException>(() => LedgerSalvage.OpenAsync(world.Settings, LedgerWorld.Id, TallyState.Empty, Stop));
        var choice = (await ListAsync(world))[0].History;
        var (ledger, left) = (await LedgerSalvage.OpenAsync(world.Settings, LedgerWorld.Id, TallyState.Empty, choice.Name, Stop))!.Value;
        await world.AppendAsync(ledger, "after");

        Assert.Equal("r1", Assert.Single(choice.Regions).Value);
        Assert.InRange(left.LastCommon, Entries / 2, Entries);
        Assert.Equal("after", (await world.OpenAsync()).Committed.Contents[^1]);
        await Assert.ThrowsAsync<CorruptReplicasException>(() => HeadSalvage.FindAsync<TallyState>(world.Settings, LedgerWorld.Id, "no such name", Stop));
    });

    // Made as anybody can make one who knows how: whole, and of the same name.
    private static async Task ForgeAsync(LedgerWorld world, int region)
    {
        var made = new LedgerWorld(seed: 77);
        await using (var other = await made.CreateAsync())
        {
            await made.FillAsync(other, 3_000, 300);
            await other.FlushAsync(TimeSpan.FromSeconds(1));
        }

        foreach (var (key, blob) in made.Cluster.Stores[0].TakeSnapshot()!.Where(static blob => blob.Key.Value.StartsWith("snapshots/", StringComparison.Ordinal)))
            await world.Cluster.Stores[region].TryWriteAsync(key, blob.Content, null, Stop);
    }

    private static Task<IReadOnlyList<(LeftHistory History, TallyState State)>> ListAsync(LedgerWorld world) =>
        LedgerSalvage.ListAsync<TallyState>(world.Settings, LedgerWorld.Id, Stop);

    private static Task RunAsync(Func<LedgerWorld, Task> test) => GrainScheduler.RunAsync(async () =>
    {
        var world = new LedgerWorld(seed: 35);
        await using (var ledger = await world.CreateAsync())
        {
            await world.FillAsync(ledger, Entries, 300);
            await ledger.FlushAsync(TimeSpan.FromSeconds(1));
        }

        world.DeleteEverywhere(LedgerWorld.HeadKey);
        await test(world);
    });
}
