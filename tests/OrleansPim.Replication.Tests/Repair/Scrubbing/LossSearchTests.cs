using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;
using OrleansPim.TestKit;
using OrleansPim.Tests.Replication.Ledger;

namespace OrleansPim.Tests.Replication.Repair.Scrubbing;

/// <summary>Goal: what is deleted in every region is noticed, and nothing else is called lost. Method: a ledger whose blobs go one by one.</summary>
public sealed class LossSearchTests
{
    private readonly LedgerWorld _world = new(seed: 41);
    private readonly LedgerKeys _keys = new(LedgerWorld.Id);

    [Fact]
    public Task Content_that_every_region_lost_is_found_until_it_is_stored_again() => GrainScheduler.RunAsync(async () =>
    {
        var (search, photo) = (await BeginAsync(), BlobHash.Of("photo"u8));
        var blobs = _world.Settings.NewBlobs(LedgerWorld.Id).Blobs;
        await blobs.WriteAsync(_keys.Content(photo), "photo"u8.ToArray(), CancellationToken.None);
        await using (var ledger = await _world.OpenAsync())
            await _world.AppendAsync(ledger, photo.ToString());

        Assert.True(await search.RunAsync(CancellationToken.None));
        _world.DeleteEverywhere(_keys.Content(photo).Value);
        Assert.False(await search.RunAsync(CancellationToken.None));
        Assert.Equal([_keys.Content(photo)], search.Found[LedgerWorld.Id].Needed);
        await blobs.WriteAsync(_keys.Content(photo), "photo"u8.ToArray(), CancellationToken.None);
        Assert.True(await search.RunAsync(CancellationToken.None));
        Assert.Empty(search.Found);
    });

    [Fact]
    public Task Content_that_was_given_up_is_urgent_again_only_after_a_further_loss() => GrainScheduler.RunAsync(async () =>
    {
        var search = await BeginAsync();
        var context = NewContext();
        var shared = new SharedLossSearch(search, context.Clock, new SharedProgress(_world.Settings.Regions, context, cluster: null), new SupervisorOptions());
        var first = await AddPhotoAsync("first");
        var second = await AddPhotoAsync("second");
        _world.DeleteEverywhere(first.Value);
        Assert.False(await shared.RunAsync(CancellationToken.None));

        shared.GivenUp.Request([LedgerWorld.Id]);
        await shared.GivenUp.AdvanceAsync(CancellationToken.None);
        Assert.Equal(0, search.Incomplete);

        // No check sees the repair before the next loss.
        await AddPhotoAsync("first");
        _world.DeleteEverywhere(second.Value);
        Assert.False(await shared.RunAsync(CancellationToken.None));
    });

    [Fact]
    public Task Request_to_give_up_that_had_to_wait_does_not_cover_a_later_loss() => GrainScheduler.RunAsync(async () =>
    {
        var search = await BeginAsync();
        var context = NewContext();
        var shared = new SharedLossSearch(search, context.Clock, new SharedProgress(_world.Settings.Regions, context, cluster: null), new SupervisorOptions());
        var photo = await AddPhotoAsync("first");
        shared.GivenUp.Request([LedgerWorld.Id]);
        _world.Cluster.Time.Advance(TimeSpan.FromHours(1));
        _world.DeleteEverywhere(photo.Value);

        await shared.GivenUp.AdvanceAsync(CancellationToken.None);

        Assert.False(await shared.RunAsync(CancellationToken.None));
    });

    [Fact]
    public Task History_that_only_the_past_needs_is_told_apart() => GrainScheduler.RunAsync(async () =>
    {
        var search = await BeginAsync();
        LedgerHead head;
        await using (var ledger = await _world.OpenAsync())
        {
            await _world.FillAsync(ledger, 700, length: 300);
            head = ledger.Head;
        }

        Assert.True(await search.RunAsync(CancellationToken.None));
        var (oldest, newest) = (_keys.Segment(BlobHash.Of(head.Segments[0].Sha256)), _keys.Segment(BlobHash.Of(head.Segments[^1].Sha256)));
        _world.DeleteEverywhere(oldest.Value);
        Assert.True(await search.RunAsync(CancellationToken.None));
        Assert.Equal((0, 1), (search.Found[LedgerWorld.Id].Needed.Count, search.Found[LedgerWorld.Id].Past.Count));
        _world.DeleteEverywhere(newest.Value);
        Assert.False(await search.RunAsync(CancellationToken.None));
        Assert.Contains(newest, search.Found[LedgerWorld.Id].Needed);
    });

    [Fact]
    public Task Lost_head_of_a_ledger_that_exists_is_found() => GrainScheduler.RunAsync(async () =>
    {
        var search = await BeginAsync();

        _world.DeleteEverywhere(LedgerWorld.HeadKey);

        Assert.False(await search.RunAsync(CancellationToken.None));
        Assert.Equal(LedgerWorld.HeadKey, Assert.Single(search.Found[LedgerWorld.Id].Needed).Value);
    });

    [Fact]
    public async Task Search_takes_its_time_and_keeps_to_its_range()
    {
        const int Ledgers = 60;
        var looked = new List<LedgerId>();
        for (var number = 0; number < Ledgers; number++)
            await new LedgerExistence(_world.Settings, new LedgerId($"{number}")).ReachAsync(ExistenceStage.Active, CancellationToken.None);
        var search = New((id, _) =>
        {
            looked.Add(id);
            return Task.FromResult(LedgerLoss.None);
        });

        search.Begin(KeyRange.Everything);
        await search.AdvanceAsync(CancellationToken.None);
        var first = looked.Count;
        _world.Cluster.Time.Advance(TimeSpan.FromSeconds(1));
        await search.AdvanceAsync(CancellationToken.None);
        var second = looked.Count;
        _world.Cluster.Time.Advance(TimeSpan.FromSeconds(10));
        await search.AdvanceAsync(CancellationToken.None);
        await search.AdvanceAsync(CancellationToken.None);
        var all = looked.Count;
        search.Begin(new KeyRange(new BlobKey("existence/10"), new BlobKey("existence/13")));
        await search.AdvanceAsync(CancellationToken.None);

        Assert.InRange(first, 1, LossSearch.Lanes);
        Assert.InRange(second, LossSearch.Rate, LossSearch.Rate + (2 * LossSearch.Lanes));
        Assert.Equal(Ledgers, all);
        Assert.Equal(["11", "12", "13"], looked.Skip(Ledgers).Select(id => id.Value));
    }

    [Theory, InlineData("nothing"), InlineData("head"), InlineData("segment"), InlineData("snapshot")]
    public Task Before_its_turn_a_ledger_is_opened_only_if_a_blob_is_missing(string lost) => GrainScheduler.RunAsync(async () =>
    {
        await BeginAsync();
        LedgerHead head;
        await using (var ledger = await _world.OpenAsync())
        {
            await _world.FillAsync(ledger, 700, length: 300);
            head = ledger.Head;
        }

        var requests = 0;
        var regions = _world.Cluster.NewProcess(
            _world.Cluster.Seals, index => new HookedRegionStore(_world.Cluster.Faults[index]) { AfterRead = _ => requests++ });
        var settings = _world.Settings with { Regions = regions };
        var search = new LossSearch(regions, settings.NewContext(), new LedgerSearch<TallyState>(settings).FindAsync, new QuickLossCheck(settings));
        if (lost != "nothing")
            _world.DeleteEverywhere(head.DirectNames().Prepend(_keys.Head.Key).Last(key => key.Value.StartsWith(lost, StringComparison.Ordinal)).Value);

        search.Begin(KeyRange.Everything, hasTurn: static _ => false);
        await search.AdvanceAsync(CancellationToken.None);

        Assert.True(search is { IsOver: true, HasFailures: false });
        Assert.Equal(lost != "nothing", search.Found.ContainsKey(LedgerWorld.Id));
        Assert.True(lost != "nothing" || requests <= 2, $"{requests} reads");
    });

    private async Task<LossSearch> BeginAsync()
    {
        await using var ledger = await _world.CreateAsync();
        await _world.AppendAsync(ledger, "first");
        await new LedgerExistence(_world.Settings, LedgerWorld.Id).ReachAsync(ExistenceStage.Active, CancellationToken.None);
        return New(new LedgerSearch<TallyState>(_world.Settings).FindAsync);
    }

    private LossSearch New(Func<LedgerId, CancellationToken, Task<LedgerLoss>> find) => new(_world.Cluster.Regions, NewContext(), find);

    private RepairContext NewContext()
    {
        var cluster = _world.Cluster;
        return new RepairContext(cluster.Ids, cluster.Time, cluster.Options, new ReplicaClock(cluster.Time, cluster.Options.ReplicaTimeout), NullLogger.Instance);
    }

    private async Task<BlobKey> AddPhotoAsync(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        var hash = BlobHash.Of(bytes);
        await _world.Settings.NewBlobs(LedgerWorld.Id).Blobs.WriteAsync(_keys.Content(hash), bytes, CancellationToken.None);
        await using var ledger = await _world.OpenAsync();
        await _world.AppendAsync(ledger, hash.ToString());
        return _keys.Content(hash);
    }
}
