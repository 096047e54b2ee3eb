using System.Buffers;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Editing;

/// <summary>Keeps the alarms of an event or task when somebody other than its owner replaces it.</summary>
/// <remarks>
/// Calendar programs take alarms for private, and send the event back with their user's own, or with none. Alarms do not say whose they are, so all
/// stored ones stay as they are written, and those of the new version are added where they ring at another time or in another way. If the new
/// version has another time, the stored alarms follow it first.
/// </remarks>
internal static class KeptAlarms
{
    /// <summary>The most bytes of alarms that are written into the new version: each new exception of a series gets a copy of the series' alarms.</summary>
    public const int MaximumBytes = 1024 * 1024;

    /// <returns><paramref name="next"/> itself if it has all stored alarms, or one of the two is malformed.</returns>
    /// <exception cref="ItemTooLargeException">The alarms do not fit.</exception>
    public static byte[] Apply(byte[] stored, byte[] next)
    {
        if (CalendarObject.TryRead(stored) is not { } before || CalendarObject.TryRead(next) is not { } after)
            return next;
        var alarms = Follow(stored, before, after).Instances.ToDictionary(InstanceOf, AlarmsOf).ToDictionary(
            part => part.Key, part => new Stored([.. part.Value.Select(KeyOf)], part.Value.ConvertAll(SourceOf)));
        var (edit, isChanged) = (new BodyEdit(next, MaximumBytes), false);
        foreach (var part in after.Instances)
        {
            if ((alarms.GetValueOrDefault(InstanceOf(part)) ?? alarms.GetValueOrDefault(string.Empty)) is not var (keys, kept))
                continue;
            var same = AlarmsOf(part).FindAll(alarm => keys.Contains(KeyOf(alarm)));
            if (same.Count == kept.Count && same.Zip(kept).All(pair => SourceOf(pair.First).AsSpan().SequenceEqual(pair.Second)))
                continue;
            same.ForEach(edit.Remove);
            var place = part.Components.FirstOrDefault()?.Begin ?? part.End!;
            kept.ForEach(alarm => edit.AddBefore(place, alarm));
            isChanged = true;
        }

        return isChanged ? edit.ToArray() : next;
    }

    private static CalendarObject Follow(byte[] stored, CalendarObject before, CalendarObject after)
    {
        var (edit, versions) = (new BodyEdit(stored), after.Instances.ToDictionary(InstanceOf));
        var alarms = new AlarmMove(edit, new ClockSet(after.Root, DatabaseClock.Utc, new StepBudget(StepBudget.ForObject)));
        foreach (var part in before.Instances)
        {
            if (versions.TryGetValue(InstanceOf(part), out var version))
                alarms.Follow(part, version);
        }

        var moved = edit.ToArray();
        return moved.AsSpan().SequenceEqual(stored) ? before : CalendarObject.Read(moved);
    }

    private static string InstanceOf(Component part) => part.Find("RECURRENCE-ID") is { } id ? $"{id.Parameter("TZID")}:{id.Value.Trim()}" : string.Empty;

    public static List<Component> AlarmsOf(Component part) => part.Components.FindAll(inner => inner.Name == "VALARM");

    // Identifies an alarm by its action and trigger. The duration is normalized, because programs write the same one in different ways.
    public static string KeyOf(Component alarm)
    {
        var trigger = alarm.Find("TRIGGER");
        var text = trigger?.Value.Trim() ?? string.Empty;
        var when = ICalendarDuration.TryParse(text, out var duration) ? $"{duration}" : text;
        return $"{alarm.Find("ACTION")?.Value.Trim()} {trigger?.Parameter("RELATED") ?? "START"} {when}".ToUpperInvariant();
    }

    public static byte[] SourceOf(Component alarm)
    {
        var output = new ArrayBufferWriter<byte>();
        ContentLineWriter.WriteSource(output, alarm);
        return output.WrittenSpan.ToArray();
    }

    private sealed record Stored(HashSet<string> Keys, List<byte[]> Sources);
}
