using OrleansPim.TestKit;
using OrleansPim.Tests.Vault.Reading;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Storage;
using TestOrder;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>Goal: a pruning's memory does not grow with the photo packs. Method: a real vault beside the names of a year of photos.</summary>
[Collection(LoneMeasurementCollection.Name)]
public sealed class PhotoPackPruningTests : IDisposable
{
    private const int Days = 360, PerDay = 2_000;

    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _aged.Dispose();

    /// <summary>As objects, these names take over 60 MB. The memory is measured at the first deletion, when all plans exist.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public Task A_pruning_keeps_no_names_of_later_packs_in_memory_and_lists_them_twice() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _aged.PassAsync(days: 1);
        var photos = new PhotoPacks(_aged.Vault.Store, PackFiles.DayOf(_aged.Cluster.Time.GetUtcNow()).AddDays(-Days), Days, PerDay);
        await photos.WriteRunsAsync((await _aged.Vault.ReadIndexAsync()).Seals, Stop);
        using var scratch = ScratchSpace.In();
        var (before, retained) = (GC.GetTotalMemory(forceFullCollection: true), (long?)null);
        var store = new MeasuredDeletions(photos, _aged.Vault.Store, () => retained ??= GC.GetTotalMemory(forceFullCollection: true) - before);

        var result = await new VaultPruner(store, _aged.Cluster.Time, TimeSpan.FromDays(366)) { Scratch = scratch }.RunAsync(isDryRun: false, Stop);

        Assert.Equal(6, result.Packs);
        Assert.InRange(retained!.Value, long.MinValue, 16 * 1024 * 1024);
        Assert.InRange(photos.Listings, 2 * Days * PerDay / 1_000, (2 * Days * PerDay / 1_000) + 40);
    });

    private sealed class MeasuredDeletions(PhotoPacks photos, IPrunableVault vault, Action measure) : IPrunableVault
    {
        public string Place => vault.Place;

        public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) => photos.ListAsync(folder, cancellationToken);

        public Task<VaultPage> ListPageAsync(string folder, PageStart start, CancellationToken cancellationToken) =>
            photos.ListPageAsync(folder, start, cancellationToken);

        public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) =>
            vault.ReadAsync(name, offset, length, cancellationToken);

        public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) =>
            vault.TryCreateAsync(name, content, cancellationToken);

        public Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken)
        {
            if (name.StartsWith(PackName.Folder, StringComparison.Ordinal))
                measure();
            return vault.TryDeleteAsync(name, cancellationToken);
        }
    }
}
