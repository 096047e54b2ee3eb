using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;

namespace OrleansPim.Tests.Vault.Forks;

/// <summary>Goal: an operator can see where two histories part, and decide which one goes on. Method: all regions are put back to an old state, and phones go on from there.</summary>
public sealed class ForkTests : IDisposable
{
    private const string Reason = "an old copy was put back";

    private static readonly LedgerId Ann = new("ann");

    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(3, seed: 66);
    private readonly VaultedSubscriber _ann;
    private readonly VaultedSubscriber _later;
    private readonly KeptVault _kept;

    public ForkTests()
    {
        _ann = new VaultedSubscriber(_cluster, _vault.Store);
        _later = new VaultedSubscriber(_cluster, _vault.Store);
        _kept = new KeptVault(_later, _vault);
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public Task Where_the_histories_part_is_told_with_what_each_has_since() => GrainScheduler.RunAsync(async () =>
    {
        await ForkAsync();

        var fork = await _kept.AskAsync(writer => writer.InspectAsync(Ann, Stop));

        Assert.Equal((2, 2, 1), (fork!.Common, fork.Vault.Entries, fork.Regions.Entries));
        Assert.Equal((2, 1, 0), (fork.OnlyInVault, fork.OnlyInRegions, fork.Changed));
        Assert.Equal(["phone (release 1.0)"], fork.Regions.Writers);
        Assert.Null(await _kept.AskAsync(writer => writer.InspectAsync(new LedgerId("bob"), Stop)));
    });

    [Fact]
    public Task An_accepted_fork_is_history_from_then_on_and_what_was_before_stays() => GrainScheduler.RunAsync(async () =>
    {
        var former = await ForkAsync();
        var before = _cluster.Time.GetUtcNow();
        _cluster.Time.Advance(TimeSpan.FromMinutes(1));

        Assert.True(await _kept.AskAsync(writer => writer.AcceptAsync(Ann, Reason, Stop)));
        Assert.False(await _kept.AskAsync(writer => writer.AcceptAsync(Ann, Reason, Stop)));
        await _later.ChangeAsync("zoe");
        await _kept.RunAsync();
        var note = await _kept.AskAsync(writer => writer.RehearseAsync(TimeSpan.FromMinutes(5), Stop));
        _kept.Reopen();
        await _kept.RunAsync();

        Assert.Empty(await _kept.AskAsync(writer => Task.FromResult(writer.Forked)));
        Assert.Equal((0, "ann"), (note.Differing.Count, note.Last));
        var history = (await _vault.ReadIndexAsync()).Subscribers["ann"];
        Assert.Equal(Reason, history.Acceptance!.Reason);
        Assert.Equal(former, history.At(before).Tip);
        Assert.Same(history, history.At(null));
        var restored = await new RestoredRegions(_vault.Store).RunAsync();
        Assert.Equal(await _later.ReadContentsAsync(), await restored.ReadContentsAsync());
    });

    [Fact]
    public Task Nothing_is_accepted_while_the_regions_cannot_be_read() => GrainScheduler.RunAsync(async () =>
    {
        var tip = await ForkAsync();
        _cluster.Lose(0);
        _cluster.Lose(1);

        await Assert.ThrowsAnyAsync<ReplicationException>(() => _kept.AskAsync(writer => writer.AcceptAsync(Ann, Reason, Stop)));

        Assert.Equal(tip, (await _vault.ReadIndexAsync()).Subscribers["ann"].Tip);
        Assert.Equal(["ann"], await _kept.AskAsync(writer => Task.FromResult(writer.Forked)));
    });

    public void Dispose() => _vault.Dispose();

    // The vault has bob, eve and kim; the regions bob and tom.
    private async Task<EntryChain> ForkAsync()
    {
        await _ann.World.ProvisionAsync();
        await _ann.ChangeAsync("bob");
        await _ann.World.Cluster.DriveAsync(_ann.World.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        var old = _cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        await _ann.ChangeAsync("eve");
        await _ann.ChangeAsync("kim");
        await _ann.World.Cluster.DriveAsync(_ann.World.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        await _kept.RunAsync();
        var tip = (await _vault.ReadIndexAsync()).Subscribers["ann"].Tip;
        for (var region = 0; region < old.Count; region++)
            _cluster.Stores[region].Restore(old[region]!);
        await _later.ChangeAsync("tom");
        await _kept.RunAsync();
        return tip;
    }
}
