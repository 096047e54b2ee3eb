using System.Globalization;
using System.Text.RegularExpressions;
using NodaTime;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Finds the IANA time zone of a vCalendar 1.0 file, from its UTC offset and its daylight saving transitions in one year.</summary>
internal static partial class LegacyZone
{
    private const string Moment = "yyyyMMdd'T'HHmmss'Z'";

    // Many zones have the same transitions, so the most common ones are tried first.
    private static readonly string[] Usual =
    [
        "Europe/Berlin", "Europe/London", "Europe/Helsinki", "America/New_York", "America/Chicago", "America/Denver", "America/Los_Angeles", "America/Halifax",
        "America/Anchorage", "America/St_Johns", "Australia/Sydney", "Australia/Adelaide", "Pacific/Auckland",
    ];

    /// <summary>The zone's name.</summary>
    /// <param name="offset">The value of <c>TZ</c>, such as <c>+01</c>.</param>
    /// <param name="daylight">The value of <c>DAYLIGHT</c>, such as <c>TRUE;+02;20260329T010000Z;20261025T010000Z;CET;CEST</c>; <see langword="null"/> if there is none.</param>
    /// <returns><see langword="null"/> if no known zone matches.</returns>
    public static string? Find(string offset, string? daylight)
    {
        if (ReadOffset(offset) is not { } winter)
            return null;
        if (daylight?.Split(';', 5) is not [var isUsed, var shifted, var begin, var end, ..]
            || !isUsed.Trim().Equals("TRUE", StringComparison.OrdinalIgnoreCase))
            return winter.Minutes == 0 ? FixedZone(winter.Hours) : null;
        if (ReadOffset(shifted) is not { } summer || !TryRead(begin, winter, out var from) || !TryRead(end, summer, out var to))
            return null;
        return Usual.Concat(ZoneDatabase.Current.Zones.Ids).FirstOrDefault(id => Fits(ZoneDatabase.Current.Zones[id], winter, summer, from, to));
    }

    private static bool Fits(DateTimeZone zone, TimeSpan winter, TimeSpan summer, DateTime from, DateTime to)
    {
        var minute = TimeSpan.FromMinutes(1);
        return OffsetAt(from - minute) == winter && OffsetAt(from) == summer && OffsetAt(to - minute) == summer && OffsetAt(to) == winter;

        TimeSpan OffsetAt(DateTime moment) => zone.GetUtcOffset(Instant.FromDateTimeUtc(moment)).ToTimeSpan();
    }

    // The names of the Etc/GMT zones have an inverted sign.
    private static string FixedZone(int hours) => hours == 0 ? "Etc/GMT" : $"Etc/GMT{-hours:+0;-0}";

    /// <summary>Parses a transition time as UTC. Some phones write it in the local time that applies before the transition.</summary>
    private static bool TryRead(string text, TimeSpan offset, out DateTime moment)
    {
        text = text.Trim();
        var isUtc = text.EndsWith('Z');
        if (!DateTime.TryParseExact(isUtc ? text : $"{text}Z", Moment, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal | DateTimeStyles.AssumeUniversal, out moment))
            return false;
        moment = isUtc ? moment : moment - offset;
        return true;
    }

    private static TimeSpan? ReadOffset(string text)
    {
        if (Offset().Match(text.Trim()) is not { Success: true } offset)
            return null;
        var time = new TimeSpan(int.Parse(offset.Groups[2].ValueSpan, CultureInfo.InvariantCulture), offset.Groups[3].Success ? int.Parse(offset.Groups[3].ValueSpan, CultureInfo.InvariantCulture) : 0, 0);
        return offset.Groups[1].Value == "-" ? -time : time;
    }

    [GeneratedRegex("^([+-]?)([0-9]{1,2})(?::?([0-9]{2}))?$")]
    private static partial Regex Offset();
}
