using System.Text.Json;
using OrleansPim.TestKit;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Runs;

namespace OrleansPim.Tests.Vault.Index;

/// <summary>Goal: a start reads the footers of recent packs only, and finds the same tips. Method: a real vault of some days, which counts reads.</summary>
public sealed class RunTipsTests : IDisposable
{
    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _aged.Dispose();

    [Theory, InlineData(false), InlineData(true)]
    public Task A_start_reads_no_footer_of_a_day_whose_run_is_intact(bool hasDamagedRun) => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(2));
        await _aged.MergeAsync();
        if (hasDamagedRun)
            AgedVault.Rot(_aged.FilesIn(RunManifest.FileFolder).Last(file => file.EndsWith(".pieces", StringComparison.Ordinal)));
        using var expected = await VaultIndex.ReadAsync(_aged.Vault.Store, [], new IndexScope { Tips = new VaultTips(), OnPack = _ => { } }, Stop);
        var store = new WatchedVault(_aged.Vault.Store);

        await using var writer = await VaultWriter.OpenAsync(_aged.Ann.World.Ledger.Settings, store, VaultSample.Deployment, Stop);

        Assert.Equal(hasDamagedRun ? 1 : 0, store.Reads.Count(name => name.StartsWith(PackName.Folder, StringComparison.Ordinal)));
        Assert.Equal(Describe(expected), Describe(writer.Index));
        Assert.Equal(expected.Packs, writer.Index.Packs);
    });

    [Fact]
    public Task Ten_times_the_packs_on_a_past_day_add_at_most_half_to_the_reads_of_a_start() => GrainScheduler.RunAsync(async () =>
    {
        var few = await CountReadsOfStartAsync(packs: 20);
        var many = await CountReadsOfStartAsync(packs: 200);

        TestContext.Current.TestOutputHelper!.WriteLine($"Reads of a start: {few} and {many}.");
        Assert.InRange(many, few, few * 3 / 2);
    });

    [Fact]
    public Task The_footers_of_long_packs_are_read_together() => GrainScheduler.RunAsync(async () =>
    {
        const int Packs = 40;
        await _aged.Vault.CreateAsync();
        Pack? previous = null;
        for (var index = 0; index < Packs; index++)
        {
            var pack = new PackWriter(_aged.Vault.Store, VaultSample.Deployment, previous);
            pack.Add(new("ann"), new byte[PackScan.ShortLength + index]);
            previous = await pack.WriteAsync(VaultSample.Noon, Stop);
        }

        var (reading, most) = (0, 0);
        var store = new WatchedVault(_aged.Vault.Store)
        {
            BeforeRead = async _ =>
            {
                most = Math.Max(most, ++reading);
                await Task.Yield();
                reading--;
            },
        };

        using var read = await VaultIndex.ReadAsync(store, [], new IndexScope(), Stop);

        Assert.Equal((Packs, 32), (read.Packs.Count, most));
        Assert.Equal(Packs, store.Reads.Count(name => name.StartsWith(PackName.Folder, StringComparison.Ordinal)));
    });

    private static async Task<int> CountReadsOfStartAsync(int packs)
    {
        using var aged = new AgedVault();
        await aged.Cluster.DriveAsync(aged.Ann.World.ProvisionAsync());
        for (var pack = 0; pack < packs; pack++)
        {
            await aged.Ann.ChangeAsync($"friend{pack}");
            await aged.Kept.RunAsync();
        }

        aged.Cluster.Time.Advance(TimeSpan.FromDays(2));
        await aged.MergeAsync();
        var store = new WatchedVault(aged.Vault.Store);
        await using var writer = await VaultWriter.OpenAsync(aged.Ann.World.Ledger.Settings, store, VaultSample.Deployment, Stop);
        Assert.Equal(packs, writer.Index.Packs.Count);
        return store.Reads.Count;
    }

    private static IEnumerable<string> Describe(VaultIndex index) =>
        index.Tips.Subscribers.Values.Select(tip => JsonSerializer.Serialize(tip.Save(), VaultJson.Options)).Order(StringComparer.Ordinal);
}
