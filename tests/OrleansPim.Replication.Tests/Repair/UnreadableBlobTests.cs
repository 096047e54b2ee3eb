using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Replication.Repair.Scrubbing;

namespace OrleansPim.Tests.Replication.Repair;

/// <summary>Goal: one unreadable blob stops nothing, and neither an outage nor an absence is taken for one. Method: stores that respond with 500.</summary>
public sealed class UnreadableBlobTests : ILogger
{
    private static readonly BlobKey Head = new("heads/s0");
    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 9, isFormed: false);
    private readonly ConcurrentQueue<(int Id, string Text)> _log = [];
    private readonly HookedRegionStore _last;
    private readonly RegionSet _regions;
    private readonly RegionSupervisor _supervisor;

    public UnreadableBlobTests()
    {
        // Short pauses between retries, because the driver needs real time for each step of the clock.
        _cluster.Options.LaneDelay = TimeSpan.FromMilliseconds(1);
        _last = new HookedRegionStore(_cluster.Faults[2]);
        _regions = _cluster.NewProcess(_cluster.Seals, index => index == 2 ? _last : _cluster.Faults[index]);
        _supervisor = new(_regions, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), NullLogger.Instance);
    }

    private LedgerSettings Settings => new(_regions, _cluster.Ids, _cluster.Time, _cluster.Options, new LedgerOptions(), "test", this);

    [Fact]
    public async Task A_scrub_names_and_overwrites_an_unreadable_blob_and_register_and_repairs_what_follows_them()
    {
        var keys = await StoreAsync(4);
        var before = _cluster.RecordAt(2, Head.Value)!;
        _cluster.Stores[2].MakeUnreadable(keys[0]);
        _cluster.Stores[2].MakeUnreadable(Head);
        _cluster.Stores[2].Damage(keys[^1], bytes => bytes[1..]);
        _cluster.Delete(2, "heads/s1");

        var progress = await ScrubAsync();

        Assert.Equal((ScrubStage.Done, 2, 0), (progress.Stage, progress.Damaged, progress.Failed));
        Assert.All(keys, key => Assert.Equal(Content(0, key), Content(2, key)));
        Assert.All([keys[0], Head], key => Assert.False(_cluster.Stores[2].IsUnreadable(key)));
        Assert.All([keys[0], Head], key => Assert.Contains(_log, line => line.Id == 1160 && line.Text.Contains($"{key} ", StringComparison.Ordinal)));
        Assert.NotNull(_cluster.RecordAt(2, "heads/s1"));

        // Rule B4: the record was not copied, but accepted again at a fresh ballot.
        Assert.True(_cluster.RecordAt(2, Head.Value)!.Accepted.Ballot > before.Accepted.Ballot);
        Assert.Equal(Head.Value, Encoding.UTF8.GetString(_cluster.RecordAt(2, Head.Value)!.Payload.Span));
    }

    [Fact]
    public async Task The_only_copy_is_kept_if_it_is_unreadable_and_the_scrub_continues_without_reporting_success()
    {
        var keys = await StoreAsync(2);
        foreach (var store in _cluster.Stores.Take(2))
        {
            store.Damage(keys[0], bytes => bytes[1..]);
            store.Lose(Head);
        }

        _cluster.Stores[2].MakeUnreadable(keys[0]);
        _cluster.Stores[2].MakeUnreadable(Head);
        _cluster.Stores[2].Damage(keys[1], bytes => bytes[1..]);

        Assert.Equal(ScrubStage.Incomplete, (await ScrubAsync()).Stage);
        Assert.All([keys[0], Head], key => Assert.True(_cluster.Stores[2].IsUnreadable(key)));
        Assert.Equal(Content(0, keys[1]), Content(2, keys[1]));
        Assert.Equal(0, _regions.Regions[2].Figures.Strays.Count);
    }

    /// <summary>A replacement begins only after a complete comparison, and its old store is deleted afterwards.</summary>
    [Fact]
    public async Task A_comparison_is_incomplete_while_the_only_copy_of_a_blob_is_unreadable()
    {
        var key = (await StoreAsync(1))[0];
        _cluster.Stores[0].Damage(key, bytes => bytes[1..]);
        _cluster.Delete(1, key.Value);
        _cluster.Stores[2].MakeUnreadable(key);
        var comparison = new Scrub(_regions, _regions.Regions, Settings.NewContext());

        await _cluster.DriveAsync(comparison.RunAsync(Stop));

        Assert.Equal([true, false, true], _regions.Regions.Select(comparison.HasCompleted));
    }

    [Fact]
    public async Task An_unreadable_record_beside_a_hole_is_unavailable_and_the_older_third_record_never_wins()
    {
        await StoreAsync(0);
        var old = _cluster.Stores[0].TakeSnapshot();
        await using (var writer = _cluster.NewRegister(Head.Value, _regions))
        {
            await writer.AcquireAsync(Stop);
            await writer.WriteAsync("new"u8.ToArray(), _cluster.Ids.NextId(), Stop);
        }

        _cluster.Stores[0].Restore(old);
        _cluster.Stores[1].Lose(Head);
        _last.BeforeRead = key => key == Head ? throw InternalError() : Task.CompletedTask;
        await using var reader = _cluster.NewRegister(Head.Value, _regions);

        await Assert.ThrowsAsync<QuorumUnavailableException>(() => _cluster.DriveAsync(reader.ReadAsync(Stop).AsTask()));

        _last.BeforeRead = _ => Task.CompletedTask;
        Assert.Equal("new"u8.ToArray(), (await _cluster.DriveAsync(reader.ReadAsync(Stop).AsTask()))!.Payload.ToArray());
    }

    [Theory, InlineData("every read"), InlineData("listing"), InlineData("throttled"), InlineData("absent")]
    public async Task An_outage_is_not_damage_and_a_failed_read_is_not_an_absence(string fault)
    {
        await StoreAsync(0);
        var failure = fault == "throttled" ? new RegionUnavailableException(RegionFailure.Busy, "503") { IsResponse = true } : InternalError();
        _last.BeforeRead = key => key == Head || fault == "every read" ? throw failure : Task.CompletedTask;
        _last.BeforeList = _ => fault == "listing" ? throw failure : Task.CompletedTask;
        if (fault == "absent")
            _cluster.Stores[2].Lose(Head);

        var thrown = await Assert.ThrowsAsync<RegionUnavailableException>(
            () => _cluster.DriveAsync(Settings.NewStore(_regions.Regions[2]).ReadAsync(Head, Stop).AsTask()));
        var answer = await ReplicaReader.ReadAsync(_regions.Regions[2], new RegisterName(Head), _regions.ConfigurationId, Settings.NewContext().Clock, Stop);

        Assert.Equal(failure.Reason, thrown.Reason);
        Assert.Equal((AnswerKind.Unavailable, false), (answer.Kind, answer.IsUnreadable));
    }

    [Fact]
    public async Task A_store_that_returns_only_its_marker_is_not_uploaded_again()
    {
        var keys = await StoreAsync(40);
        var before = _cluster.Stores[2].TakeSnapshot()!;
        _cluster.Options.LaneDelay = TimeSpan.Zero;
        _last.BeforeRead = key => keys.Contains(key) ? throw InternalError() : Task.CompletedTask;
        var scrub = new DeepScrub(_regions.Regions[2], _regions, Settings.NewContext());

        await Assert.ThrowsAsync<RegionUnavailableException>(() => _cluster.DriveAsync(scrub.AdvanceAsync(100, Stop)));
        await Assert.ThrowsAsync<RegionUnavailableException>(() => _cluster.DriveAsync(scrub.ProbeAsync(Stop)));

        Assert.Equal(16, keys.Count(key => _cluster.Stores[2].Peek(key)!.Value.Version != before[key].Version));
    }

    [Fact]
    public async Task A_blob_whose_reads_time_out_is_named_and_skipped_but_not_overwritten()
    {
        var keys = await StoreAsync(2);
        var before = _cluster.Stores[2].TakeSnapshot()!;
        _cluster.Faults[2].FailsRead = key => key == keys[0] || key == Head;
        _cluster.Stores[2].Damage(keys[1], bytes => bytes[1..]);
        _cluster.Delete(2, "heads/s1");

        Assert.Equal(ScrubStage.Incomplete, (await ScrubAsync()).Stage);

        Assert.All([keys[0], Head], key => Assert.Contains(_log, line => line.Id == 1161 && line.Text.Contains($"{key} ", StringComparison.Ordinal)));
        Assert.Equal(before[keys[0]].Version, _cluster.Stores[2].Peek(keys[0])!.Value.Version);
        Assert.Equal(Content(0, keys[1]), Content(2, keys[1]));
        Assert.NotNull(_cluster.RecordAt(2, "heads/s1"));
    }

    [Fact]
    public async Task A_verification_reports_each_unreadable_copy_as_damaged_and_the_quick_check_selects_its_ledger()
    {
        var keys = await StoreAsync(4);
        foreach (var key in keys.Append(Head))
            _cluster.Stores[2].MakeUnreadable(key);
        var findings = new VerificationFindings();
        var replicas = new ReplicaVerification(Settings, findings);

        foreach (var key in keys)
            Assert.NotNull(await _cluster.DriveAsync(replicas.ReadAsync("blob", key, BlobHash.In(key), Stop)));
        Assert.NotNull(await _cluster.DriveAsync(replicas.ReadAsync("blob", new RegisterName(Head), Stop)));
        var suspects = await _cluster.DriveAsync(new QuickLossCheck(Settings).FindSuspectsAsync(_regions.Regions[2], [new LedgerId("s0")], Stop));

        Assert.Equal(5, findings.Replicas[("blob", "r2", ReplicaFinding.Damaged)]);
        Assert.Equal(5, findings.ProblemCount);
        Assert.Single(suspects);
    }

    [Fact]
    public async Task A_rebuild_finishes_despite_unreadable_sources_and_marks_the_register_that_it_cannot_decide()
    {
        var keys = await StoreAsync(2);
        foreach (var key in keys.Append(Head))
            _cluster.Stores[1].MakeUnreadable(key);
        _cluster.Stores[2].MakeUnreadable(keys[1]);

        _cluster.Wipe(0);
        await _cluster.DriveAsync(_supervisor.InspectAsync(Stop));
        await _cluster.DriveAsync(_supervisor.WaitForRebuildAsync());
        await _cluster.DriveAsync(_supervisor.InspectAsync(Stop));

        Assert.True(_regions.Regions[0].Standing.HasVote, _supervisor.Statuses[0].Reason);
        Assert.True(_cluster.RecordAt(0, Head.Value)!.IsUndecided);
        Assert.False(_cluster.RecordAt(0, "heads/s1")!.IsBlank);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _log.Enqueue((eventId.Id, formatter(state, exception)));

    private static RegionUnavailableException InternalError() => new(RegionFailure.Unreachable, "500") { IsResponse = true };

    private byte[] Content(int region, BlobKey key) => _cluster.Stores[region].Peek(key)!.Value.Content.ToArray();

    // Stores two heads, and returns the keys of the immutable blobs in order.
    private async Task<List<BlobKey>> StoreAsync(int count)
    {
        var founder = new RegionSupervisor(_cluster.Regions, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), NullLogger.Instance);
        await _cluster.DriveAsync(founder.FormAsync(Stop));
        var keys = await StoredSegments.PutAsync(_cluster, count, heads: 2);
        await _cluster.DriveAsync(_supervisor.InspectAsync(Stop));
        return [.. keys.Take(count).Order()];
    }

    private async Task<ScrubProgress> ScrubAsync()
    {
        var scrubber = new RegionScrubber(_regions, _supervisor, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), this);
        await _cluster.DriveAsync(scrubber.ScrubNowAsync(Stop));
        return scrubber.Progress;
    }
}
