using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Blobs;

/// <summary>
/// Goal: a region that is slower than a phone sends its photos holds few of them in memory. Method: one region takes an hour for each blob,
/// and the clock is moved as far as the writers wait for it.
/// </summary>
public sealed class LateCopiesTests
{
    private const int Slow = 2;
    private const int Photo = 40;

    private readonly SimulatedCluster _cluster = new(3, seed: 1);
    private readonly ImmutableBlobs _blobs;

    public LateCopiesTests()
    {
        _blobs = new ImmutableBlobs(_cluster.Regions, new LedgerOptions(), _cluster.Time, NullLogger.Instance);
        _cluster.Faults[Slow].Latency = TimeSpan.FromHours(1);
    }

    [Fact]
    public Task Region_that_hangs_holds_few_blobs_and_is_waited_for_once() => GrainScheduler.RunAsync(async () =>
    {
        var begun = _cluster.Time.GetUtcNow();
        for (var chunk = 0; chunk < Photo; chunk++)
        {
            await WriteAsync(chunk);

            // Each copy has somebody who watches over it.
            Assert.InRange(_blobs.Background.Count, 0, 2 * LateCopies.Maximum);
        }

        Assert.InRange(_cluster.Time.GetUtcNow() - begun, LateCopies.Patience, 2 * LateCopies.Patience);
        Assert.True(_cluster.Regions.Regions[Slow].HasMissedWrites);
        Assert.All([0, 1], region => Assert.Equal(Photo, CountIn(region)));
    });

    [Fact]
    public Task Region_gets_all_blobs_again_once_it_took_one() => GrainScheduler.RunAsync(async () =>
    {
        for (var chunk = 0; chunk < Photo; chunk++)
            await WriteAsync(chunk);
        _cluster.Faults[Slow].Latency = TimeSpan.Zero;
        Assert.True(await _cluster.DriveAsync(_blobs.Background.WhenIdleAsync(TimeSpan.FromMinutes(1), _cluster.Time)));

        for (var chunk = 0; chunk < Photo; chunk++)
            await WriteAsync(Photo + chunk);

        Assert.Equal(Photo, CountIn(Slow));
    });

    [Fact]
    public Task Region_that_is_late_is_asked_when_the_others_are_no_quorum() => GrainScheduler.RunAsync(async () =>
    {
        for (var chunk = 0; chunk < Photo; chunk++)
            await WriteAsync(chunk);
        _cluster.Faults[Slow].Latency = TimeSpan.Zero;
        _cluster.Lose(0);

        await WriteAsync(Photo);

        Assert.Equal(1, CountIn(Slow));
    });

    private Task WriteAsync(int chunk)
    {
        var content = Encoding.UTF8.GetBytes($"chunk {chunk}");
        return _cluster.DriveAsync(_blobs.WriteAsync(new LedgerKeys(new LedgerId("ann")).Content(BlobHash.Of(content)), content, CancellationToken.None));
    }

    private int CountIn(int region) => _cluster.Stores[region].TakeSnapshot()!.Keys.Count(key => key.Value.StartsWith("content/", StringComparison.Ordinal));
}
