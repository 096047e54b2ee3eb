using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Reading;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>Goal: somebody whose packs have to stay keeps nobody else's old ones from going. Method: years in which others change little, and prunings in between.</summary>
public sealed class ForkedPruningTests : IDisposable
{
    private const int PhotoParts = 9;

    private readonly VaultSample _vault = new();
    private readonly VaultedSubscriber _ann;

    public ForkedPruningTests() => _ann = new VaultedSubscriber(new SimulatedCluster(3, seed: 72), _vault.Store);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private TestClock Time => _ann.World.Cluster.Time;

    public void Dispose() => _vault.Dispose();

    /// <summary>Ann has more photos than one pack takes, so a pruning writes them apart from the rest, and changes nothing any more; bob forks once, after it.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public Task One_fork_does_not_stop_all_prunings_that_follow(bool isForked) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.ChangeAsync("kim");
        await PutLongPhotoAsync();
        await _ann.KeepAsync();
        var (tip, state) = ((await _vault.ReadIndexAsync()).Subscribers["ann"].Tip, PackWriter.RecordsOf(await _ann.ReadAsync()));
        await AddAsync(pack => pack.Add(new LedgerId("bob"), tip, Time.GetUtcNow(), state));
        Time.Advance(TimeSpan.FromDays(400));
        await AddAsync(pack => pack.Add(new LedgerId("carl"), tip, Time.GetUtcNow(), state));
        Assert.NotEqual(0, (await PruneAsync()).Packs);
        if (isForked)
            await AddAsync(pack => pack.Add(new LedgerId("bob"), PieceKind.Fork, [VaultSample.NewEntries("bob", 1)[0]]));

        for (var year = 0; year < 3; year++)
        {
            Time.Advance(TimeSpan.FromDays(400));
            await AddAsync(pack => pack.Add(new LedgerId($"dora{year}"), tip, Time.GetUtcNow(), state));
            Assert.NotEqual(0, (await PruneAsync()).Packs);
        }

        var index = await _vault.ReadIndexAsync();
        Assert.Equal(isForked ? 1 : 0, index.Subscribers["bob"].Forks.Count);
        Assert.InRange(index.Packs.Count, 1, 6);
        var regions = new RestoredRegions(_vault.Store);
        Assert.Equal(await _ann.ReadContentsAsync(), await (await regions.RunAsync()).ReadContentsAsync());
        Assert.DoesNotContain(regions.Lacks, lack => lack.StartsWith("ann", StringComparison.Ordinal));
    });

    /// <summary>Bob's pack stays, and names a predecessor that the first pruning replaced.</summary>
    [Fact]
    public Task A_pruned_pack_is_not_missed_after_its_replacement_is_pruned_too() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.KeepAsync();
        var (tip, state) = ((await _vault.ReadIndexAsync()).Subscribers["ann"].Tip, PackWriter.RecordsOf(await _ann.ReadAsync()));
        await AddAsync(pack => pack.Add(new LedgerId("bob"), PieceKind.Fork, [VaultSample.NewEntries("bob", 1)[0]]));
        for (var year = 0; year < 3; year++)
        {
            Time.Advance(TimeSpan.FromDays(400));
            await AddAsync(pack => pack.Add(new LedgerId($"dora{year}"), tip, Time.GetUtcNow(), state));

            Assert.NotEqual(0, (await PruneAsync()).Packs);

            Assert.Empty((await _vault.ReadIndexAsync()).Missing);
        }
    });

    [Fact]
    public Task Old_packs_are_pruned_after_a_recent_acceptance_and_the_overruled_history_can_still_be_restored() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        var (accepted, ann) = (PackWriter.RecordsOf(await _ann.ReadAsync()), new LedgerId("ann"));
        await _ann.ChangeAsync("overruled");
        await _ann.PutPhotoAsync();
        await _ann.KeepAsync();
        Time.Advance(TimeSpan.FromDays(400));
        var before = Time.GetUtcNow().AddDays(-1);
        await AddAsync(pack => pack.Add(ann, VaultSample.NewEntries("ann", 1)[0].Chain, Time.GetUtcNow(), accepted, "old copy"));

        Assert.Equal(2, (await PruneAsync()).Packs);

        var history = (await _vault.ReadIndexAsync()).Subscribers["ann"];
        var replay = new HistoryReplay(new PackReader(_vault.Store), history.At(before), SubscriberState.Empty, new HistoryMoment(null, before));
        await replay.RunAsync(Stop);
        Assert.Equal(await _ann.ReadContentsAsync(), VaultedSubscriber.ContentsOf(replay.Past!));
        Assert.Equal(replay.Past!.Chunks(), history.Content.Keys);
        Assert.Equal((1, 0), (history.Tip.Sequence, history.Others.Count));
    });

    /// <summary>What is inside it has rotted, and no region has it any more.</summary>
    [Fact]
    public Task Whose_history_cannot_be_added_up_keeps_the_packs_and_nobody_else_s() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _vault.CreateAsync();
        var state = await _ann.ReadAsync();
        var tip = new EntryChain(state.Sequence, VaultSample.NewEntries("eve", 1)[0].Hash);
        await AddAsync(pack => pack.Add(new LedgerId("bob"), PieceKind.Entries, [.. VaultSample.NewEntries("bob", 1)]));
        await AddAsync(pack => pack.Add(new LedgerId("eve"), tip, Time.GetUtcNow(), PackWriter.RecordsOf(state)));
        var packs = (await _vault.ReadIndexAsync()).Packs;
        var bytes = await File.ReadAllBytesAsync(_vault.PathOf(packs[0]), Stop);
        bytes[PackReader.Magic.Length + 30] ^= 1;
        await File.WriteAllBytesAsync(_vault.PathOf(packs[0]), bytes, Stop);
        Time.Advance(TimeSpan.FromDays(400));
        await AddAsync(pack => pack.Add(new LedgerId("joe"), tip, Time.GetUtcNow(), PackWriter.RecordsOf(state)));

        Assert.Equal(1, (await PruneAsync()).Packs);

        Assert.True(File.Exists(_vault.PathOf(packs[0])));
        Assert.False(File.Exists(_vault.PathOf(packs[1])));
        Assert.Equal(["bob", "eve", "joe"], (await _vault.ReadIndexAsync()).Subscribers.Keys.Order());
    });

    private async Task AddAsync(Action<PackWriter> add)
    {
        var keys = await _vault.OpenKeysAsync();
        var pack = new PackWriter(_vault.Store, VaultSample.Deployment, (await _vault.ReadIndexAsync()).Newest, keys);
        add(pack);
        await pack.WriteAsync(Time.GetUtcNow(), Stop);
    }

    private Task<PruningResult> PruneAsync() => new VaultPruner(_vault.Store, Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop);

    private async Task PutLongPhotoAsync()
    {
        var chunks = new List<ChunkId>();
        for (var index = 0; index < PhotoParts; index++)
        {
            var part = new byte[1024 * 1024];
            new Random(index).NextBytes(part);
            chunks.Add(await _ann.World.Cluster.DriveAsync(new ContentChunks(_ann.World.Ledger.Blobs).WriteAsync(part, condemnationsSeen: 0, Stop)));
        }

        await _ann.World.Cluster.DriveAsync(_ann.World.ChangeAsync(new PutItem
        {
            Collection = CollectionId.Photos,
            Name = new ItemName("long.jpg"),
            ContentType = "image/jpeg",
            Content = new ContentReference { Sha256 = chunks[0].Value, Length = PhotoParts * 1024 * 1024, Chunks = [.. chunks] },
        }));
    }
}
