using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;
using OrleansPim.TestKit;
using OrleansPim.Tests.Replication.Ledger;

namespace OrleansPim.Tests.Replication.Garbage;

/// <summary>Goal: collection and truncation complete beside a writer, and lose none of its changes. Method: a writer commits during their requests.</summary>
public sealed class BusyLedgerTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;
    private static readonly LedgerKeys Keys = new(LedgerWorld.Id);
    private static readonly byte[] Photo = [7, 7, 7];
    private static readonly BlobKey PhotoKey = Keys.Content(BlobHash.Of(Photo));

    private static readonly Func<LedgerBlobs, LedgerHead, LedgerHead, CancellationToken, Task> NoCheck = static (_, _, _, _) => Task.CompletedTask;

    private readonly LedgerWorld _world = new(seed: 45);
    private readonly List<string> _contents = [];
    private readonly List<HistoryMark> _marks = [];

    private int PhotoCopies => _world.Cluster.Stores.Count(store => store.Peek(PhotoKey) is not null);

    [Fact]
    public Task Collection_completes_although_a_writer_adds_segments_indexes_and_snapshots_during_every_listing() => GrainScheduler.RunAsync(async () =>
    {
        await WriteAsync(10);
        await UploadAsync();
        var settings = Hook(store => new HookedRegionStore(store) { AfterList = prefix => IsLast(prefix) ? WriteAsync(120) : Task.CompletedTask });

        var collected = await CollectAsync(settings, TimeSpan.Zero);

        Assert.Equal((0, 0), (PhotoCopies, collected.Waiting));
        Assert.True(_contents.Count > 300);
        Assert.NotNull((await AssertSoundAsync()).Index);
    });

    [Fact]
    public Task Blobs_that_a_writer_added_while_the_history_was_read_are_not_garbage() => GrainScheduler.RunAsync(async () =>
    {
        await WriteAsync(10);

        await _world.DriveAsync(new GarbageCollector<TallyState>(_world.Settings, LedgerWorld.Id).RunAsync(
            async token =>
            {
                var referenced = await FindReferencedAsync(token);
                await WriteAsync(300, length: 5_000);
                return referenced;
            },
            TimeSpan.Zero,
            Stop));

        var head = await AssertSoundAsync();
        Assert.True(head is { Condemnations: > 0, Index: not null, Snapshots.Count: > 0 });
    });

    [Fact]
    public Task A_listing_from_before_another_collectors_condemnation_lifts_nothing() => GrainScheduler.RunAsync(async () =>
    {
        await WriteAsync(1);
        await UploadAsync();
        await CollectAsync(_world.Settings, TimeSpan.FromHours(1));
        _world.DeleteEverywhere(PhotoKey.Value);
        var (listings, late) = (0, new List<Func<Task>>());
        var rival = _world.Settings with
        {
            Regions = HookedRegionStore.Wrap(_world.Cluster.Regions, [.. _world.Cluster.Faults.Select(store => new HookedRegionStore(store, late.Add))]),
        };

        await CollectAsync(Hook(store => new HookedRegionStore(store) { AfterList = RaceAsync }), TimeSpan.FromHours(1));

        Assert.True(late.Count > 3, "The rival sent only its probes.");
        Assert.Contains(PhotoKey, (await AssertSoundAsync()).Condemned);

        async Task RaceAsync(string prefix)
        {
            if (!IsLast(prefix) || ++listings > 1)
                return;
            await UploadAsync();
            await new GarbageCollector<TallyState>(rival, LedgerWorld.Id).RunAsync(FindReferencedAsync, TimeSpan.Zero, Stop);
        }
    });

    [Fact]
    public Task A_collector_that_loses_every_race_says_so_and_blames_no_region() => GrainScheduler.RunAsync(async () =>
    {
        await WriteAsync(1);
        await UploadAsync();
        var overtaking = Task.CompletedTask;
        var settings = HookAll(_ => overtaking.IsCompleted ? overtaking = WriteAsync(1, length: 10) : overtaking, isOnce: false);

        var exception = await Assert.ThrowsAsync<FencedException>(() => CollectAsync(settings, TimeSpan.Zero));

        Assert.EndsWith("were committed first, 12 times in a row. The regions responded; run it again.", exception.Message, StringComparison.Ordinal);
        Assert.Equal(3, PhotoCopies);
    });

    [Theory, InlineData(5), InlineData(150), InlineData(200)]
    public Task Truncation_completes_although_a_writer_commits_while_its_blobs_are_written(int given) => GrainScheduler.RunAsync(async () =>
    {
        await WriteAsync(200);
        var interruptions = 0;
        var settings = HookAll(key => key != Keys.Head.Key && ++interruptions <= 4 ? WriteAsync(80) : Task.CompletedTask);

        Assert.True(await _world.DriveAsync(HistoryThinning.RunAsync<TallyState>(settings, LedgerWorld.Id, _marks[given - 1], [], NoCheck, Stop)));
        await CollectAsync(_world.Settings, TimeSpan.Zero);

        Assert.True(_contents.Count > 300);
        Assert.Equal(given, (await AssertSoundAsync()).Beginning!.Sequence);
    });

    [Fact]
    public Task Truncation_commits_nothing_if_a_collection_deleted_its_snapshot() => GrainScheduler.RunAsync(async () =>
    {
        await WriteAsync(50);
        var settings = HookAll(key => key.Value.StartsWith(LedgerKeys.SegmentPrefix, StringComparison.Ordinal)
            ? new GarbageCollector<TallyState>(_world.Settings, LedgerWorld.Id).RunAsync(FindReferencedAsync, TimeSpan.Zero, Stop)
            : Task.CompletedTask);

        Assert.False(await _world.DriveAsync(HistoryThinning.RunAsync<TallyState>(settings, LedgerWorld.Id, _marks[^1], [], NoCheck, Stop)));

        Assert.Null((await AssertSoundAsync()).Beginning);
    });

    private static bool IsLast(string prefix) => prefix.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal);

    // Hooks the region that is listed last.
    private LedgerSettings Hook(Func<IRegionStore, HookedRegionStore> hook) =>
        _world.Settings with { Regions = HookedRegionStore.Wrap(_world.Cluster.Regions, [null, null, hook(_world.Cluster.Faults[2])]) };

    // Runs the action before a region receives a write: once for each key, or every time.
    private LedgerSettings HookAll(Func<BlobKey, Task> beforeWrite, bool isOnce = true)
    {
        var actions = new Dictionary<BlobKey, Task>();
        var hooks = _world.Cluster.Faults.Select(store => new HookedRegionStore(store)
        {
            BeforeWrite = key => isOnce && actions.TryGetValue(key, out var action) ? action : actions[key] = beforeWrite(key),
        });
        return _world.Settings with { Regions = HookedRegionStore.Wrap(_world.Cluster.Regions, [.. hooks]) };
    }

    private Task UploadAsync() => _world.Settings.NewBlobs(LedgerWorld.Id).Blobs.WriteAsync(PhotoKey, Photo, Stop);

    private async Task WriteAsync(int entries, int length = 900)
    {
        await using var ledger = await _world.CreateAsync();
        for (var count = 0; count < entries; count++)
        {
            _contents.Add($"{_contents.Count}:".PadRight(length, 'x'));
            var entry = await _world.AppendAsync(ledger, _contents[^1]);
            _marks.Add(new HistoryMark(new EntryChain(entry.Sequence, entry.Hash), entry.Time));
        }

        await ledger.FlushAsync(TimeSpan.FromMinutes(1));
    }

    private async Task<CollectedGarbage> CollectAsync(LedgerSettings settings, TimeSpan grace) =>
        (await _world.DriveAsync(new GarbageCollector<TallyState>(settings, LedgerWorld.Id).RunAsync(FindReferencedAsync, grace, Stop)))!;

    private async Task<IReadOnlySet<BlobKey>> FindReferencedAsync(CancellationToken cancellationToken) => (await VerifyAsync(cancellationToken)).Named;

    private async Task<LedgerHead> AssertSoundAsync() => (await VerifyAsync(Stop)).Head;

    private async Task<(IReadOnlySet<BlobKey> Named, LedgerHead Head)> VerifyAsync(CancellationToken cancellationToken)
    {
        var findings = new VerificationFindings();
        var replicas = new ReplicaVerification(_world.Settings, findings);
        var ledger = new LedgerVerification<TallyState>(LedgerWorld.Id, findings, replicas);
        var state = await ledger.RunAsync(cancellationToken);
        Assert.False(replicas.HasLost);
        Assert.Equal(_contents, state!.Contents);
        return (replicas.Named, ledger.Head!);
    }
}
