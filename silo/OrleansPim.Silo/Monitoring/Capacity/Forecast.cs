using OrleansPim.Client.Administration;
using OrleansPim.Silo.Diagnoses;

namespace OrleansPim.Silo.Monitoring.Capacity;

/// <summary>How full a place was at one moment.</summary>
/// <param name="At">When.</param>
/// <param name="Bytes">What lay there.</param>
/// <param name="DiskBytes">What was used of its disk, by whomever; <see langword="null"/> if it has none. Unlike what is free, it does not jump when the disk is enlarged.</param>
internal sealed record RoomSample(DateTimeOffset At, long Bytes, long? DiskBytes)
{
    /// <summary>Of a place with this disk.</summary>
    public static RoomSample Of(DateTimeOffset at, long bytes, DiskSpace? disk) => new(at, bytes, disk is null ? null : disk.TotalBytes - disk.FreeBytes);
}

/// <summary>Says when a place is full, if it goes on as it did: a straight line from the oldest sample through now.</summary>
/// <remarks>Pure.</remarks>
internal static class Forecast
{
    /// <summary>How long a place has to be watched before anything is said of its growth.</summary>
    public static readonly TimeSpan ShortestSpan = TimeSpan.FromHours(1);

    /// <summary>So many days before it is full a person is told.</summary>
    private const double WarningDays = 30;

    /// <summary>Judges one.</summary>
    /// <param name="name">Which place.</param>
    /// <param name="now">How it is; <see langword="null"/> before it was counted.</param>
    /// <param name="oldest">The oldest sample that is kept of it.</param>
    /// <param name="disk">Its disk, if it has one.</param>
    /// <param name="capacity">How many bytes it is meant to hold, if somebody said so.</param>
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

        // One import in the first hour says little of a month: what was watched for less than a day warns of so much less.
        return report with { BytesPerDay = growth, DaysLeft = left, IsShort = report.IsShort || left < WarningDays * Math.Min(1, days) };
    }

    private static double? DaysLeft(long? free, double? bytesPerDay) => bytesPerDay > 0 ? free / bytesPerDay : null;
}
