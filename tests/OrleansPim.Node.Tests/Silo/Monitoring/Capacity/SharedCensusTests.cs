using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Monitoring.Capacity;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Silo.Monitoring.Capacity;

/// <summary>Goal: a large deployment is counted once, whatever the number of silos. Method: silos on the same simulated regions.</summary>
public sealed class SharedCensusTests
{
    private const long Large = 1_000_000;
    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 52);
    private int _counts;

    [Theory, InlineData(Large, 1), InlineData(SharedCensus.MinimumBlobs - 1, 3)]
    public async Task Three_silos_count_a_large_deployment_once(long blobs, int counts)
    {
        for (var silo = 0; silo < 3; silo++)
            Assert.Equal(7, (await GetAsync(blobs))!.Bytes["r0"]);

        Assert.Equal((counts, blobs == Large), (_counts, _cluster.Stores[0].Peek(BlobCatalog.Census) is not null));
    }

    [Theory, InlineData(0, 10_000), InlineData(-5, 10_000), InlineData(1, 10_000), InlineData(1_000, 150), InlineData(1e9, 5)]
    public void A_quickly_growing_deployment_is_counted_sooner(double newPerSecond, int seconds)
    {
        var report = new CensusReport(default, Seconds: 1, Subscribers: 300_000, Quota: 100, NearQuota: 0, LargestBytes: 1);
        var result = new CensusResult(report, Large, new Dictionary<string, long>()) { NewSubscribersPerSecond = newPerSecond };

        Assert.Equal(TimeSpan.FromSeconds(seconds), CensusTaker.GapAfter(result, arePaidFor: false));
    }

    [Fact]
    public async Task The_claim_of_a_silo_that_never_finishes_is_taken_over()
    {
        await GetAsync(Large);
        _cluster.Time.Advance(CensusTaker.GapAfter(Large, arePaidFor: true));
        await _cluster.DriveAsync(new SharedCensus(NewDocuments(), _cluster.Ids, _cluster.Time, NullLogger<SharedCensus>.Instance)
            .GetAsync(static _ => Task.FromResult<CensusResult?>(null), Stop));

        await GetAsync(Large);
        Assert.Equal(1, _counts);
        _cluster.Time.Advance(2 * SharedCensus.Lease);
        await GetAsync(Large);

        Assert.Equal(2, _counts);
    }

    [Theory]
    [InlineData("no JSON")]
    [InlineData("""{"format":1,"value":{"result":{"blobs":1000000}}}""")]
    [InlineData("""{"format":1,"value":{"result":{"blobs":1000000,"bytes":{"r0":1},"report":{"at":"2999-01-01T00:00:00Z","quota":1}}}}""")]
    public async Task A_damaged_or_future_result_is_counted_again(string stored)
    {
        await _cluster.DriveAsync(NewDocuments().TryWriteAsync(new RegisterName(BlobCatalog.Census), 0, System.Text.Encoding.UTF8.GetBytes(stored), Stop));

        Assert.Equal(7, (await GetAsync(Large))!.Bytes["r0"]);
    }

    private Task<CensusResult?> GetAsync(long blobs) => _cluster.DriveAsync(
        new SharedCensus(NewDocuments(), _cluster.Ids, _cluster.Time, NullLogger<SharedCensus>.Instance).GetAsync(_ => CountAsync(blobs), Stop));

    private Task<CensusResult?> CountAsync(long blobs)
    {
        _counts++;
        var report = new CensusReport(_cluster.Time.GetUtcNow(), Seconds: 1, Subscribers: 5, Quota: 100, NearQuota: 0, LargestBytes: 1);
        return Task.FromResult<CensusResult?>(new CensusResult(report, blobs, new Dictionary<string, long> { ["r0"] = 7 }));
    }

    private DocumentPool NewDocuments() => new(_cluster.NewProcess(), _cluster.Ids, _cluster.Time, _cluster.Options, NullLogger<DocumentPool>.Instance);
}
