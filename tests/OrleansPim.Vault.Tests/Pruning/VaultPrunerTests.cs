using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>Goal: a pruning takes nothing to which anybody may still go back. Method: two years of a real ledger in a vault, and every promised day replayed.</summary>
public sealed class VaultPrunerTests : IDisposable
{
    private static readonly TimeSpan Retention = TimeSpan.FromDays(366);

    private readonly VaultSample _vault = new();
    private readonly VaultedSubscriber _ann;
    private VaultWriter? _beside;
    private bool _isProvisioned;

    public VaultPrunerTests() => _ann = new VaultedSubscriber(new SimulatedCluster(3, seed: 71), _vault.Store);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private TimeProvider Time => _ann.World.Cluster.Time;

    public void Dispose() => _vault.Dispose();

    [Fact]
    public Task Every_promised_moment_is_there_after_a_pruning_and_what_is_older_is_gone() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync(months: 24);
        var moments = Enumerable.Range(0, 366).Select(day => Time.GetUtcNow().AddDays(-day)).ToList();
        var before = await ReadAsync(moments);
        var packs = (await _vault.ReadIndexAsync()).Packs.Count;

        var told = await PruneAsync(isDryRun: true);
        Assert.Equal(packs, (await _vault.ReadIndexAsync()).Packs.Count);
        var done = await PruneAsync();

        Assert.Equal((told.Packs, told.Bytes), (done.Packs, done.Bytes));
        Assert.InRange(done.Packs, 10, 14);
        Assert.Equal(before, await ReadAsync(moments));
        var index = await _vault.ReadIndexAsync();
        Assert.Equal(packs - done.Packs + 1, index.Packs.Count);
        Assert.Equal((0, 0), (index.Missing.Count, index.Damaged.Count));
        Assert.Equal(0, (await PruneAsync()).Packs);

        // The vault goes on as if nothing had been.
        await _ann.ChangeAsync("later");
        Assert.Empty(await _ann.KeepAsync());
        Assert.Equal(VaultedSubscriber.ContentsOf(await _ann.ReadAsync()), (await ReadAsync([Time.GetUtcNow()]))[0]);
    });

    [Fact]
    public Task Chunks_of_inbox_and_outbox_stay_while_they_are_named_and_go_afterwards() => GrainScheduler.RunAsync(async () =>
    {
        await ProvisionAsync();
        await _ann.ScheduleAsync();
        await _ann.KeepAsync();
        await LiveAsync(months: 15);
        await PruneAsync();
        Assert.Equal(2, (await _vault.ReadIndexAsync()).Subscribers["ann"].Content.Count);

        await _ann.ChangeAsync(new SchedulingChanged { Clears = true });
        await LiveAsync(months: 15);
        await PruneAsync();

        Assert.Empty((await _vault.ReadIndexAsync()).Subscribers["ann"].Content);
    });

    [Fact]
    public Task A_photo_that_is_shown_today_stays_and_one_that_went_long_ago_goes() => GrainScheduler.RunAsync(async () =>
    {
        await ProvisionAsync();
        await _ann.PutPhotoAsync();
        await _ann.KeepAsync();
        await LiveAsync(months: 15);
        await PruneAsync();
        Assert.Single((await _vault.ReadIndexAsync()).Subscribers["ann"].Content);

        await _ann.World.ChangeAsync(new DeleteItem { Collection = CollectionId.Photos, Name = new ItemName("a.jpg") });
        await LiveAsync(months: 15);
        await PruneAsync();
        Assert.Empty((await _vault.ReadIndexAsync()).Subscribers["ann"].Content);
    });

    [Fact]
    public Task A_pruning_that_broke_off_goes_on_and_a_protected_pack_waits() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync(months: 15);
        var moments = new[] { Time.GetUtcNow(), Time.GetUtcNow().AddDays(-200), Time.GetUtcNow().AddDays(-366) };
        var before = await ReadAsync(moments);
        var packs = (await _vault.ReadIndexAsync()).Packs.Count;

        var first = await new VaultPruner(new ProtectedVault(_vault.Store, deletions: 1), Time, Retention).RunAsync(isDryRun: false, Stop);
        Assert.Equal(1, first.Packs);
        Assert.NotEqual(0, first.Protected);
        Assert.Equal(before, await ReadAsync(moments));
        var second = await PruneAsync();

        Assert.Equal((first.Protected, 0L), (second.Packs, second.Written));
        Assert.Equal(before, await ReadAsync(moments));
        Assert.Equal(packs - first.Packs - second.Packs + 1, (await _vault.ReadIndexAsync()).Packs.Count);
    });

    [Fact]
    public Task Nothing_is_deleted_while_a_pack_is_damaged() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync(months: 15);
        var packs = (await _vault.ReadIndexAsync()).Packs;
        await File.WriteAllTextAsync(_vault.PathOf(packs[5]), "rotten", Stop);

        var refusal = await Assert.ThrowsAsync<VaultRefusedException>(() => PruneAsync());

        Assert.Contains(packs[5].Name.ToString(), refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"\b(delete|move)\b", refusal.Message);
        Assert.Equal(packs.Count, Directory.GetFiles(Path.Combine(_vault.Root, PackName.Folder)).Length);
    });

    /// <summary>Whoever may add a pack can write into it that others are replaced.</summary>
    [Fact]
    public Task No_pack_goes_that_is_young_whatever_another_one_says() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync(months: 2);
        var packs = (await _vault.ReadIndexAsync()).Packs;
        var forged = new PackWriter(_vault.Store, VaultSample.Deployment, packs[^1]) { Replaces = [.. packs.Select(pack => pack.Name.ToString())] };
        await forged.WriteAsync(Time.GetUtcNow(), Stop);

        Assert.Equal(0, (await PruneAsync()).Packs);

        Assert.Equal(packs.Select(pack => pack.Name), (await _vault.ReadIndexAsync()).Packs.Select(pack => pack.Name));
    });

    [Fact]
    public Task The_process_that_keeps_the_vault_notices_a_pruning_and_misses_nothing() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync(months: 15);
        await KeepBesideAsync();
        Assert.NotEqual(0, (await PruneAsync()).Packs);

        await KeepBesideAsync();

        var known = _beside!.Index;
        Assert.Equal((0, 0), (known.Missing.Count, known.Damaged.Count));
        Assert.Equal((await _vault.ReadIndexAsync()).Packs.Select(pack => pack.Name), known.Packs.Select(pack => pack.Name));
    });

    /// <summary>As during an upgrade: both read the regions, and neither knows of the other's packs.</summary>
    [Fact]
    public Task What_two_processes_wrote_at_once_comes_back_once() => GrainScheduler.RunAsync(async () =>
    {
        await ProvisionAsync();
        await KeepBesideAsync();
        await _ann.ChangeAsync("bob");
        await _ann.KeepAsync();
        await _ann.ChangeAsync("eve");
        await KeepBesideAsync();
        await _ann.ChangeAsync("joe");
        await KeepBesideAsync();
        Assert.Equal(VaultedSubscriber.ContentsOf(await _ann.ReadAsync()), (await ReadAsync([Time.GetUtcNow()]))[0]);

        // Whoever opens it next takes what does not follow from the rest once more.
        Assert.Empty(await _ann.KeepAsync());
        Assert.Equal(VaultedSubscriber.ContentsOf(await _ann.ReadAsync()), (await ReadAsync([Time.GetUtcNow()]))[0]);
        Assert.Empty((await _vault.ReadIndexAsync()).Subscribers["ann"].Detached);
    });

    // One process that goes on, while the other is begun anew each time.
    private async Task KeepBesideAsync()
    {
        await _ann.World.Cluster.DriveAsync(_ann.World.Ledger.FlushAsync(TimeSpan.FromMinutes(1)));
        await GrainScheduler.RunAsync(async () =>
        {
            _beside ??= await VaultWriter.OpenAsync(_ann.World.Ledger.Settings, _vault.Store, VaultSample.Deployment, Stop);
            Assert.True((await _beside.RunAsync(new Dictionary<string, byte[]>(), Stop)).IsComplete);
        });
    }

    private async Task LiveAsync(int months)
    {
        if (!_isProvisioned)
            await ProvisionAsync();
        for (var month = 0; month < months; month++)
        {
            _ann.World.Cluster.Time.Advance(TimeSpan.FromDays(30));
            await _ann.ChangeAsync($"friend{Time.GetUtcNow():yyyyMM}");
            await _ann.KeepAsync();
        }
    }

    private async Task ProvisionAsync()
    {
        await _ann.World.ProvisionAsync();
        _isProvisioned = true;
    }

    private Task<PruningResult> PruneAsync(bool isDryRun = false) => new VaultPruner(_vault.Store, Time, Retention).RunAsync(isDryRun, Stop);

    private async Task<IReadOnlyList<IReadOnlyList<string>>> ReadAsync(IReadOnlyList<DateTimeOffset> moments)
    {
        var (index, states) = (await _vault.ReadIndexAsync(), new List<IReadOnlyList<string>>());
        foreach (var moment in moments)
        {
            var replay = new HistoryReplay(new PackReader(_vault.Store), index.Subscribers["ann"], SubscriberState.Empty, new HistoryMoment(null, moment));
            await foreach (var _ in replay.ReadAsync(Stop))
            {
            }

            Assert.Empty(replay.Lost);
            states.Add(VaultedSubscriber.ContentsOf(replay.Past!));
        }

        return states;
    }
}
