using Google.Protobuf;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Tests.Silo.Diagnoses;
using OrleansPim.Tests.Vault;
using OrleansPim.Tests.Vault.Restoring;

namespace OrleansPim.Tests.Grains.Verification;

/// <summary>Goal: a wrong collector removes nothing that is needed (rule G5). Method: give the real collector wrong decisions.</summary>
public sealed class GarbageCheckTests : IDisposable
{
    private static readonly SubscriberId Ann = SubscriberId.Parse("ann");
    private static readonly LedgerId Id = new("ann");
    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 53);
    private readonly VaultSample _vault = new();
    private readonly RecordedLog _log = new();
    private readonly VaultedSubscriber _ann;

    public GarbageCheckTests() => _ann = new VaultedSubscriber(_cluster, _vault.Store);

    private LedgerSettings Settings => _ann.World.Ledger.Settings with { Logger = _log };

    public void Dispose()
    {
        _vault.Dispose();
        _log.Dispose();
    }

    /// <summary>The content is that of the inbox, of the outbox, and of a photo that only the state at the start of the window has.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public Task Each_live_blob_that_the_collector_overlooks_stays(bool isCondemnedAlready) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.PutPhotoAsync();
        await _ann.ChangeManyTimesAsync(150);
        _cluster.Time.Advance(SubscriberGarbage.DefaultRetention + TimeSpan.FromDays(1));
        await _ann.World.ChangeAsync(new DeleteItem { Collection = CollectionId.Photos, Name = new ItemName("a.jpg") });
        await _ann.ScheduleAsync();
        await _cluster.DriveAsync(new SubscriberGarbage(Settings).CollectAsync(Ann, TimeSpan.Zero, Stop));
        var live = await new SubscriberGarbage(Settings).FindLiveAsync(Ann, seen: 0, Stop);
        Assert.Equal(["content", "indexes", "segments", "snapshots"], live.Select(key => key.Value.Split('/')[0]).Distinct().Order());
        var direct = (await Settings.ReadHeadAsync(Id, Stop))!.DirectNames().ToList();

        foreach (var overlooked in live.Where(key => !isCondemnedAlready || !direct.Contains(key)))
        {
            if (isCondemnedAlready)
                await CondemnAsync(overlooked);
            var collector = new GarbageCollector<SubscriberState>(Settings, Id) { NewContentSearch = new GarbageCheck(Settings).NewContentSearch };
            var wrong = Task.FromResult<IReadOnlySet<BlobKey>>(live.Where(key => key != overlooked).ToHashSet());

            await Assert.ThrowsAsync<WrongDeletionException>(() => _cluster.DriveAsync(collector.RunAsync(_ => wrong, TimeSpan.Zero, Stop)));

            Assert.All(_cluster.Stores, store => Assert.Contains(overlooked, store.TakeSnapshot()!.Keys));
            Assert.Equal(isCondemnedAlready, (await Settings.ReadHeadAsync(Id, Stop))!.Condemned.Contains(overlooked));
        }

        Assert.Contains(_log.Lines, line => line.Contains("failed a check", StringComparison.Ordinal));
    });

    /// <summary>Seed 412318650. In each run, another one of the clock's readings is ahead, by enough to move the deleted photo out of the window.</summary>
    [Fact]
    public Task A_clock_that_is_briefly_ahead_neither_fails_the_check_nor_costs_content() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.PutPhotoAsync();
        var photo = new LedgerKeys(Id).Content((await _ann.ReadAsync()).Chunks().Single());
        await _ann.World.ChangeAsync(new DeleteItem { Collection = CollectionId.Photos, Name = new ItemName("a.jpg") });
        _cluster.Time.Advance(SubscriberGarbage.DefaultRetention - TimeSpan.FromDays(1));

        for (var (wrong, readings) = (1, 1); wrong <= readings; wrong++)
        {
            await new ContentChunks(_ann.World.Ledger.Blobs).WriteAsync(BitConverter.GetBytes(wrong), condemnationsSeen: 0, Stop);
            var clock = new BrieflyAheadClock(_cluster.Time, wrong);
            var garbage = new SubscriberGarbage(Settings with { Time = clock }) { HistoryLimit = 400_000 };

            await _cluster.DriveAsync(garbage.CollectAsync(Ann, TimeSpan.Zero, Stop));

            Assert.All(_cluster.Stores, store => Assert.Contains(photo, store.TakeSnapshot()!.Keys));
            readings = clock.Readings;
        }
    });

    [Theory]
    [InlineData("within the limit", false), InlineData("beyond the limit", true), InlineData("older than the window", true)]
    [InlineData("deleted lately", false), InlineData("deleted long ago", true)]
    public Task History_is_truncated_only_for_a_reason(string history, bool isTruncated) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.ChangeManyTimesAsync(20);
        if (history.StartsWith("deleted", StringComparison.Ordinal))
            await new AccountRemoval(_ann.World.Ledger, _ann.World.Changes, _ann.World.HistoryRestore).DeleteAsync(Caller.Service, Stop);
        var mark = new HistoryMark((await Settings.ReadHeadAsync(Id, Stop))!.Chain, _cluster.Time.GetUtcNow());
        if (history.EndsWith("limit", StringComparison.Ordinal))
            await _ann.ChangeManyTimesAsync(20);
        _cluster.Time.Advance(TimeSpan.FromDays(history is "older than the window" or "deleted long ago" ? 31 : 29));
        var check = new GarbageCheck(Settings, historyLimit: history == "beyond the limit" ? 40_000 : 400_000);

        var failure = await Record.ExceptionAsync(
            () => _cluster.DriveAsync(HistoryThinning.RunAsync<SubscriberState>(Settings, Id, mark, [], check.RequireDueAsync, Stop)));

        Assert.Equal(isTruncated ? null : typeof(WrongDeletionException), failure?.GetType());
        Assert.Equal(isTruncated, (await Settings.ReadHeadAsync(Id, Stop))!.Beginning is not null);
    });

    [Fact]
    public Task Deletion_with_a_wrong_date_is_not_committed() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.ChangeAsync("bob");

        var failure = await Assert.ThrowsAsync<UnavailableException>(() => _ann.World.Changes.RunAsync(
            Caller.Service, new RequestId(_cluster.Ids.NextId()), DeviceId.Administration,
            (state, time) => AccountDecider.DecideDeletion(state, time - TimeSpan.FromDays(40)), Stop));

        Assert.True(failure.IsFailedCheck, failure.Message);
        Assert.False((await new VaultedSubscriber(_cluster, _vault.Store).ReadAsync()).IsDeleted);
    });

    [Fact]
    public Task Only_a_deleted_account_has_its_deletion_completed() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.ChangeAsync("bob");
        var (garbage, seen) = (new SubscriberGarbage(Settings), (await _ann.ReadAsync()).Sequence);

        Assert.True((await Assert.ThrowsAsync<UnavailableException>(() => garbage.ConfirmDeletionAsync(Ann, seen, Stop))).IsFailedCheck);
        Assert.False(await garbage.ConfirmDeletionAsync(Ann, seen - 1, Stop));
        await new AccountRemoval(_ann.World.Ledger, _ann.World.Changes, _ann.World.HistoryRestore).DeleteAsync(Caller.Service, Stop);
        Assert.True(await garbage.ConfirmDeletionAsync(Ann, seen, Stop));
    });

    /// <summary>The snapshot has an item and a chunk that no entry names, and a later change records the digest of that state.</summary>
    [Fact]
    public Task A_history_that_contradicts_its_digest_stops_only_its_own_collection() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.ChangeAsync("bob");
        await new ContentChunks(_ann.World.Ledger.Blobs).WriteAsync([1, 2, 3], condemnationsSeen: 0, Stop);
        var hash = BlobHash.Of([1, 2, 3]).ToByteString();
        await _cluster.DriveAsync(WrongSnapshot.WriteAsync(Settings, "ann", item => new StoredItem(item)
        {
            Name = "other",
            Body = ByteString.Empty,
            Length = 3,
            Content = new() { Sha256 = hash, Chunks = { hash } },
        }));
        await new VaultedSubscriber(_cluster, _vault.Store).ChangeAsync("eve");

        var failure = await Assert.ThrowsAsync<UnavailableException>(
            () => _cluster.DriveAsync(new SubscriberGarbage(Settings).CollectAsync(Ann, TimeSpan.Zero, Stop)));

        Assert.False(failure.IsFailedCheck, failure.Message);
        Assert.Contains("digest", failure.Message, StringComparison.Ordinal);
    });

    /// <summary>An older version, which records no digest, has lost the photo in a snapshot. Only the entries still have it.</summary>
    [Fact]
    public Task A_truncation_does_not_replace_entries_by_a_snapshot_that_contradicts_them() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.PutPhotoAsync();
        var photo = new LedgerKeys(Id).Content((await _ann.ReadAsync()).Chunks().Single());
        await _cluster.DriveAsync(WrongSnapshot.WriteAsync(Settings, "ann", _ => null));
        await new VaultedSubscriber(_cluster, _vault.Store).ChangeManyTimesAsync(60);
        await _cluster.DriveAsync(WrongSnapshot.WriteAsync(Settings, "ann", item => item));

        var failure = await Record.ExceptionAsync(
            () => _cluster.DriveAsync(new SubscriberGarbage(Settings) { HistoryLimit = 60_000 }.CollectAsync(Ann, TimeSpan.Zero, Stop)));

        Assert.All(_cluster.Stores, store => Assert.Contains(photo, store.TakeSnapshot()!.Keys));
        Assert.Null((await Settings.ReadHeadAsync(Id, Stop))!.Beginning);
        Assert.IsType<CorruptException>(failure);
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Only_another_activation_makes_a_fenced_writer_warn(bool hasRival) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        var opening = new LedgerOpening<SubscriberState> { Leads = true };
        await using var fenced = (await Ledger<SubscriberState>.OpenAsync(Settings, Id, opening, Stop))!;
        await new ContentChunks(fenced.Blobs).WriteAsync([1, 2, 3], condemnationsSeen: 0, Stop);
        Assert.Equal(3, (await _cluster.DriveAsync(new SubscriberGarbage(Settings).CollectAsync(Ann, TimeSpan.Zero, Stop))).Deleted.Copies);
        if (hasRival)
            await new SubscriberWorld(_cluster, _cluster.NewProcess()).ChangeAsync(StateWorld.NewContact("bob"));
        await Assert.ThrowsAsync<FencedException>(() => fenced.ConfirmAsync(Stop));

        await using var reopened = await Ledger<SubscriberState>.OpenAsync(Settings, Id, new() { Known = fenced.Superseded }, Stop);

        Assert.Equal(hasRival ? 1 : 0, _log.Lines.Count(line => line.Contains("another activation", StringComparison.Ordinal)));
    });

    // As a collector without the check would.
    private async Task CondemnAsync(BlobKey key)
    {
        var blobs = Settings.NewBlobs(Id);
        await using var register = Settings.NewRegister(blobs.Keys.Head);
        var heads = new HeadRegister(register, blobs, Settings);
        await heads.WriteAsync((await heads.OpenAsync(forWriting: true, Stop))!.Condemning([key], _cluster.Time.GetUtcNow()));
    }

    private sealed class BrieflyAheadClock(TimeProvider time, int wrongReading) : TimeProvider
    {
        private int _readings;

        public int Readings => _readings;

        public override long TimestampFrequency => time.TimestampFrequency;

        public override DateTimeOffset GetUtcNow() => time.GetUtcNow().AddDays(Interlocked.Increment(ref _readings) == wrongReading ? 2 : 0);

        public override long GetTimestamp() => time.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            time.CreateTimer(callback, state, dueTime, period);
    }
}
