using System.Globalization;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Editing;

/// <summary>Writes the dates of one calendar object, and the definition of every zone that they name for the first time.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class DateLines(EventSeries series, BodyEdit edit)
{
    private readonly HashSet<string> _zones = [];

    /// <summary>Moves the alarms that depend on the dates.</summary>
    public AlarmMove Alarms { get; } = new(edit, series.Clocks);

    /// <summary>Formats a date as a property value.</summary>
    public static string TextOf(ICalendarDate date) =>
        date.Local.ToString(date.IsDate ? "yyyyMMdd" : date.IsUtc ? "yyyyMMdd'T'HHmmss'Z'" : "yyyyMMdd'T'HHmmss", CultureInfo.InvariantCulture);

    /// <summary>A time of a series as <c>UNTIL</c> needs it: in UTC if it has a zone (RFC 5545 section 3.3.10).</summary>
    public static ICalendarDate UntilOf(EventSeries series, ICalendarDate last) =>
        last.ZoneId is null ? last : new ICalendarDate(series.Clocks.ToUtc(last), IsDate: false, IsUtc: true, ZoneId: null);

    /// <summary>Converts the wanted date to the zone of the stored one, unless the edit changed the zone or switched between date and date-time.</summary>
    public ICalendarDate KeepForm(ICalendarDate? written, ICalendarDate? shown, ICalendarDate wanted) =>
        written is { } form && shown is { } old && old.HasFormOf(wanted) && form.IsDate == wanted.IsDate ? series.InFormOf(wanted, form) : wanted;

    /// <summary>Sets a date property, and adds it if it is missing.</summary>
    public void Set(Component component, string name, ICalendarDate date)
    {
        var lines = component.Lines.FindAll(line => line.Name == name);
        if (lines.Count == 0)
            Add(component, name, date);
        else if (ComponentTiming.Date(component, name) != date)
            lines.ForEach(line => Replace(line, [date]));
    }

    /// <summary>Sets a component's DTEND, or a task's DUE, and removes any DURATION.</summary>
    public void SetEnd(Component component, ICalendarDate end)
    {
        component.Lines.FindAll(line => line.Name == "DURATION").ForEach(edit.Remove);
        Set(component, component.Name == "VTODO" ? "DUE" : "DTEND", end);
    }

    /// <summary>Gives a component the times of a later instance of it, with its absolute alarms.</summary>
    public void Advance(Component component, Occurrence instance)
    {
        if (instance.Start is { } start)
            Set(component, "DTSTART", start);
        if (component.Find(component.Name == "VTODO" ? "DUE" : "DTEND") is not null)
            Set(component, component.Name == "VTODO" ? "DUE" : "DTEND", instance.End!.Value);
        Alarms.Shift(component.Components, series.InstanceOf(component).Anchor, instance.Anchor);
    }

    public void Add(Component component, string name, ICalendarDate date) => edit.Add(component, $"{WithForm(LineHeader.Of(name), date)}:{TextOf(date)}");

    /// <summary>Replaces the dates of a line. All must have the same value type and zone.</summary>
    public void Replace(ContentLine line, IReadOnlyList<ICalendarDate> dates)
    {
        var isOfForm = ICalendarDate.TryParse(TextList.First(line.Value, ',').Trim(), line.Parameter("TZID"), out var old) && old.HasFormOf(dates[0]);
        edit.Replace(line, string.Join(',', dates.Select(TextOf)), isOfForm ? null : WithForm(LineHeader.Of(line).Without("VALUE", "TZID"), dates[0]));
    }

    private LineHeader WithForm(LineHeader header, ICalendarDate date)
    {
        if (date.ZoneId is not { } zone)
            return date.IsDate ? header.With("VALUE=DATE") : header;

        // A zone that the object already references without a VTIMEZONE gets no definition.
        var root = series.Calendar.Root;
        var isKnown = !_zones.Add(zone)
            || root.Components.Exists(inner => LineText.Of(inner.Find("TZID")) == zone || inner.Lines.Exists(line => line.Parameter("TZID") == zone));
        if (!isKnown && ZoneDefinition.Write(zone, date.Local.Year) is { } definition)
            edit.AddBefore(root.Components[0].Begin, root, definition);
        return header.With($"TZID={LineHeader.Quote(zone)}");
    }
}
