using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Stores.Metering;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Silo.Diagnoses;

/// <summary>Goal: a region is judged as it is now. Method: a store's standing, what the last inspection found, and the signs read from both.</summary>
public sealed class RegionRecordTests
{
    private readonly SimulatedCluster _cluster = new(3, seed: 17);
    private readonly Region _region;
    private readonly StoreHealth _health;
    private readonly RegionRecord _record;

    public RegionRecordTests()
    {
        _region = _cluster.Regions.Regions[1];
        _health = new StoreHealth(_cluster.Time);
        _record = new RegionRecord(_region, _health, new RegionPlace("https://one.example/pim", IsFolder: false), _cluster.Time);
    }

    [Fact]
    public void Region_that_was_made_anew_is_not_missing_any_more()
    {
        _health.Fail(new RegionUnavailableException(RegionFailure.Missing, "The file of the region store is missing."));
        var gone = _record.Read(new RegionStatus(_region, false, "The file of the region store is missing.", null));
        _region.Judge(RegionStanding.Voting(new StoreIncarnation(_cluster.Ids.NextId())));

        var back = _record.Read(new RegionStatus(_region, true, string.Empty, null));

        Assert.Equal((false, RegionFailure.Missing), (gone.Answers, gone.Trouble?.Failure));
        Assert.Equal((true, null), (back.Answers, back.Trouble));
    }

    [Fact]
    public void Deleted_container_stays_missing_while_a_rebuild_waits_for_it()
    {
        _health.Fail(new RegionUnavailableException(RegionFailure.Missing, "The container does not exist."));

        var signs = _record.Read(new RegionStatus(_region, false, "The container does not exist.", new RebuildProgress(0, 0, _cluster.Time.GetUtcNow())));

        Assert.Equal(RegionFailure.Missing, signs.Trouble?.Failure);
    }

    [Fact]
    public void Archived_blob_is_reported_by_name_for_an_hour_and_is_no_outage()
    {
        var status = new RegionStatus(_region, true, string.Empty, null);
        _health.Fail(new RegionUnavailableException(RegionFailure.Archived, "Blob content/a/b is in the archive tier."));

        _cluster.Time.Advance(TimeSpan.FromMinutes(59));
        var signs = _record.Read(status);
        _cluster.Time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(("Blob content/a/b is in the archive tier.", true, null), (signs.Archived, signs.Answers, signs.Trouble));
        Assert.Empty(_record.Read(status).Archived);
    }

    /// <summary>An order takes the vote away between two inspections.</summary>
    [Fact]
    public void Region_without_a_vote_has_a_reason_from_the_first_moment()
    {
        _region.Judge(RegionStanding.Withheld(_region.Standing.Incarnation));

        var signs = _record.Read(new RegionStatus(_region, true, string.Empty, null));

        Assert.Equal((true, "An operator suspended its vote."), (signs.IsQuarantined, signs.Reason));
    }
}
