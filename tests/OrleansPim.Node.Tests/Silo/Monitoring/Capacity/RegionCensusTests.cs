using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Monitoring.Capacity;
using OrleansPim.TestKit.Stores;

namespace OrleansPim.Tests.Silo.Monitoring.Capacity;

/// <summary>Goal: the counts are right, and cost the same a second for any number of subscribers. Method: a store with known blobs.</summary>
public sealed class RegionCensusTests
{
    private readonly SimulatedRegionStore _store = SimulatedRegionStore.CreateEmpty();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Subscribers_bytes_and_quotas_are_counted_over_many_pages_and_a_stray_is_nobody()
    {
        // The contents of one subscriber lie on both sides of a page's end.
        for (var number = 0; number < RegionCensus.PageLength + 200; number++)
        {
            await PutAsync($"existence/s{number}", 1);
            await PutAsync($"content/ann/{number:x64}", 1);
        }

        await PutAsync($"content/ann-b/{1:x64}", 900);
        await PutAsync($"content/bob/{1:x64}", 901);
        await PutAsync("existence/Stray", 7);
        var census = new RegionCensus(quota: 1_000);

        await census.TakeAsync(_store, TimeProvider.System, Stop);

        Assert.Equal((1_200, 2_403, 2_400 + 900 + 901 + 7, 1_200), (census.Subscribers, census.Blobs, census.Bytes, census.LargestBytes));
        Assert.Equal(2, census.NearQuota);
        Assert.Equal(["ann", "bob"], census.Nearest);
    }

    [Fact]
    public async Task Store_that_is_gone_is_not_counted_as_empty()
    {
        _store.Remove();

        await Assert.ThrowsAsync<RegionUnavailableException>(() => new RegionCensus(quota: 1).TakeAsync(_store, TimeProvider.System, Stop));
    }

    [Theory, InlineData(10, false, 5), InlineData(10, true, 300), InlineData(20_000, false, 200), InlineData(2_000_000, true, 20_000), InlineData(500_000_000, true, 86_400)]
    public void The_more_there_is_the_more_rarely_it_is_counted(long blobs, bool arePaidFor, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), CensusTaker.GapAfter(blobs, arePaidFor));

    private async Task PutAsync(string key, int length) => await _store.TryWriteAsync(new BlobKey(key), new byte[length], expected: null, Stop);
}
