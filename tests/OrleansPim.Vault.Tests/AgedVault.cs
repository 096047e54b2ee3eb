using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault;

/// <summary>Three subscribers, and a vault that the real vault process has kept for some days.</summary>
internal sealed class AgedVault : IDisposable
{
    public static readonly string[] Ids = ["ann", "bob", "eve"];

    private readonly KeptVault _kept;
    private int _changes;

    public AgedVault()
    {
        Subscribers = Ids.ToDictionary(id => id, id => new VaultedSubscriber(Cluster, Vault.Store, id));
        _kept = new KeptVault(Ann, Vault);
    }

    public SimulatedCluster Cluster { get; } = new(3, seed: 91);

    public VaultSample Vault { get; } = new();

    public IReadOnlyDictionary<string, VaultedSubscriber> Subscribers { get; }

    public VaultedSubscriber Ann => Subscribers["ann"];

    public KeptVault Kept => _kept;

    /// <summary>The path of the second day's pack. The first day has two packs, because Ann's photo waits for the others.</summary>
    public string SecondDaysPack => FilesIn(PackName.Folder)[2];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>Creates the subscribers, and gives Ann a photo. They get bases after some days, and two more days of changes follow.</summary>
    public async Task LiveAsync(int days = 3)
    {
        foreach (var subscriber in Subscribers.Values)
            await Cluster.DriveAsync(subscriber.World.ProvisionAsync());
        await Ann.PutPhotoAsync();
        await PassAsync(days);
        await MergeAsync();
        Assert.Empty((await RehearseAsync()).Differing);
        await PassAsync(days: 2);
        await MergeAsync();
    }

    /// <summary>Each subscriber makes a change on each day, which is backed up.</summary>
    public async Task PassAsync(int days)
    {
        for (var day = 0; day < days; day++)
        {
            Cluster.Time.Advance(TimeSpan.FromDays(1));
            foreach (var subscriber in Subscribers.Values)
                await subscriber.ChangeAsync($"friend{_changes++}");
            await _kept.RunAsync();
        }
    }

    public Task<int> MergeAsync() => new RunMerger(Vault.Store, ScratchSpace.In(), Cluster.Time).RunAsync(Stop);

    /// <summary>Tests all subscribers, from a new listing.</summary>
    public Task<RehearsalNote> RehearseAsync() => _kept.AskAsync(writer =>
    {
        writer.Rehearsals.Forget();
        return writer.RehearseAsync(TimeSpan.FromDays(14), Stop);
    });

    public Task<PruningResult> PruneAsync() => new VaultPruner(Vault.Store, Cluster.Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop);

    /// <summary>The paths of the files in a folder of the vault, in order.</summary>
    public string[] FilesIn(string folder) =>
        Path.Combine(Vault.Root, folder) is var path && Directory.Exists(path) ? [.. Directory.GetFiles(path).Order(StringComparer.Ordinal)] : [];

    /// <summary>Fails unless all subscribers have the same items and the same history as in the lost regions.</summary>
    public async Task AssertRestoredAsync(RestoredRegions regions)
    {
        foreach (var (id, lost) in Subscribers)
        {
            var restored = new VaultedSubscriber(regions.Cluster, Vault.Store, id);
            var history = await ReadHistoryAsync(lost);
            Assert.Equal(await lost.ReadContentsAsync(), await restored.ReadContentsAsync());
            Assert.Equal(history, (await ReadHistoryAsync(restored)).Take(history.Count));
            await restored.AssertWholeAsync();
        }

        Assert.Empty(regions.Lacks);
    }

    /// <summary>The hashes of all entries in a subscriber's ledger.</summary>
    public static async Task<List<BlobHash>> ReadHistoryAsync(VaultedSubscriber subscriber)
    {
        var (ledger, cluster) = (subscriber.World.Ledger, subscriber.World.Cluster);
        var head = (await cluster.DriveAsync(ledger.OpenFreshAsync(Caller.Service, ReadConsistency.Linearizable, Stop).AsTask())).Head;
        return await cluster.DriveAsync(
            LedgerHistory.AggregateAsync<List<BlobHash>>(ledger.Blobs, head, 0, DateTimeOffset.MinValue, [], (all, entry) => [.. all, entry.Hash], Stop));
    }

    /// <summary>Flips a bit near the beginning of a file.</summary>
    public static void Rot(string path)
    {
        var bytes = File.ReadAllBytes(path);
        bytes[40] ^= 1;
        File.WriteAllBytes(path, bytes);
    }

    public void Dispose() => Vault.Dispose();
}
