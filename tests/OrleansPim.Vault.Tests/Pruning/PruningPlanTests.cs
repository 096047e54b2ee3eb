using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>Goal: a pruning does what its plan and its report say, within its limits. Method: real ledgers, and counts of files, requests and bytes.</summary>
public sealed class PruningPlanTests : IDisposable
{
    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _aged.Dispose();

    /// <summary>Only reading the photo shows that Ann's packs must stay. Bob alone has a pack that can go.</summary>
    [Fact]
    public Task A_dry_run_is_exact_although_a_photo_has_rotted_and_changes_nothing() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        await _aged.Subscribers["bob"].ChangeAsync("alone");
        await _aged.Kept.RunAsync();
        await PassYearAsync();
        var (pack, photo) = (await _aged.Vault.ReadHistoryAsync()).Content.Values.Single();
        var bytes = await File.ReadAllBytesAsync(_aged.Vault.PathOf(pack), Stop);
        bytes[photo.Offset + 40] ^= 1;
        await File.WriteAllBytesAsync(_aged.Vault.PathOf(pack), bytes, Stop);
        var files = Directory.GetFiles(_aged.Vault.Root, "*", SearchOption.AllDirectories);

        var plan = await NewPruner(_aged.Vault.Store).RunAsync(isDryRun: true, Stop);

        Assert.Equal(files, Directory.GetFiles(_aged.Vault.Root, "*", SearchOption.AllDirectories));
        Assert.Equal((1, 6), (plan.Packs, plan.Kept));
        var done = await _aged.PruneAsync();
        Assert.Equal(plan with { Written = done.Written }, done);
        Assert.InRange(plan.Written, 1, done.Written);
    });

    [Fact]
    public Task Steps_delete_all_old_packs_and_a_dry_run_counts_those_beyond_the_first() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        await PassYearAsync();
        var limits = new PruningLimits { StepPacks = 2, StepPacksPerSubscriber = 0, FooterNames = 1 };

        var plan = await NewPruner(_aged.Vault.Store, limits).RunAsync(isDryRun: true, Stop);
        var done = await NewPruner(_aged.Vault.Store, limits).RunAsync(isDryRun: false, Stop);

        Assert.Equal((2, 4, 6), (plan.Packs, plan.Unplanned, done.Packs));
        var index = await _aged.Vault.ReadIndexAsync();
        Assert.All(index.Packs, pack => Assert.InRange(pack.Footer.Replaces?.Count ?? 0, 0, 1));
        Assert.Empty(index.Missing);
        await AssertRestorableAsync();
    });

    [Fact]
    public Task Packs_that_must_stay_do_not_hold_up_the_later_steps() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.Vault.CreateAsync();
        var fork = new PackWriter(_aged.Vault.Store, VaultSample.Deployment, previous: null);
        fork.Add(new LedgerId("joe"), PieceKind.Fork, VaultSample.NewEntries("joe", 1));
        await fork.WriteAsync(_aged.Cluster.Time.GetUtcNow(), Stop);
        await _aged.LiveAsync();
        await PassYearAsync();

        var done = await NewPruner(_aged.Vault.Store, new() { StepPacks = 1, StepPacksPerSubscriber = 0 }).RunAsync(isDryRun: false, Stop);

        Assert.Equal((6, 1), (done.Packs, done.Kept));
    });

    /// <summary>Each subscriber has about 40 KB in the old packs, and a third of them fit into the limit.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public Task Old_days_take_no_scratch_space_if_they_have_runs_and_one_id_range_at_a_time_otherwise(bool hasRuns) => GrainScheduler.RunAsync(async () =>
    {
        const int Subscribers = 96, Days = 10, Total = Subscribers * 40_000;
        var old = await WriteDaysAsync(Subscribers, Days);
        await PassYearAsync();
        if (hasRuns)
            await _aged.MergeAsync();
        var (store, disk) = (new WatchedVault(_aged.Vault.Store), new ScratchMeter());
        var pruner = new VaultPruner(store, _aged.Cluster.Time, TimeSpan.FromDays(366))
        {
            Scratch = new ScratchSpace(disk) { SortLength = Total / 12 },
            Limits = new PruningLimits { SortLength = Total / 3 },
        };

        Assert.Equal(Days, (await pruner.RunAsync(isDryRun: false, Stop)).Packs);

        // The survey reads a footer with up to two requests. Both plans and the check read each pack for each of three ranges, or each run once.
        var reads = store.Reads.ToLookup(name => name.Split('/')[0]);
        Assert.InRange(reads[PackName.Folder].Count(old.Contains), hasRuns ? 0 : Days * 10, hasRuns ? 0 : Days * 11);
        Assert.InRange(reads[RunManifest.FileFolder].Count(), 0, hasRuns ? Days * 7 : 0);
        Assert.InRange(disk.Peak, hasRuns ? 0 : 1, hasRuns ? Total / 12 : Total / 2);
        Assert.Equal(Subscribers, (await _aged.Vault.ReadIndexAsync()).Subscribers.Values.Count(history => history.Subscriber.Value[0] == 's'));
    });

    [Fact]
    public Task A_pruning_names_no_deleted_accounts_if_it_erased_no_key() => GrainScheduler.RunAsync(async () =>
    {
        await SupersedeKeyFilesAsync();

        var plan = PruningText.Describe(await NewPruner(_aged.Vault.Store).RunAsync(isDryRun: true, Stop), isDryRun: true);
        var done = PruningText.Describe(await _aged.PruneAsync(), isDryRun: false);

        Assert.Contains(" superseded key files would be deleted. ", plan, StringComparison.Ordinal);
        Assert.Contains(" superseded key files were deleted. ", done, StringComparison.Ordinal);
    });

    [Fact]
    public Task A_pruning_that_fails_names_the_key_files_that_are_gone_or_may_be() => GrainScheduler.RunAsync(async () =>
    {
        await SupersedeKeyFilesAsync();
        var names = new List<string>();
        var pruner = NewPruner(new WatchedVault(_aged.Vault.Store) { BeforeDelete = FailSecondAsync });

        await Assert.ThrowsAsync<VaultUnavailableException>(() => pruner.RunAsync(isDryRun: false, Stop));

        Assert.StartsWith(KeySheet.Folder, names[1], StringComparison.Ordinal);
        Assert.Equal(
            $"1 superseded key files were already deleted. These files were due for deletion, and may be gone: {names[1]}.",
            PruningText.DescribeInterrupted(pruner.Progress));

        Task FailSecondAsync(string name)
        {
            names.Add(name);
            return names.Count == 2 ? throw new VaultUnavailableException("The sync failed.") : Task.CompletedTask;
        }
    });

    private VaultPruner NewPruner(IPrunableVault vault, PruningLimits? limits = null) =>
        new(vault, _aged.Cluster.Time, TimeSpan.FromDays(366)) { Limits = limits ?? new() };

    private async Task PassYearAsync()
    {
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _aged.PassAsync(days: 1);
    }

    private async Task SupersedeKeyFilesAsync()
    {
        await _aged.LiveAsync();
        for (var month = 0; month < 2; month++)
        {
            _aged.Cluster.Time.Advance(TimeSpan.FromDays(40));
            await _aged.PassAsync(days: 1);
        }
    }

    // One pack a day, with entries of each subscriber, and on the last day with a state. Returns the packs' paths.
    private async Task<HashSet<string>> WriteDaysAsync(int subscribers, int days)
    {
        const int PerDay = 20;
        foreach (var subscriber in _aged.Subscribers.Values)
            await _aged.Cluster.DriveAsync(subscriber.World.ProvisionAsync());
        await _aged.Vault.CreateAsync();
        var (keys, state, paths) = (await _aged.Vault.OpenKeysAsync(), await _aged.Ann.ReadAsync(), new HashSet<string>(StringComparer.Ordinal));
        await keys.SealAsync(_aged.Cluster.Time.GetUtcNow(), Stop);
        var entries = Enumerable.Range(0, subscribers)
            .ToDictionary(index => $"s{index}", index => VaultSample.NewEntries($"s{index}", (days - 1) * PerDay, new string('x', 100)));
        Pack? previous = null;
        for (var day = 0; day < days; day++, _aged.Cluster.Time.Advance(TimeSpan.FromDays(1)))
        {
            var pack = new PackWriter(_aged.Vault.Store, VaultSample.Deployment, previous, keys);
            foreach (var (id, history) in entries)
            {
                if (day < days - 1)
                    pack.Add(new LedgerId(id), PieceKind.Entries, [.. history.Skip(day * PerDay).Take(PerDay)]);
                else
                    pack.Add(new LedgerId(id), history[^1].Chain, history[^1].Time, PackWriter.RecordsOf(state with { Sequence = history.Count }));
            }

            paths.Add((previous = await pack.WriteAsync(_aged.Cluster.Time.GetUtcNow(), Stop)).Name.Path);
        }

        return paths;
    }

    private async Task AssertRestorableAsync()
    {
        var regions = new RestoredRegions(_aged.Vault.Store);
        var restored = await regions.RunAsync();
        Assert.Equal(await _aged.Ann.ReadContentsAsync(), await restored.ReadContentsAsync());
        Assert.Empty(regions.Lacks);
        await restored.AssertWholeAsync();
    }

    /// <summary>Scratch space in memory that records its highest use.</summary>
    private sealed class ScratchMeter : IPrunableVault
    {
        private readonly Dictionary<string, byte[]> _files = new(StringComparer.Ordinal);

        public string Place => "memory";

        public long Peak { get; private set; }

        public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) =>
            Task.FromResult<byte[]?>([.. _files[name].Skip((int)offset).Take(length)]);

        public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
        {
            _files.Add(name, [.. content.SelectMany(part => part.ToArray())]);
            Peak = Math.Max(Peak, _files.Values.Sum(file => (long)file.Length));
            return Task.FromResult(true);
        }

        public Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken) => Task.FromResult(_files.Remove(name));
    }
}
