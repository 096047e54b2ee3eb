namespace OrleansPim.Client.Fields;

/// <summary>A day, or a time as its clock shows it.</summary>
/// <param name="Date">The day.</param>
/// <param name="Time">The time of day, or null for a whole day.</param>
/// <param name="TimeZone">The name of the zone as the item writes it, or UTC. It is null for a whole day, and for a time that is the same everywhere.</param>
/// <param name="Utc">The moment in UTC, or null without a zone.</param>
public sealed record EventTime(DateOnly Date, TimeOnly? Time, string? TimeZone, DateTimeOffset? Utc)
{
    internal static EventTime? Of(ICalendarDate? written, DateTime? utc) => written is not { } date ? null : new(
        DateOnly.FromDateTime(date.Local),
        date.IsDate ? null : TimeOnly.FromDateTime(date.Local),
        date.IsUtc ? "UTC" : date.ZoneId,
        date.IsDate || date.IsFloating ? null : MomentOf(utc));

    internal static DateTimeOffset? MomentOf(DateTime? utc) => utc is { } moment ? new DateTimeOffset(moment.Ticks, TimeSpan.Zero) : null;
}
