using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Verification;
using OrleansPim.TestKit;
using OrleansPim.Tests.Replication.Ledger;

namespace OrleansPim.Tests.Replication.Garbage;

/// <summary>Goal: whoever gives up old history loses nothing of the present. Method: give it up, collect, and open the ledger as any process does.</summary>
public sealed class HistoryThinningTests
{
    private const int Entries = 900;
    private static readonly CancellationToken Stop = CancellationToken.None;

    [Theory, InlineData(300), InlineData(Entries)]
    public Task Everything_after_the_beginning_can_be_gone_back_to_and_the_present_is_whole(int given) => GrainScheduler.RunAsync(async () =>
    {
        var world = new LedgerWorld(seed: 41);
        var contents = await FillAsync(world);
        var before = BytesOf(world);

        Assert.True(await ThinAsync(world, given, moments: [100, 200]));
        await CollectAsync(world);

        Assert.InRange(BytesOf(world), 1, before - 1);
        await using var ledger = await world.OpenAsync();
        Assert.Equal(contents, ledger.Committed.Contents);
        Assert.Equal(given, ledger.Head.Beginning!.Sequence);
        foreach (var sequence in (int[])[given, Math.Min(given + 1, Entries), Entries])
            Assert.Equal(contents[..sequence], (await ledger.ReplayAsync(sequence, Stop)).Contents);
        foreach (var moment in (int[])[100, 200])
            Assert.Equal(contents[..moment], (await ledger.ReplayAsync(moment, Stop)).Contents);
        await Assert.ThrowsAsync<CorruptReplicasException>(() => ledger.ReplayAsync(given - 1, Stop));
        Assert.Equal(Entries - given, await ledger.AggregateAsync(0, DateTimeOffset.MinValue, 0, static (count, _) => count + 1, Stop));
        await AssertSoundAsync(world, contents);
    });

    [Fact]
    public Task Ledger_grows_on_and_is_thinned_again_and_keeps_what_it_begins_with() => GrainScheduler.RunAsync(async () =>
    {
        var world = new LedgerWorld(seed: 42);
        var contents = await FillAsync(world);
        Assert.True(await ThinAsync(world, 400));

        // More snapshots than a head names, and indexes anew.
        await using (var ledger = await world.OpenAsync())
        {
            for (var round = 0; round < 12; round++)
            {
                contents = [.. contents, .. await world.FillAsync(ledger, 100, 900)];
                await ledger.SnapshotAsync();
            }

            Assert.Equal((400, LedgerHead.MaximumSnapshots), (ledger.Head.Beginning!.Sequence, ledger.Head.Snapshots.Count));
            Assert.Equal(contents[..410], (await ledger.ReplayAsync(410, Stop)).Contents);
        }

        Assert.False(await ThinAsync(world, 400));
        Assert.True(await ThinAsync(world, 1_000, moments: [300, 700]));
        await CollectAsync(world);
        await using (var ledger = await world.OpenAsync())
        {
            // What was given up before cannot be had any more; the former beginning is a moment like others.
            Assert.Equal([400, 700], ledger.Head.Moments.Select(moment => moment.Sequence));
            Assert.Equal(contents[..400], (await ledger.ReplayAsync(400, Stop)).Contents);
        }

        await AssertSoundAsync(world, contents);
    });

    [Fact]
    public Task Nothing_is_given_up_while_blobs_are_condemned_that_the_new_beginning_may_consist_of() => GrainScheduler.RunAsync(async () =>
    {
        var world = new LedgerWorld(seed: 43);
        await FillAsync(world);
        await world.Settings.NewBlobs(LedgerWorld.Id).Blobs.WriteAsync(new LedgerKeys(LedgerWorld.Id).Content(BlobHash.Of([1])), new byte[] { 1 }, Stop);
        await CollectAsync(world, TimeSpan.FromHours(1));

        Assert.False(await ThinAsync(world, 300));
    });

    [Fact]
    public Task Writer_that_knew_the_whole_history_goes_on() => GrainScheduler.RunAsync(async () =>
    {
        var world = new LedgerWorld(seed: 44);
        var contents = await FillAsync(world);
        await using var old = await world.OpenAsync();
        Assert.True(await ThinAsync(world, 500));
        await CollectAsync(world);

        await Assert.ThrowsAsync<FencedException>(() => world.AppendAsync(old, "late"));
        await using var again = (await Ledger<TallyState>.OpenAsync(world.Settings, LedgerWorld.Id, new() { Known = old.Superseded, Leads = true }, Stop))!;
        await world.AppendAsync(again, "now");

        Assert.Equal([.. contents, "now"], (await world.OpenAsync()).Committed.Contents);
    });

    private static async Task<string[]> FillAsync(LedgerWorld world)
    {
        await using var ledger = await world.CreateAsync();
        var contents = await world.FillAsync(ledger, Entries, 900);
        await ledger.FlushAsync(TimeSpan.FromMinutes(1));
        return contents;
    }

    private static async Task<bool> ThinAsync(LedgerWorld world, int given, params int[] moments)
    {
        await using var ledger = await world.OpenAsync();
        var hashes = new Dictionary<long, BlobHash>();
        await ledger.AggregateAsync(0, DateTimeOffset.MinValue, hashes, Add, Stop);
        return await HistoryThinning.RunAsync<TallyState>(
            world.Settings, LedgerWorld.Id, MarkOf(given), moments.Select(MarkOf), static (_, _, _, _) => Task.CompletedTask, Stop);

        HistoryMark MarkOf(int sequence) => new(new EntryChain(sequence, hashes.GetValueOrDefault(sequence)), DateTimeOffset.UnixEpoch.AddHours(sequence));
    }

    private static Dictionary<long, BlobHash> Add(Dictionary<long, BlobHash> hashes, Entry entry)
    {
        hashes.Add(entry.Sequence, entry.Hash);
        return hashes;
    }

    private static async Task CollectAsync(LedgerWorld world, TimeSpan grace = default) =>
        Assert.NotNull(await new GarbageCollector<TallyState>(world.Settings, LedgerWorld.Id).RunAsync(async token => (await VerifyAsync(world, token)).Replicas.Named, grace, Stop));

    private static async Task<(ReplicaVerification Replicas, VerificationFindings Findings, TallyState? State)> VerifyAsync(LedgerWorld world, CancellationToken token)
    {
        var findings = new VerificationFindings();
        var replicas = new ReplicaVerification(world.Settings, findings);
        return (replicas, findings, await new LedgerVerification<TallyState>(LedgerWorld.Id, findings, replicas).RunAsync(token));
    }

    private static async Task AssertSoundAsync(LedgerWorld world, string[] contents)
    {
        var (_, findings, state) = await VerifyAsync(world, Stop);
        Assert.DoesNotContain(findings.Problems, problem => !problem.StartsWith("existence/", StringComparison.Ordinal));
        Assert.Equal(contents, state!.Contents);
    }

    private static long BytesOf(LedgerWorld world) => world.Cluster.Stores[0].TakeSnapshot()!.Values.Sum(blob => (long)blob.Content.Length);
}
