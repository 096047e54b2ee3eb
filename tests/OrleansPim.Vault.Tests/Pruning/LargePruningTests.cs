using OrleansPim.TestKit;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>Goal: the names that a pruning replaces fill no manifest and no heap. Method: a real vault, and footers with 200,000 names.</summary>
public sealed class LargePruningTests : IDisposable
{
    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _aged.Dispose();

    [Fact]
    public Task Its_day_has_a_usable_run_and_only_the_footer_that_excuses_a_deleted_pack_is_read() => GrainScheduler.RunAsync(async () =>
    {
        var (replaced, excusing) = await ReplaceAsync();
        File.Delete(_aged.Vault.PathOf(replaced));
        await _aged.MergeAsync();
        var store = new WatchedVault(_aged.Vault.Store);

        await using var reader = await VaultReader.OpenAsync(store, ScratchSpace.In(), IdRange.All, Stop);
        await reader.OpenAllAsync(Stop);
        using var index = await VaultIndex.ReadAsync(store, [], IndexScope.Names, Stop);

        Assert.Equal((0, 0), (reader.SortedPacks, await _aged.MergeAsync()));
        Assert.Equal([$"{replaced.Name}"], reader.Findings.Replaced.Names);
        Assert.Empty(await reader.Findings.FindMissingAsync(reader.View.Listing, Stop));
        Assert.Empty(index.Missing);
        Assert.NotNull(index.ReplacedAt);
        Assert.Equal([excusing.Name.Path], store.Reads.Where(name => name.StartsWith(PackName.Folder, StringComparison.Ordinal)).Distinct());
        Assert.All(_aged.FilesIn(RunManifest.Folder), path => Assert.InRange(new FileInfo(path).Length, 1, 20_000));

        // Without that footer, nothing shows that the pack may be gone.
        await File.WriteAllBytesAsync(_aged.Vault.PathOf(excusing), new byte[excusing.Length], Stop);
        Assert.Contains($"Pack {replaced.Name} is missing.", (await _aged.Vault.AuditAsync()).Gaps);
    });

    /// <summary>No pack is 30 days beyond the horizon, so the pruning is due only because it finds the mark of the interrupted one.</summary>
    [Fact]
    public Task The_next_pruning_deletes_a_pack_that_it_replaced() => GrainScheduler.RunAsync(async () =>
    {
        var (replaced, _) = await ReplaceAsync();
        await _aged.MergeAsync();
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(365));
        await _aged.PassAsync(days: 1);

        Assert.Equal(1, (await _aged.PruneAsync()).Packs);
        Assert.False(File.Exists(_aged.Vault.PathOf(replaced)));
    });

    /// <summary>Version 0.4.0 uses every manifest of format 1. Without the names, it would report the deleted packs as missing.</summary>
    [Fact]
    public Task Older_versions_ignore_only_the_run_that_lacks_the_names() => GrainScheduler.RunAsync(async () =>
    {
        await ReplaceAsync();
        await _aged.MergeAsync();

        var manifests = _aged.FilesIn(RunManifest.Folder).Select(path => VaultJson.TryRead<RunManifest>(File.ReadAllBytes(path))!).ToList();

        Assert.Single(manifests, manifest => manifest.Replacing is not null);
        Assert.All(manifests, manifest => Assert.Equal(manifest.Replacing is null, manifest.Format == 1));
    });

    // The last of 21 footers names the vault's first pack.
    private async Task<(Pack Replaced, Pack Excusing)> ReplaceAsync()
    {
        await _aged.LiveAsync();
        var all = await _aged.Vault.ReadIndexAsync();
        var (first, last, keys) = (all.Packs[0], all.Newest!, await _aged.Vault.OpenKeysAsync());
        var others = Enumerable.Range(0, 200_000).Select(second => first.Name with { Time = VaultSample.Noon.AddYears(-9).AddSeconds(second) });
        foreach (var names in others.Append(first.Name).Select(name => $"{name}").Chunk(10_000))
        {
            var writer = new PackWriter(_aged.Vault.Store, VaultSample.Deployment, last, keys) { Replaces = names };
            last = await writer.WriteAsync(_aged.Cluster.Time.GetUtcNow(), Stop);
        }

        _aged.Cluster.Time.Advance(TimeSpan.FromDays(2));
        return (first, last);
    }
}
