using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Salvage;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Replication.Ledger.Salvage;

/// <summary>Goal: what is lost in every region costs no more than that. Method: delete blobs everywhere, go on from the rest, and open it as any other process does.</summary>
public sealed class LedgerSalvageTests
{
    private const int Entries = 700;

    [Theory]
    [InlineData("newest segment"), InlineData("oldest segments and snapshots"), InlineData("all segments"), InlineData("all segments and snapshots"), InlineData("newest segment and snapshot")]
    public Task Ledger_goes_on_with_every_entry_that_is_left(string lost) => GrainScheduler.RunAsync(async () =>
    {
        var world = new LedgerWorld(seed: 31);
        var (contents, head) = await FillAsync(world);
        foreach (var key in Choose(lost, world, head))
            world.DeleteEverywhere(key);

        var (ledger, left) = (await LedgerSalvage.OpenAsync(world.Settings, LedgerWorld.Id, TallyState.Empty, CancellationToken.None))!.Value;
        await world.AppendAsync(ledger, "after");
        var again = await world.OpenAsync();

        Assert.Equal(contents.Where((_, index) => !left.Lost.Any(run => run.First <= index + 1 && index + 1 <= run.Last)).Append("after"), again.Committed.Contents.Where(content => content.Length > 0));
        Assert.Equal(Entries + 1 - left.Missing, again.Committed.Contents.Count(content => content.Length > 0));
        Assert.Equal(left.Lost.Count > 0 ? left.Lost[0].First - 1 : Entries, left.LastCommon);

        // Nothing that is written from now on needs what is lost.
        await world.FillAsync(again, Entries, 300);
        Assert.Equal(again.Committed.Contents, (await world.OpenAsync()).Committed.Contents);
    });

    [Fact]
    public Task Ledger_without_a_head_goes_on_from_what_a_listing_finds() => GrainScheduler.RunAsync(async () =>
    {
        var world = new LedgerWorld(seed: 33);
        var (contents, head) = await FillAsync(world);
        world.DeleteEverywhere(LedgerWorld.HeadKey);

        var (ledger, left) = (await LedgerSalvage.OpenAsync(world.Settings, LedgerWorld.Id, TallyState.Empty, CancellationToken.None))!.Value;
        await world.AppendAsync(ledger, "after");
        var again = await world.OpenAsync();

        Assert.True(left is { IsHeadLost: true, Missing: null });
        Assert.InRange(left.LastCommon, head.TailStart - 1, Entries);
        Assert.Equal([.. contents.Take((int)left.LastCommon), "after"], again.Committed.Contents);
        await world.FillAsync(again, Entries, 300);
        Assert.Equal(again.Committed.Contents, (await world.OpenAsync()).Committed.Contents);
    });

    [Fact]
    public Task Nothing_is_made_of_nothing() => GrainScheduler.RunAsync(async () =>
    {
        var world = new LedgerWorld(seed: 34);
        await FillAsync(world);
        foreach (var key in world.KeysUnder("").Where(key => key.Contains("ann", StringComparison.Ordinal)))
            world.DeleteEverywhere(key);

        Assert.Null(await LedgerSalvage.OpenAsync(world.Settings, LedgerWorld.Id, TallyState.Empty, CancellationToken.None));
    });

    [Fact]
    public Task Nothing_is_given_up_while_a_region_is_silent_that_may_hold_it() => GrainScheduler.RunAsync(async () =>
    {
        var world = new LedgerWorld(seed: 32);
        var (_, head) = await FillAsync(world);
        var key = Choose("newest segment", world, head).Single();
        world.Cluster.Delete(0, key);
        world.Cluster.Delete(1, key);
        world.Cluster.Lose(2);

        await Assert.ThrowsAsync<QuorumUnavailableException>(
            () => world.DriveAsync(LedgerSalvage.FindAsync(world.Settings, LedgerWorld.Id, TallyState.Empty, CancellationToken.None)));
        world.Cluster.Heal(2);

        Assert.Equal(0, (await LedgerSalvage.FindAsync(world.Settings, LedgerWorld.Id, TallyState.Empty, CancellationToken.None))!.Missing);
    });

    private static async Task<(string[] Contents, LedgerHead Head)> FillAsync(LedgerWorld world)
    {
        await using var ledger = await world.CreateAsync();
        var contents = await world.FillAsync(ledger, Entries, length: 300);
        await ledger.FlushAsync(TimeSpan.FromSeconds(1));
        Assert.True(ledger.Head is { Snapshots.Count: > 1, Segments.Count: > 3 });
        return (contents, ledger.Head);
    }

    private static IEnumerable<string> Choose(string lost, LedgerWorld world, LedgerHead head)
    {
        var keys = new LedgerKeys(LedgerWorld.Id);
        var segments = head.Segments.Select(segment => keys.Segment(BlobHash.Of(segment.Sha256)).Value).ToList();
        return lost switch
        {
            "newest segment" => segments.TakeLast(1),
            "newest segment and snapshot" => [segments[^1], keys.Snapshot(BlobHash.Of(head.Snapshots[^1].Sha256)).Value],
            "oldest segments and snapshots" => segments.Take(2).Concat(world.KeysUnder("snapshots/")),
            "all segments" => world.KeysUnder("segments/"),
            _ => world.KeysUnder("segments/").Concat(world.KeysUnder("snapshots/")),
        };
    }
}
