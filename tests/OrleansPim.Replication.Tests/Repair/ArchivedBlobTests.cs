using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Replication.Repair.Scrubbing;

namespace OrleansPim.Tests.Replication.Repair;

/// <summary>Goal: an archived blob blocks no other blob, and never counts as lost or as copied. Method: stores that list it but refuse to read it.</summary>
public sealed class ArchivedBlobTests
{
    private const string Head = "heads/s0";
    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 9, isFormed: false);
    private readonly RegionSet _regions;
    private readonly RegionSupervisor _supervisor;
    private volatile BlobKey[] _archived = [];

    public ArchivedBlobTests()
    {
        _regions = _cluster.NewProcess(_cluster.Seals, index => new HookedRegionStore(_cluster.Faults[index]) { AfterRead = key => Refuse(index, key) });
        _supervisor = NewSupervisor(_regions);
    }

    [Fact]
    public async Task A_rebuild_finishes_without_an_archived_blob_and_the_region_is_incomplete_until_it_is_rehydrated()
    {
        var keys = await StoreAsync();
        _archived = [keys[0]];

        await WipeAndRebuildAsync();

        Assert.Equal(keys[0], Assert.Single(keys, key => !Holds(0, key)));
        Assert.Equal(1, _regions.Regions[0].Figures.Missed.Count);
        Assert.False((await ScrubAsync()).IsComplete(_regions.Regions[0]));
        var blobs = new ImmutableBlobs(_regions, new LedgerOptions(), _cluster.Time, NullLogger.Instance);
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => _cluster.DriveAsync(blobs.TryReadAsync(keys[0], BlobHash.In(keys[0]), Stop)));

        _archived = [];
        Assert.True((await ScrubAsync()).IsComplete(_regions.Regions[0]));
        Assert.True(Holds(0, keys[0]));
    }

    [Fact]
    public async Task An_archived_register_is_unavailable_after_a_rebuild_and_has_its_value_once_it_is_rehydrated()
    {
        await StoreAsync();
        _archived = [new BlobKey(Head)];

        await WipeAndRebuildAsync();

        await using var register = _cluster.NewRegister(Head, _regions);
        Assert.True(_cluster.RecordAt(0, Head)!.IsUndecided);
        Assert.False((await ScrubAsync()).IsComplete(_regions.Regions[0]));
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => _cluster.DriveAsync(Task.Run(async () => await register.ReadAsync(Stop))));
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => _cluster.DriveAsync(Task.Run(async () => await register.AcquireAfterLossAsync(Stop))));

        _archived = [];
        await ScrubAsync();
        Assert.Equal(Head, Encoding.UTF8.GetString(_cluster.RecordAt(0, Head)!.Payload.Span));
    }

    [Fact]
    public async Task A_scrub_repairs_all_other_blobs_and_does_not_report_success()
    {
        var keys = await StoreAsync();
        _archived = [keys[0], new BlobKey(Head)];
        _cluster.Delete(1, "heads/s1");
        foreach (var key in keys.Skip(1).Take(19))
            await _cluster.Stores[2].TryWriteAsync(key, "rot"u8.ToArray(), _cluster.Stores[2].TakeSnapshot()![key].Version, Stop);
        await _cluster.DriveAsync(_supervisor.InspectAsync(Stop));

        var scrubber = await ScrubAsync();

        Assert.NotNull(_cluster.RecordAt(1, "heads/s1"));
        Assert.All(Enumerable.Range(1, 19), number =>
            Assert.Equal(StoredSegments.ContentOf(number), _cluster.Stores[2].TakeSnapshot()![keys[number]].Content.ToArray()));
        Assert.Equal(ScrubStage.Incomplete, scrubber.Progress.Stage);
    }

    private void Refuse(int region, BlobKey key)
    {
        // Region 0 is the one that is rebuilt; its new blobs are not archived.
        if (region > 0 && _archived.Contains(key) && Holds(region, key))
            throw new RegionUnavailableException(RegionFailure.Archived, $"Blob {key} is archived.");
    }

    private bool Holds(int region, BlobKey key) => _cluster.Stores[region].TakeSnapshot()!.ContainsKey(key);

    private async Task<IReadOnlyList<BlobKey>> StoreAsync()
    {
        await _cluster.DriveAsync(NewSupervisor(_cluster.Regions).FormAsync(Stop));
        return await StoredSegments.PutAsync(_cluster, count: 20, heads: 2);
    }

    private async Task WipeAndRebuildAsync()
    {
        _cluster.Wipe(0);
        await _cluster.DriveAsync(_supervisor.InspectAsync(Stop));
        await _cluster.DriveAsync(_supervisor.WaitForRebuildAsync());
        await _cluster.DriveAsync(_supervisor.InspectAsync(Stop));
        Assert.True(_regions.Regions[0].Standing.HasVote, _supervisor.Statuses[0].Reason);
    }

    private async Task<RegionScrubber> ScrubAsync()
    {
        var scrubber = new RegionScrubber(_regions, _supervisor, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), NullLogger.Instance);
        await _cluster.DriveAsync(scrubber.ScrubNowAsync(Stop));
        return scrubber;
    }

    private RegionSupervisor NewSupervisor(RegionSet regions) =>
        new(regions, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), NullLogger.Instance);
}
