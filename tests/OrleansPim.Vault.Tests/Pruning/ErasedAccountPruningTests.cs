using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>Goal: a pruning brings no erased account back. Method: prunings of hand-made packs that end accounts.</summary>
public sealed class ErasedAccountPruningTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(3, seed: 74);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    /// <summary>The second end has a lower sequence than the first life, so it cannot stand in for the first end.</summary>
    [Fact]
    public Task The_end_of_an_account_stays_while_a_pack_that_it_overrules_does() => GrainScheduler.RunAsync(async () =>
    {
        var ann = new VaultedSubscriber(_cluster, _vault.Store);
        await ann.World.ProvisionAsync();
        await _vault.CreateAsync();
        var (bob, state, entries) = (new LedgerId("bob"), PackWriter.RecordsOf(await ann.ReadAsync()), VaultSample.NewEntries("bob", 3));
        await AddAsync(pack =>
        {
            pack.Add(bob, entries[2].Chain, _cluster.Time.GetUtcNow(), state);
            pack.Add(new LedgerId("eve"), PieceKind.Fork, [VaultSample.NewEntries("eve", 1)[0]]);
        });
        await AddAsync(pack => pack.End(bob, entries[2].Chain, key: null));
        await AddAsync(pack => pack.Add(bob, entries[0].Chain, _cluster.Time.GetUtcNow(), state));
        await AddAsync(pack => pack.End(bob, entries[0].Chain, key: null));
        await AddAsync(pack => pack.Add(new LedgerId("dora"), entries[0].Chain, _cluster.Time.GetUtcNow(), state));
        _cluster.Time.Advance(TimeSpan.FromDays(400));
        await AddAsync(pack => pack.Add(new LedgerId("carl"), entries[0].Chain, _cluster.Time.GetUtcNow(), state));

        Assert.NotEqual(0, (await new VaultPruner(_vault.Store, _cluster.Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop)).Packs);

        Assert.False((await _vault.ReadIndexAsync()).Subscribers["bob"].HasData);
    });

    /// <summary>The first end stays beside a fork. Without the second life's state, the second end would not count.</summary>
    [Fact]
    public Task The_state_that_begins_a_new_life_stays_while_the_earlier_end_does() => GrainScheduler.RunAsync(async () =>
    {
        var ann = new VaultedSubscriber(_cluster, _vault.Store);
        await ann.World.ProvisionAsync();
        await _vault.CreateAsync();
        var (bob, state, entries) = (new LedgerId("bob"), PackWriter.RecordsOf(await ann.ReadAsync()), VaultSample.NewEntries("bob", 5));
        await AddAsync(pack =>
        {
            pack.End(bob, entries[4].Chain, key: null);
            pack.Add(new LedgerId("eve"), PieceKind.Fork, [VaultSample.NewEntries("eve", 1)[0]]);
        });
        await AddAsync(pack => pack.Add(bob, entries[1].Chain, _cluster.Time.GetUtcNow(), state));
        await AddAsync(pack => pack.Add(new LedgerId("carl"), entries[0].Chain, _cluster.Time.GetUtcNow(), state));
        _cluster.Time.Advance(TimeSpan.FromDays(400));
        await AddAsync(pack => pack.Add(bob, PieceKind.Entries, [entries[2]]));
        await AddAsync(pack => pack.End(bob, entries[2].Chain, key: null));
        await AddAsync(pack => pack.Add(bob, entries[0].Chain, _cluster.Time.GetUtcNow(), state));

        Assert.NotEqual(0, (await new VaultPruner(_vault.Store, _cluster.Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop)).Packs);

        Assert.Empty((await _vault.ReadIndexAsync()).Subscribers["bob"].Others);
    });

    /// <summary>With a retention of 30 days, the end is old before the key sheets may go.</summary>
    [Fact]
    public Task The_end_of_an_id_that_has_a_new_life_stays_until_its_key_is_erased() => GrainScheduler.RunAsync(async () =>
    {
        var ann = new VaultedSubscriber(_cluster, _vault.Store);
        await ann.World.ProvisionAsync();
        await _vault.CreateAsync();
        var (bob, state, tip) = (new LedgerId("bob"), PackWriter.RecordsOf(await ann.ReadAsync()), VaultSample.NewEntries("bob", 1)[0].Chain);
        var account = (await ann.ReadAsync()).Stored.Clone();
        account.Deletion = new() { AtUnixMs = _cluster.Time.GetUtcNow().ToUnixTimeMilliseconds() };
        var deleted = PackWriter.RecordsOf(await ann.ReadAsync() with { Stored = account });
        await AddAsync(pack => pack.Add(bob, tip, _cluster.Time.GetUtcNow(), deleted));
        var key = (await _vault.ReadIndexAsync()).Packs[0].Footer.Pieces[0].Key;
        _cluster.Time.Advance(TimeSpan.FromDays(40));
        await AddAsync(pack => pack.End(bob, tip, key));
        _cluster.Time.Advance(TimeSpan.FromDays(31));
        await AddAsync(pack => pack.Add(bob, tip, _cluster.Time.GetUtcNow(), state));

        Assert.NotEqual(0, (await new VaultPruner(_vault.Store, _cluster.Time, TimeSpan.FromDays(30)).RunAsync(isDryRun: false, Stop)).Packs);

        Assert.Equal(key, Assert.Single((await _vault.ReadIndexAsync()).EndedKeys));
    });

    /// <summary>Two backups ran at once. Without the old pack, the later entries would wait behind a gap, and the end would discard them.</summary>
    [Fact]
    public Task An_end_that_does_not_count_does_not_begin_to_count_through_a_pruning() => GrainScheduler.RunAsync(async () =>
    {
        var ann = new VaultedSubscriber(_cluster, _vault.Store);
        await ann.World.ProvisionAsync();
        await ann.KeepAsync();
        _cluster.Time.Advance(TimeSpan.FromDays(400));
        await ann.ChangeAsync("earlier");
        await ann.KeepAsync();
        var ended = (await _vault.ReadHistoryAsync()).Tip;
        await ann.ChangeAsync("later");
        await ann.KeepAsync();
        var tip = (await _vault.ReadHistoryAsync()).Tip;
        await AddAsync(pack => pack.End(new LedgerId("ann"), ended, key: null));
        Assert.Equal(tip, (await _vault.ReadHistoryAsync()).Tip);

        var result = await new VaultPruner(_vault.Store, _cluster.Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop);

        Assert.Equal(tip, (await _vault.ReadHistoryAsync()).Tip);
        Assert.Equal(1, result.Kept);
    });

    /// <summary>No pack names the newest one, and a state written after its end would begin the account anew.</summary>
    [Fact]
    public Task Nothing_is_pruned_while_the_newest_pack_is_unreadable() => GrainScheduler.RunAsync(async () =>
    {
        var ann = new VaultedSubscriber(_cluster, _vault.Store);
        await ann.World.ProvisionAsync();
        await _vault.CreateAsync();
        var (bob, state, tip) = (new LedgerId("bob"), PackWriter.RecordsOf(await ann.ReadAsync()), VaultSample.NewEntries("bob", 1)[0].Chain);
        await AddAsync(pack => pack.Add(bob, tip, _cluster.Time.GetUtcNow(), state));
        _cluster.Time.Advance(TimeSpan.FromDays(400));
        await AddAsync(pack => pack.Add(new LedgerId("carl"), tip, _cluster.Time.GetUtcNow(), state));
        await AddAsync(pack => pack.End(bob, tip, key: null));
        _cluster.Time.Advance(TimeSpan.FromDays(1));
        var vault = new PartlyUnreadableVault(_vault.Store, (await _vault.ReadIndexAsync()).Newest!.Name.Path);

        await Assert.ThrowsAsync<VaultRefusedException>(() => new VaultPruner(vault, _cluster.Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop));

        Assert.False((await _vault.ReadIndexAsync()).Subscribers["bob"].HasData);
    });

    private async Task AddAsync(Action<PackWriter> add)
    {
        var keys = await _vault.OpenKeysAsync();
        var pack = new PackWriter(_vault.Store, VaultSample.Deployment, (await _vault.ReadIndexAsync()).Newest, keys);
        add(pack);
        await pack.WriteAsync(_cluster.Time.GetUtcNow(), Stop);
    }

    private sealed class PartlyUnreadableVault(IPrunableVault vault, string unreadable) : IPrunableVault
    {
        public string Place => vault.Place;

        public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) => vault.ListAsync(folder, cancellationToken);

        public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) =>
            name == unreadable ? throw new VaultUnavailableException($"{name} cannot be read.") : vault.ReadAsync(name, offset, length, cancellationToken);

        public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) =>
            vault.TryCreateAsync(name, content, cancellationToken);

        public Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken) => vault.TryDeleteAsync(name, cancellationToken);
    }
}
