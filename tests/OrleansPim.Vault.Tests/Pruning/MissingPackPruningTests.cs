using OrleansPim.TestKit;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>Goal: a pruning promises only what the vault can restore. Method: a real vault that has lost a pack.</summary>
public sealed class MissingPackPruningTests
{
    [Fact]
    public Task A_dry_run_names_a_missing_pack_and_does_not_call_every_moment_restorable() => GrainScheduler.RunAsync(async () =>
    {
        using var aged = new AgedVault();
        await aged.LiveAsync();
        var pruner = new VaultPruner(aged.Vault.Store, aged.Cluster.Time, TimeSpan.FromDays(366));
        Assert.Contains("keeps every point in time", await DescribeAsync(), StringComparison.Ordinal);
        var lost = aged.FilesIn(PackName.Folder)[1];
        File.Delete(lost);

        var text = await DescribeAsync();

        Assert.Contains($"already missing: 1, beginning with {Path.GetFileName(lost)}", text, StringComparison.Ordinal);
        Assert.DoesNotContain("keeps every point in time", text, StringComparison.Ordinal);

        async Task<string> DescribeAsync() => PruningText.Describe(await pruner.RunAsync(isDryRun: true, TestContext.Current.CancellationToken), true);
    });
}
