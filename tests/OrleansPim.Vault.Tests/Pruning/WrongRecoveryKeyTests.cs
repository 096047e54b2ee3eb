using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>Goal: a pruning never locks the vault with another recovery key. Method: prune with a wrong first key, and compare the files.</summary>
public sealed class WrongRecoveryKeyTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(3, seed: 55);
    private readonly VaultedSubscriber _ann;
    private readonly RecoveryKey _right = RecoveryKey.New();
    private readonly RecoveryKey _wrong = RecoveryKey.New();

    public WrongRecoveryKeyTests() => _ann = new VaultedSubscriber(_cluster, _vault.Store);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    /// <summary>The right key comes from the node's data folder, and the wrong one from the command line.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public Task Unknown_key_before_the_right_one_is_refused(bool isDryRun) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await BackUpAsync(_right);

        var message = await RefuseAsync(isDryRun, _wrong, _right);

        Assert.Matches($"{_wrong.Id}.*{_right.Id}", message);
    });

    [Fact]
    public Task Former_key_before_the_newest_one_is_refused() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await BackUpAsync(_wrong);
        await BackUpAsync(_right, _wrong);

        var message = await RefuseAsync(isDryRun: false, _wrong, _right);

        Assert.Matches($"{_wrong.Id}.*{_right.Id}", message);
    });

    [Fact]
    public Task Key_for_a_vault_without_one_is_refused() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await BackUpAsync();

        var message = await RefuseAsync(isDryRun: false, _wrong);

        Assert.Contains("has no recovery key", message, StringComparison.Ordinal);
    });

    private async Task<string> RefuseAsync(bool isDryRun, params RecoveryKey[] keys)
    {
        var before = ListFiles();
        var pruner = new VaultPruner(new LockedVault(_vault.Store, keys), _cluster.Time, TimeSpan.FromDays(366));

        var refusal = await Assert.ThrowsAsync<VaultRefusedException>(() => pruner.RunAsync(isDryRun, Stop));

        Assert.Equal(before, ListFiles());
        return refusal.Message;
    }

    private List<string> ListFiles() => [.. Directory.GetFiles(_vault.Root, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    private async Task BackUpAsync(params RecoveryKey[] keys)
    {
        await _cluster.DriveAsync(_ann.World.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        var vault = new LockedVault(_vault.Store, keys);
        await using var writer = await VaultWriter.OpenAsync(_ann.World.Ledger.Settings, vault, VaultSample.Deployment, Stop);
        var run = await writer.RunAsync(new Dictionary<string, byte[]>(), Stop);
        Assert.True(run.IsComplete);
    }
}
