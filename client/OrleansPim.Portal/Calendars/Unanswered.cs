using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Calendars;

/// <summary>The guests of an event who have not answered. The cached digest keeps all of them, because the reader's address can change.</summary>
internal sealed class Unanswered
{
    private const int BytesOfEntry = 16, Overhead = 56;

    private static readonly Unanswered None = new([], 0);

    // For the hash of each address, the end of the last component without an answer.
    private readonly (int Guest, DateTime End)[] _entries;
    private readonly int _organizer;

    private Unanswered((int, DateTime)[] entries, int organizer) => (_entries, _organizer) = (entries, organizer);

    public int Size => _entries.Length == 0 ? 0 : Overhead + (BytesOfEntry * _entries.Length);

    public static Unanswered Of(EventSeries series)
    {
        if (series.Main.Find("ORGANIZER") is not { } line)
            return None;
        var organizer = CalendarAddress.Of(line, own: null);
        var open = OpenParts(series).SelectMany(part => GuestsOf(part.Component).Where(guest => guest != organizer).Select(guest => (guest, part.End)));
        return new([.. open.GroupBy(one => HashOf(one.guest), (guest, ends) => (guest, ends.Max(one => one.End)))], HashOf(organizer ?? string.Empty));
    }

    /// <summary>The events in the reader's own calendars that wait for the reader's answer, the earliest first.</summary>
    public static List<ItemDigest> Find(Visit visit, CalendarList calendars)
    {
        if (CalendarOwner.Of(visit)?.User is not { } user)
            return [];
        var guest = user.Further.Append(user.Address).Select(HashOf).ToArray();
        var (now, own) = (visit.Words.Now.UtcDateTime, visit.Info.Collections.Select(collection => collection.Id).ToHashSet());
        var events = calendars.Events.Where(one => one.Unanswered.Has(guest, now)).Select(one => (Item: (ItemDigest)one, Start: one.Instance.Start.Value));
        var series = calendars.Series.Where(one => one.Last >= now && one.Unanswered.Has(guest, now)).Select(one => ((ItemDigest)one, one.First));
        return [.. events.Concat(series).Where(one => own.Contains(one.Item1.Collection)).OrderBy(one => one.Item2).Select(one => one.Item1)];
    }

    /// <summary>The first component that waits for a guest's answer: the series itself, or else one of its exceptions.</summary>
    public static Component? FindPart(EventSeries series, CalendarUser guest, DateTime now) =>
        OpenParts(series).FirstOrDefault(part => part.End >= now && GuestsOf(part.Component).Any(guest.Receives)).Component;

    private static IEnumerable<(Component Component, DateTime End)> OpenParts(EventSeries series) =>
        from component in series.Overrides.Prepend(series.Main)
        let isSeries = series.IsSeries && series.NameOf(component) is null
        where !IsCancelled(component) && (series.NameOf(series.Main) is not null || !IsCancelled(series.Main))
        select (component, isSeries ? DateTime.MaxValue : EventInstance.Of(series, series.InstanceOf(component)).End.Value);

    private static bool IsCancelled(Component component) => LineText.Of(component.Find("STATUS")).Equals("CANCELLED", StringComparison.OrdinalIgnoreCase);

    private static IEnumerable<string> GuestsOf(Component component) => component.Lines.Where(line => line.Name == "ATTENDEE")
        .Select(line => Formats.Scheduling.Guest.Of(line, own: null)).Where(guest => guest is { IsValid: true, Answer: "NEEDS-ACTION" }).Select(one => one.Key);

    private static int HashOf(string address) => address.GetHashCode(StringComparison.Ordinal);

    // The reader's own events never wait for an answer, even if they invite another of the reader's addresses.
    private bool Has(int[] addresses, DateTime now) =>
        _entries.Length > 0 && !addresses.Contains(_organizer) && Array.Exists(_entries, entry => addresses.Contains(entry.Guest) && entry.End >= now);
}
