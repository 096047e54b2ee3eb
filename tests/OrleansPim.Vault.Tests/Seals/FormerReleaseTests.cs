using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Intake;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;

namespace OrleansPim.Tests.Vault.Seals;

/// <summary>Goal: what a release without seals wrote is never lost, before, beside and after one with them. Method: both keep one vault of a real ledger.</summary>
public sealed class FormerReleaseTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(3, seed: 83);
    private readonly VaultedSubscriber _ann;
    private readonly VaultedSubscriber _former;

    public FormerReleaseTests() =>
        (_ann, _former) = (new VaultedSubscriber(_cluster, _vault.Store), new VaultedSubscriber(_cluster, new FormerRelease(_vault.Store)));

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    [Fact]
    public Task Its_vault_comes_back_whole_before_this_release_ever_kept_it_and_after() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync(asFormer: true);
        var before = await _ann.ReadContentsAsync();

        Assert.Equal(before, await (await new RestoredRegions(_vault.Store).RunAsync()).ReadContentsAsync());
        Assert.Empty(await _ann.KeepAsync());
        Assert.Equal(before, await (await new RestoredRegions(_vault.Store).RunAsync()).ReadContentsAsync());
        Assert.Empty((await _vault.ReadIndexAsync()).Unsealed);
    });

    [Fact]
    public Task What_somebody_adds_after_this_release_has_taken_its_vault_over_does_not_count() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync(asFormer: true);
        await _ann.KeepAsync();
        var index = await _vault.ReadIndexAsync();
        var forged = new PackWriter(new FormerRelease(_vault.Store), VaultSample.Deployment, index.Newest);
        forged.End(new LedgerId("ann"), index.Subscribers["ann"].Tip, key: null);
        var name = (await forged.WriteAsync(_cluster.Time.GetUtcNow(), Stop)).Name;

        await _ann.KeepAsync();

        Assert.Equal([$"{name}"], (await _vault.ReadIndexAsync()).Unsealed);
        Assert.False((await _vault.ReadIndexAsync()).Subscribers["ann"].IsEnded);
    });

    /// <summary>As while the vault's process is upgraded, and after a way back that took a while.</summary>
    [Fact]
    public Task What_it_adds_beside_this_release_is_reported_and_backed_up_again_from_the_regions() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync();
        for (var day = 0; day < 3; day++)
        {
            _cluster.Time.Advance(TimeSpan.FromDays(1));
            await _ann.ChangeAsync($"day{day}");
            Assert.Empty(await KeepAsFormerAsync());
        }

        await _ann.PutPhotoAsync();
        Assert.Empty(await KeepAsFormerAsync());
        Assert.Equal(4, (await _vault.AuditAsync()).Gaps.Count(gap => gap.Contains("claims to have newer", StringComparison.Ordinal)));

        Assert.Empty(await _ann.KeepAsync());

        var index = await _vault.ReadIndexAsync();
        Assert.Equal(4, index.Unsealed.Count);
        Assert.Single(index.Subscribers["ann"].Content);
        Assert.Equal(await _ann.ReadContentsAsync(), VaultedSubscriber.ContentsOf(await VaultReplay.RunAsync(_vault.Store, "ann")));
    });

    [Fact]
    public Task It_reads_all_that_this_release_wrote() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync();

        Assert.Equal(await _ann.ReadContentsAsync(), VaultedSubscriber.ContentsOf(await VaultReplay.RunAsync(new FormerRelease(_vault.Store), "ann")));
        Assert.Empty(await KeepAsFormerAsync());
    });

    /// <summary>Nothing was kept since the way back, and everything is lost.</summary>
    [Fact]
    public Task What_only_it_wrote_comes_back_if_an_operator_says_so() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync();
        await _ann.ChangeAsync("kim");
        await KeepAsFormerAsync();
        using var vault = new LockedVault(_vault.Store, []) { IncludesUnsealed = true };

        Assert.NotEqual(await _ann.ReadContentsAsync(), await (await new RestoredRegions(_vault.Store).RunAsync()).ReadContentsAsync());
        Assert.Equal(await _ann.ReadContentsAsync(), await (await new RestoredRegions(vault).RunAsync()).ReadContentsAsync());
    });

    private async Task<IReadOnlyCollection<string>> KeepAsFormerAsync()
    {
        await _cluster.DriveAsync(_ann.World.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        return await _former.KeepAsync();
    }

    private async Task LiveAsync(bool asFormer = false)
    {
        await _ann.World.ProvisionAsync();
        foreach (var name in (string[])["bob", "eve"])
        {
            _cluster.Time.Advance(TimeSpan.FromDays(1));
            await _ann.ChangeAsync(name);
            Assert.Empty(asFormer ? await KeepAsFormerAsync() : await _ann.KeepAsync());
        }
    }
}
