using OrleansPim.Client.Administration;
using OrleansPim.Silo.Diagnoses;

namespace OrleansPim.Silo.Monitoring.Capacity;

/// <summary>The usage of a storage location at one time.</summary>
/// <param name="At">The time of the sample.</param>
/// <param name="Bytes">The stored bytes.</param>
/// <param name="DiskBytes">The disk's total usage; <see langword="null"/> without a disk. Unlike free space, it does not jump on a resize.</param>
internal sealed record RoomSample(DateTimeOffset At, long Bytes, long? DiskBytes)
{
    /// <summary>Creates a sample from a disk measurement.</summary>
    public static RoomSample Of(DateTimeOffset at, long bytes, DiskSpace? disk) => new(at, bytes, disk is null ? null : disk.TotalBytes - disk.FreeBytes);
}

/// <summary>Forecasts when a storage location will be full, by linear extrapolation from the oldest sample through the current one.</summary>
/// <remarks>Pure.</remarks>
internal static class Forecast
{
    /// <summary>The minimum observation time for a forecast.</summary>
    public static readonly TimeSpan ShortestSpan = TimeSpan.FromHours(1);

    /// <summary>How many days before a location is full the warning starts.</summary>
    private const double WarningDays = 30;

    /// <summary>Computes the report for one storage location.</summary>
    /// <param name="name">The location's name.</param>
    /// <param name="now">The current sample; <see langword="null"/> before the first count.</param>
    /// <param name="oldest">The oldest sample that is kept of it.</param>
    /// <param name="disk">Its disk, if it has one.</param>
    /// <param name="capacity">The configured capacity in bytes, if any.</param>
    public static PlaceReport Of(string name, RoomSample? now, RoomSample? oldest, DiskSpace? disk, long? capacity)
    {
        var allowed = capacity - now?.Bytes is { } rest ? Math.Max(0, rest) : (long?)null;
        var report = new PlaceReport(name, now?.Bytes, new[] { disk?.FreeBytes, allowed }.Min())
        {
            IsShort = disk is { IsNearlyFull: true } || allowed < capacity / 10,
        };
        if (now is null || oldest is null || now.At - oldest.At < ShortestSpan)
            return report;

        var days = (now.At - oldest.At).TotalDays;
        var growth = (now.Bytes - oldest.Bytes) / days;
        var left = new[] { DaysLeft(allowed, growth), DaysLeft(disk?.FreeBytes, (now.DiskBytes - oldest.DiskBytes) / days) }.Min();

        // One early import would distort the forecast, so the warning period is scaled down while the samples cover less than a day.
        return report with { BytesPerDay = growth, DaysLeft = left, IsShort = report.IsShort || left < WarningDays * Math.Min(1, days) };
    }

    private static double? DaysLeft(long? free, double? bytesPerDay) => bytesPerDay > 0 ? free / bytesPerDay : null;
}
