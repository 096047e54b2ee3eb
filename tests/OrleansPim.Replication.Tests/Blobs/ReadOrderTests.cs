using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.Tests.Replication.Ledger;

namespace OrleansPim.Tests.Replication.Blobs;

public sealed class ReadOrderTests
{
    private readonly LedgerWorld _world = new(seed: 1);

    [Fact]
    public Task Blobs_of_every_ledger_come_from_the_nearest_region_after_reads_of_any_register() => GrainScheduler.RunAsync(async () =>
    {
        var blobs = _world.Settings.NewBlobs(new LedgerId("bob"));
        var (content, hash) = (new byte[] { 1 }, BlobHash.Of([1]));
        await blobs.Blobs.WriteAsync(blobs.Keys.Content(hash), content, CancellationToken.None);
        await _world.AppendAsync(await _world.CreateAsync(), "first");
        _world.Cluster.Faults[0].Latency = _world.Cluster.Faults[1].Latency = TimeSpan.FromMilliseconds(200);
        for (var read = 0; read < 4; read++)
            await _world.DriveAsync(_world.OpenAsync());

        // The clock stands still, so only the region without latency can answer.
        var blob = blobs.Blobs.ReadAsync(blobs.Keys.Content(hash), hash, CancellationToken.None);

        Assert.True(blob.IsCompletedSuccessfully);
        Assert.Equal(content, (await blob).ToArray());
    });

    [Fact]
    public void Nearest_region_is_asked_last_after_a_failure_and_first_again_later()
    {
        Measure(80, 30, 55);
        ReadOrder.MoveBack(_world.Cluster.Regions.Regions[1], _world.Cluster.Time);
        Assert.Equal(["r2", "r0", "r1"], Order());

        _world.Cluster.Time.Advance(ReadOrder.Avoidance);

        Assert.Equal(["r1", "r2", "r0"], Order());
    }

    [Fact]
    public void Regions_that_are_about_equally_near_keep_the_order_of_the_settings()
    {
        Measure(5, 3, 1);

        Assert.Equal(["r0", "r1", "r2"], Order());
    }

    private void Measure(params int[] milliseconds)
    {
        foreach (var (region, latency) in _world.Cluster.Regions.Regions.Zip(milliseconds))
            region.Figures.Latency.Add(TimeSpan.FromMilliseconds(latency));
    }

    private string[] Order() => [.. ReadOrder.Of(_world.Cluster.Regions, _world.Cluster.Time).Select(region => region.Name.Value)];
}
