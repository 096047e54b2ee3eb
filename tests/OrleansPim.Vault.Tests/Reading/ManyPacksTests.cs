using OrleansPim.Replication.Blobs;
using OrleansPim.TestKit;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Checkpoints;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Rehearsing;
using OrleansPim.Vault.Storage;
using TestOrder;

namespace OrleansPim.Tests.Vault.Reading;

/// <summary>Goal: listings and memory do not grow with the photo packs. Method: a real vault beside the names of 20 TB of photos.</summary>
[Collection(LoneMeasurementCollection.Name)]
public sealed class ManyPacksTests : IDisposable
{
    private const int Days = 365, PerDay = 6_576;

    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _aged.Dispose();

    /// <summary>The base is as old as it gets before the next round of restore tests replaces it.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public Task Phase_one_lists_only_the_days_after_the_base_and_no_phase_keeps_all_names() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        await _aged.PassAsync((int)(2 * RehearsalRound.Length.TotalDays) - 2);
        _aged.Cluster.Time.Advance(TimeSpan.FromHours(1));
        await _aged.MergeAsync();
        var store = new PhotoPacks(_aged.Vault.Store, PackFiles.DayOf(_aged.Cluster.Time.GetUtcNow()).AddDays(-Days), Days, PerDay);
        await store.WriteRunsAsync((await _aged.Vault.ReadIndexAsync()).Seals, Stop);
        using var scratch = ScratchSpace.In();
        var (before, listings, retained) = (GC.GetTotalMemory(forceFullCollection: true), 0, new List<long>());
        var regions = new RestoredRegions(store)
        {
            Scratch = scratch,
            Served = _ =>
            {
                listings = store.Listings;
                retained.Add(GC.GetTotalMemory(forceFullCollection: true) - before);
                return Task.CompletedTask;
            },
            Audited = () => retained.Add(GC.GetTotalMemory(forceFullCollection: true) - before),
        };

        await regions.RunAsync();

        await _aged.AssertRestoredAsync(regions);
        Assert.Empty(regions.Audit!.Gaps);
        TestContext.Current.TestOutputHelper!.WriteLine($"Listings: {listings} and {store.Listings}. Retained: {string.Join(" and ", retained)}.");
        Assert.InRange(listings, 180, 200);
        Assert.InRange(store.Listings - listings, Days * PerDay / 1_000, (Days * PerDay / 1_000) + 30);
        Assert.Equal(2, retained.Count(bytes => bytes < 16 * 1024 * 1024));
    });

    /// <summary>In memory, these names would take 70 MiB. Ann's photo is the first chunk, so the backup finds it only in scratch space.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public Task The_vault_process_keeps_the_names_of_packs_and_chunks_out_of_memory() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(2));
        await _aged.MergeAsync();
        var store = new PhotoPacks(_aged.Vault.Store, PackFiles.DayOf(_aged.Cluster.Time.GetUtcNow()).AddDays(-Days), Days, perDay: 1_000);
        await WriteCheckpointAsync(store, subscribers: 700, chunks: 1_000);
        using var scratch = ScratchSpace.In();
        var before = GC.GetTotalMemory(forceFullCollection: true);

        await using var writer = await VaultWriter.OpenAsync(_aged.Ann.World.Ledger.Settings, store, VaultSample.Deployment, scratch, Stop);
        var run = await _aged.Cluster.DriveAsync(writer.RunAsync(new Dictionary<string, byte[]>(), Stop));

        Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - before, long.MinValue, 16 * 1024 * 1024);
        Assert.Equal((true, 0), (run.IsComplete, run.Packs));
        Assert.InRange(writer.Index.Packs.Count, Days * 1_000, (Days * 1_000) + 10);
        Assert.Equal(700_001, writer.Index.Tips.Subscribers.Values.Sum(tip => tip.ReadChunks().Count));
        Assert.Equal(3, _aged.FilesIn(Checkpoint.Folder).Length);
    });

    // The real packs have three subscribers. The others exist only in the checkpoint.
    private async Task WriteCheckpointAsync(PhotoPacks store, int subscribers, int chunks)
    {
        var (real, tips) = (await _aged.Vault.ReadIndexAsync(), new VaultTips());
        await store.WriteRunsAsync(real.Seals, Stop);
        foreach (var pack in real.Packs)
            tips.Add(pack.Footer);
        for (var subscriber = 0; subscriber < subscribers; subscriber++)
        {
            var hashes = Enumerable.Range(0, chunks).Select(chunk => new BlobHash((ulong)subscriber, (ulong)chunk, 0, 0));
            tips.Add(PackFooter.Omitted with { Pieces = [.. hashes.Select(hash => new PackPiece($"other{subscriber}", PieceKind.Content, hash, 0, 1))] });
        }

        using var index = await VaultIndex.ReadAsync(store, [], IndexScope.Names with { Tips = tips }, Stop);
        await Checkpoint.WriteAsync(store, index.Seals, index, _aged.Cluster.Time.GetUtcNow(), Stop);
    }
}
