using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Scrubbing;

/// <summary>Goal: a comparison of more than fits into memory misses nothing, and takes nothing for missing that it could not list.</summary>
public sealed class ScrubTests
{
    private const int Blobs = 2_000;

    private static readonly CancellationToken Stop = CancellationToken.None;
    private static readonly (BlobKey Key, byte[] Content)[] Segments = [.. Enumerable.Range(0, Blobs).Select(NewSegment).OrderBy(segment => segment.Key)];

    private readonly SimulatedCluster _cluster = new(3, seed: 81, isFormed: false);
    private readonly int[] _pages = new int[3];
    private readonly RegionSet _regions;
    private readonly RegionSupervisor _supervisor;
    private readonly RegionScrubber _scrubber;
    private Action<int> _beforePage = _ => { };
    private Action<BlobKey> _beforeRead = _ => { };

    public ScrubTests()
    {
        var options = new SupervisorOptions();
        _regions = new RegionSet([.. _cluster.Faults.Select((store, index) => new Region(
            new RegionName($"r{index}"), new HookedRegionStore(store) { BeforeList = _ => CountPage(index), BeforeRead = Read }, _cluster.Seals))]);
        _supervisor = new RegionSupervisor(_regions, _cluster.Ids, _cluster.Time, _cluster.Options, options, NullLogger.Instance);
        _scrubber = new RegionScrubber(_regions, _supervisor, _cluster.Ids, _cluster.Time, _cluster.Options, options, NullLogger.Instance);
    }

    [Fact]
    public async Task What_one_stretch_shows_is_completed_before_the_next_one_is_listed()
    {
        await FormAsync(lacks: (region, number) => region == 2 && number is 0 or Blobs - 1);
        var wasThere = new List<bool>();
        _beforePage = region => wasThere.Add(IsThere(region: 2, number: 0));

        Assert.Equal(2, await _cluster.DriveAsync(_scrubber.LookAsync(Stop)));

        Assert.Equal((false, true), (wasThere[0], wasThere[^1]));
        Assert.True(IsThere(region: 2, Blobs - 1));
        Assert.Equal([true, true, true], _regions.Regions.Select(_scrubber.IsComplete));
    }

    [Fact]
    public async Task Store_whose_listing_breaks_off_lacks_nothing_and_the_others_are_compared_to_the_end()
    {
        await FormAsync(lacks: (region, number) => region == 2 && number == Blobs - 1);
        _beforePage = region =>
        {
            if (region == 1 && _pages[region] > Blobs / 64 / 2)
                _cluster.Lose(region);
        };

        Assert.Equal(1, await _cluster.DriveAsync(_scrubber.LookAsync(Stop)));

        Assert.True(IsThere(region: 2, Blobs - 1));
        Assert.Equal(0, _regions.Regions[1].Figures.Scrubbed[ScrubOutcome.Failed]);
        Assert.False(_regions.Regions[1].HasMissedWrites);
        Assert.Equal([true, false, true], _regions.Regions.Select(_scrubber.IsComplete));
    }

    [Fact]
    public async Task Comparison_that_fewer_than_a_quorum_answer_to_the_end_proves_nothing()
    {
        await FormAsync(lacks: (region, number) => region > 0 && number == Blobs - 1);
        _beforeRead = key =>
        {
            // All was listed by then, and the last hole is about to be filled.
            if (key != Segments[^1].Key)
                return;
            _cluster.Lose(1);
            _cluster.Lose(2);
        };

        Assert.Null(await _cluster.DriveAsync(_scrubber.LookAsync(Stop)));

        Assert.Equal([false, false, false], _regions.Regions.Select(_scrubber.IsComplete));
        Assert.All(_regions.Regions, region => Assert.Null(region.Figures.LastScrub));
    }

    private async Task FormAsync(Func<int, int, bool> lacks)
    {
        await _cluster.DriveAsync(_supervisor.FormAsync(Stop));

        // Whose segments they are, exists.
        await using (var head = _cluster.NewRegister("heads/s", _regions))
        {
            await _cluster.DriveAsync(head.AcquireAsync(Stop).AsTask());
            await _cluster.DriveAsync(head.WriteAsync("a ledger"u8.ToArray(), _cluster.Ids.NextId(), Stop).AsTask());
            await _cluster.DriveAsync(head.FlushAsync(TimeSpan.FromSeconds(1)).AsTask());
        }

        for (var region = 0; region < 3; region++)
        {
            for (var number = 0; number < Blobs; number++)
            {
                if (!lacks(region, number))
                    await _cluster.Stores[region].TryWriteAsync(Segments[number].Key, Segments[number].Content, null, Stop);
            }
        }

        Array.Clear(_pages);
    }

    private Task CountPage(int region)
    {
        _pages[region]++;
        _beforePage(region);
        return Task.CompletedTask;
    }

    private Task Read(BlobKey key)
    {
        _beforeRead(key);
        return Task.CompletedTask;
    }

    private bool IsThere(int region, int number) => _cluster.Stores[region].Peek(Segments[number].Key) is not null;

    private static (BlobKey Key, byte[] Content) NewSegment(int number)
    {
        var content = Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture));
        return (new BlobKey($"segments/s/{Convert.ToHexStringLower(SHA256.HashData(content))}"), content);
    }
}
