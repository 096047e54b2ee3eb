using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Silo.Monitoring.Capacity;

namespace OrleansPim.Tests.Silo.Monitoring.Capacity;

/// <summary>Goal: "full in N days" is true, and comes in time. Method: places that grow at known rates.</summary>
public sealed class ForecastTests
{
    private const long GiB = 1L << 30;
    private static readonly DateTimeOffset Start = new(2026, 5, 4, 0, 0, 0, TimeSpan.Zero);

    [Theory, InlineData(120, "in 40 days", false), InlineData(60, "in 20 days", true)]
    public void Regions_that_share_a_disk_fill_it_together(long free, string end, bool isShort)
    {
        var disk = new DiskSpace(free * GiB, 500 * GiB);
        var now = RoomSample.Of(Start.AddDays(2), 12 * GiB, disk);

        var place = Forecast.Of("region alpha", now, new RoomSample(Start, 10 * GiB, now.DiskBytes - (6 * GiB)), disk, capacity: null);

        Assert.Equal(((double?)GiB, end, isShort), (place.BytesPerDay, place.DescribeEnd(), place.IsShort));
    }

    [Fact]
    public void Disk_that_was_enlarged_lasts_longer_and_has_not_shrunk_what_it_holds()
    {
        var (small, large) = (new DiskSpace(50 * GiB, 100 * GiB), new DiskSpace(149 * GiB, 200 * GiB));

        var place = Forecast.Of("vault", RoomSample.Of(Start.AddDays(1), 2 * GiB, large), RoomSample.Of(Start, GiB, small), large, capacity: null);

        Assert.Equal(149, place.DaysLeft);
    }

    [Theory, InlineData(null, "no known limit", false), InlineData(100L, "in 80 days", false)]
    [InlineData(30L, "in 10 days", true), InlineData(15L, "now", true)]
    public void Container_is_full_at_its_capacity(long? capacity, string end, bool isShort)
    {
        var place = Forecast.Of("region alpha", new RoomSample(Start.AddDays(1), 20 * GiB, null), new RoomSample(Start, 19 * GiB, null), disk: null, capacity * GiB);

        Assert.Equal((end, isShort), (place.DescribeEnd(), place.IsShort));
    }

    [Theory, InlineData(0.5, 1, "known after an hour"), InlineData(2, 1, "in 8 days"), InlineData(48, -1, "not at this rate")]
    public void What_is_too_short_to_tell_or_does_not_grow_calls_nobody(double hours, long growth, string end)
    {
        var place = Forecast.Of("vault", new RoomSample(Start.AddHours(hours), 10 * GiB, null), new RoomSample(Start, (10 - growth) * GiB, null), disk: null, 110 * GiB);

        Assert.Equal((end, false), (place.DescribeEnd(), place.IsShort));
    }

    [Fact]
    public void History_outlives_a_restart_and_reaches_back_a_week()
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "growth.json");
        var before = new GrowthHistory(path, NullLogger.Instance);
        for (var minutes = 0; minutes < 8 * 24 * 60; minutes += 20)
            before.Add("vault", new RoomSample(Start.AddMinutes(minutes), minutes, null));

        var oldest = new GrowthHistory(path, NullLogger.Instance).Add("vault", new RoomSample(Start.AddDays(8), 0, null));

        Assert.Equal(new RoomSample(Start.AddDays(1), 24 * 60, null), oldest);
    }

    [Theory, InlineData("{\"vault\": [{\"at\""), InlineData("null"), InlineData("{\"vault\": null}"), InlineData("{\"vault\": [null, {\"at\": \"2099-01-01T00:00:00Z\"}]}")]
    public void History_that_is_damaged_or_of_a_wrong_clock_begins_anew(string content)
    {
        using var folder = new TemporaryFolder();
        var (path, now) = (Path.Combine(folder.Path, "growth.json"), new RoomSample(Start, 1, null));
        File.WriteAllText(path, content);

        Assert.Equal(now, new GrowthHistory(path, NullLogger.Instance).Add("vault", now));
    }
}
