using NodaTime;

namespace OrleansPim.Portal.Calendars;

/// <summary>The beginning of the reader's day, which divides upcoming events from past ones.</summary>
internal readonly record struct DayStart(DateTime Utc, DateTime Local)
{
    public static DayStart Of(LocalDate day, DateTimeZone zone) => new(day.AtStartOfDayInZone(zone).ToDateTimeUtc(), day.ToDateTimeUnspecified());

    /// <summary>Whether an instance touches this day or a later one.</summary>
    public bool Precedes(EventInstance instance) =>
        instance.End.Value > (instance.End.IsMoment ? Utc : Local) || instance.Start.Value >= (instance.Start.IsMoment ? Utc : Local);

    /// <summary>Sorts the next instance first, and the latest past one after all upcoming ones.</summary>
    public long RankOf(EventInstance instance)
    {
        var ticks = instance.Start.Value.Ticks + (instance.Start.IsMoment ? 0 : (Utc - Local).Ticks);
        return Precedes(instance) ? ticks : (2 * DateTime.MaxValue.Ticks) - ticks;
    }
}
