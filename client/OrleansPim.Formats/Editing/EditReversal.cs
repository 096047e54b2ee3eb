using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Editing;

/// <summary>Reverses an earlier edit of a contact, event or task field by field, and keeps the edits made since. Pure.</summary>
internal static class EditReversal
{
    private const string Time = "DTSTART", Alarms = "VALARM";

    // Time stamps change with every edit. CLASS stays so that text written since never becomes public.
    private static readonly string[] Untouched = ["REV", "DTSTAMP", "LAST-MODIFIED", "SEQUENCE", "PRODID", "VERSION", "UID", "CLASS"];

    // Each line of these is a field of its own.
    private static readonly string[] Lists = ["TEL", "EMAIL", "ADR", "URL", "IMPP", "ATTENDEE"];

    /// <summary>Resets each field that the edit changed, unless it was changed again since.</summary>
    /// <param name="before">The body before the edit.</param>
    /// <param name="after">The body after the edit.</param>
    /// <param name="now">The present body.</param>
    /// <returns>The new body; equal to <paramref name="now"/> if no field can be reset.</returns>
    /// <exception cref="ContentFormatException">A body is malformed.</exception>
    public static byte[] Apply(byte[] before, byte[] after, byte[] now)
    {
        Component[] roots = [ComponentReader.Read(before), ComponentReader.Read(after), ComponentReader.Read(now)];
        if (roots.DistinctBy(root => (root.Name, root.Find("VERSION")?.Value)).Count() > 1)
            return now;
        var (old, edited, present) = (PartsOf(roots[0]), PartsOf(roots[1]), PartsOf(roots[2]));

        // Exceptions and time zones depend on a series' times, so times are reset only if all three versions have the same components.
        var mayMove = old.Keys.ToHashSet().SetEquals(present.Keys) && edited.Keys.ToHashSet().SetEquals(present.Keys);
        var edit = new BodyEdit(now);
        foreach (var (key, part) in present.Where(part => part.Value.Name != "VTIMEZONE" && old.ContainsKey(part.Key) && edited.ContainsKey(part.Key)))
        {
            var (was, became, isNow) = (FieldsOf(old[key]), FieldsOf(edited[key]), FieldsOf(part));
            var fields = was.Concat(became).Select(field => field.Key).Except(Untouched).Where(field => mayMove || field != Time);
            foreach (var field in fields.OrderBy(field => field == Alarms))
                Reset(edit, part, [.. was[field]], [.. became[field]], [.. isNow[field]], Lists.Contains(field));
        }

        return roots[2].Name == "VCARD" ? RemoveStaleLabels(edit.ToArray(), roots[0], roots[2]) : AlignAlarms(edit.ToArray(), old, present);
    }

    /// <summary>Removes each LABEL whose address is gone. The two are reset independently, and phones would still show the label.</summary>
    private static byte[] RemoveStaleLabels(byte[] body, Component old, Component present)
    {
        var (card, edit) = (ComponentReader.Read(body), new BodyEdit(body));
        var addresses = card.Lines.Where(line => line.Name == "ADR").Select(line => line.Value).ToHashSet(StringComparer.Ordinal);
        var stale = AddressLabels.Pair(old.Lines).Concat(AddressLabels.Pair(present.Lines)).GroupBy(pair => pair.Label.Value)
            .Where(same => !same.Any(pair => addresses.Contains(pair.Address.Value))).Select(same => same.Key).ToHashSet(StringComparer.Ordinal);
        card.Lines.FindAll(line => line.Name == "LABEL" && stale.Contains(line.Value)).ForEach(edit.Remove);
        return edit.ToArray();
    }

    /// <summary>Times and alarms are reset independently, so each absolute alarm moves from the time of the version that it comes from.</summary>
    private static byte[] AlignAlarms(byte[] body, Dictionary<string, Component> old, Dictionary<string, Component> present)
    {
        var (root, edit) = (ComponentReader.Read(body), new BodyEdit(body));
        var alarms = new AlarmMove(edit, new ClockSet(root, DatabaseClock.Utc, new StepBudget(StepBudget.ForObject)));
        foreach (var (key, part) in PartsOf(root))
        {
            if (part.Name == "VTIMEZONE" || !old.TryGetValue(key, out var was) || !present.TryGetValue(key, out var isNow))
                continue;
            var time = AlarmMove.TimeOf(part);
            alarms.Shift(Without(part, isNow), AlarmMove.TimeOf(was), time);
            alarms.Shift(Without(part, was), AlarmMove.TimeOf(isNow), time);
            if (alarms.IsMove(AlarmMove.TimeOf(isNow), time))
                alarms.Rearm(part);
            if (isNow.Find("DUE") is not null && part.Find("DUE") is null && part.Find("DURATION") is null)
                alarms.RemoveWithDue(part, AlarmMove.TimeOf(isNow), keepsStart: time is not null);
        }

        return edit.ToArray();

        static List<Component> Without(Component part, Component version)
        {
            var triggers = version.Components.Select(TriggerOf).ToHashSet();
            return part.Components.FindAll(alarm => !triggers.Contains(TriggerOf(alarm)));
        }

        static string? TriggerOf(Component alarm) => alarm.Find("TRIGGER")?.Value;
    }

    private static void Reset(BodyEdit edit, Component part, List<Piece> before, List<Piece> after, List<Piece> now, bool isList)
    {
        var (old, edited, present) = (TextsOf(before), TextsOf(after), TextsOf(now));
        var added = edited.Except(old).ToHashSet();
        if (!(isList ? present.IsSupersetOf(added) : present.SetEquals(edited)))
            return;
        var going = now.FindAll(piece => added.Contains(piece.Text));
        foreach (var piece in before.Where(piece => !edited.Contains(piece.Text) && !present.Contains(piece.Text)))
        {
            var next = piece.Component is not null ? part.End! : going.FirstOrDefault()?.Lines[0] ?? part.Components.FirstOrDefault()?.Begin ?? part.End!;
            foreach (var line in piece.Lines)
                edit.AddBefore(next, line.Source.ToArray());
        }

        foreach (var line in going.SelectMany(piece => piece.Lines))
            edit.Remove(line);

        static HashSet<string> TextsOf(List<Piece> pieces) => [.. pieces.Select(piece => piece.Text)];
    }

    private static Dictionary<string, Component> PartsOf(Component root) => (root.Name == "VCARD" ? [root] : root.Components)
        .GroupBy(part => $"{part.Name} {(part.Find("RECURRENCE-ID") ?? part.Find("TZID"))?.Value}").ToDictionary(same => same.Key, same => same.First());

    private static ILookup<string, Piece> FieldsOf(Component part) => part.Lines.Select(line => new Piece([line], null))
        .Concat(part.Components.Select(inner => new Piece([.. LinesOf(inner)], inner)))
        .ToLookup(piece => piece.Component is null ? FieldOf(piece.Lines[0]) : Alarms);

    // Lines that only make sense together are one field.
    private static string FieldOf(ContentLine line) => line.Group.Length > 0 ? $"{line.Group.ToUpperInvariant()}." : line.Name switch
    {
        "DTEND" or "DURATION" or "DUE" or "RRULE" or "RDATE" or "EXDATE" => Time,
        "N" => "FN",
        "X-APPLE-STRUCTURED-LOCATION" => "LOCATION",
        "X-ALT-DESC" => "DESCRIPTION",
        "COMPLETED" or "PERCENT-COMPLETE" => "STATUS",
        var name => name,
    };

    private static IEnumerable<ContentLine> LinesOf(Component component) =>
        [component.Begin, .. component.Lines, .. component.Components.SelectMany(LinesOf), component.End!];

    /// <summary>One line, or one nested component with all its lines.</summary>
    private sealed record Piece(ContentLine[] Lines, Component? Component)
    {
        public string Text { get; } = string.Join('\n', Lines.Select(line => $"{LineHeader.Of(line)}:{line.Value}"));
    }
}
