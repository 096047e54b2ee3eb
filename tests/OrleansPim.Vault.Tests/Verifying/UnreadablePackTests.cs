using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Tests.Vault.Verifying;

/// <summary>Goal: retrying unreadable packs does not hold up the backups. Method: a vault whose reads fail at first, and later take 30 seconds each.</summary>
public sealed class UnreadablePackTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(3, seed: 44);
    private readonly WatchedVault _store;
    private TimeSpan _readTime;

    public UnreadablePackTests() => _store = new WatchedVault(_vault.Store)
    {
        IsUnreadable = IsPack,
        BeforeRead = name =>
        {
            _cluster.Time.Advance(IsPack(name) ? _readTime : TimeSpan.Zero);
            return Task.CompletedTask;
        },
    };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    /// <summary>A step may take 75 seconds. The index is read again only once, because a thorough backup of all subscribers follows.</summary>
    [Fact]
    public async Task Many_packs_that_are_readable_again_are_verified_in_several_steps()
    {
        await using var writer = await OpenAsync(packs: 8);
        (_store.IsUnreadable, _readTime) = (_ => false, TimeSpan.FromSeconds(30));

        Assert.Equal((false, 3), await StepAsync(writer));
        Assert.Equal((false, 3), await StepAsync(writer));
        Assert.True(await writer.VerifyAsync(Stop));

        Assert.Empty(writer.Index.Damaged);
        Assert.Equal(8, writer.Index.Packs.Count);
    }

    [Fact]
    public async Task A_pack_that_is_readable_again_and_damaged_is_read_only_once()
    {
        await using var writer = await OpenAsync(packs: 1);
        AgedVault.Rot(Assert.Single(Directory.GetFiles(Path.Combine(_vault.Root, PackName.Folder))));
        _store.IsUnreadable = _ => false;

        Assert.Equal((false, 1), await StepAsync(writer));
        Assert.Equal((false, 0), await StepAsync(writer));
        Assert.Single(writer.Index.Damaged);
    }

    private static bool IsPack(string name) => name.StartsWith($"{PackName.Folder}/", StringComparison.Ordinal);

    private async Task<VaultWriter> OpenAsync(int packs)
    {
        var settings = new SubscriberWorld(_cluster).Ledger.Settings;
        await (await VaultWriter.OpenAsync(settings, _vault.Store, VaultSample.Deployment, Stop)).DisposeAsync();
        Pack? previous = null;
        foreach (var entry in VaultSample.NewEntries("ann", packs))
            previous = await _vault.WriteAsync(previous, ("ann", (Entry[])[entry]));
        return await VaultWriter.OpenAsync(settings, _store, VaultSample.Deployment, Stop);
    }

    private async Task<(bool IsOutdated, int Reads)> StepAsync(VaultWriter writer)
    {
        _store.Reads.Clear();
        return (await writer.VerifyAsync(Stop), _store.Reads.Count(IsPack));
    }
}
