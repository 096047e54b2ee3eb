using System.Buffers;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Feeds;

/// <summary>Writes a calendar into one file for its owner. Unlike <see cref="PublishedCalendar"/>, it keeps every item, alarm and line.</summary>
/// <remarks>Only the names of time zones may change, so that each has one meaning in the file. Not thread-safe.</remarks>
internal sealed class ExportedCalendar
{
    private readonly PublishedZones _zones = new();
    private bool _hasItems;

    /// <summary>What the file begins with. It names no default zone, because an import would move floating times into it.</summary>
    public static ReadOnlyMemory<byte> Begin(string name, string? colour) => PublishedCalendar.Begin(name, colour, zone: null);

    /// <summary>One item, after the time zones that the file does not have yet.</summary>
    /// <exception cref="ContentFormatException">The body is malformed.</exception>
    public ReadOnlyMemory<byte> Add(ReadOnlyMemory<byte> body)
    {
        var root = ComponentReader.Read(body);
        var (output, items) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        var clocks = new ClockSet(root, DatabaseClock.Utc, new StepBudget(StepBudget.ForRequest).NewForObject());
        var names = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var component in root.Components.Where(component => component.Name != "VTIMEZONE"))
            Write(items, component, NameOf);
        _hasItems = true;
        output.Write(items.WrittenSpan);
        return output.WrittenMemory;

        string? NameOf(string id) =>
            names.TryGetValue(id, out var name) ? name : names[id] = _zones.Define(output, id, clocks.Knows(id) ? clocks.Find(id) : null);
    }

    /// <summary>What the file ends with. A calendar needs at least one component (RFC 5545 section 3.6).</summary>
    public ReadOnlyMemory<byte> Finish()
    {
        var output = new ArrayBufferWriter<byte>();
        if (!_hasItems)
            _zones.Define(output, DatabaseClock.Utc.Zone.Id, DatabaseClock.Utc);
        output.Write(PublishedCalendar.End.Span);
        return output.WrittenMemory;
    }

    private static void Write(ArrayBufferWriter<byte> output, Component component, Func<string, string?> nameOf)
    {
        ContentLineWriter.WriteSource(output, component.Begin);
        foreach (var line in component.Lines)
        {
            if (line.Parameter("TZID") is not { } id || nameOf(id) == id)
            {
                ContentLineWriter.WriteSource(output, line);
                continue;
            }

            // A time in an unknown zone is floating, as it is in CalDAV queries. Its name must not pick up the definition of another item.
            var zone = nameOf(id) is { } name ? $"TZID={name}" : $"X-UNKNOWN-TZID={LineHeader.Quote(id)}";
            ContentLineWriter.WriteFolded(output, $"{LineHeader.Of(line).Without("TZID").With(zone)}:", line.Bytes.Span);
        }

        if (CalendarObject.SupportedComponents.Contains(component.Name) && component.Find("DTSTAMP") is null)
            ContentLineWriter.Write(output, MadeEvent.Stamp);
        foreach (var inner in component.Components)
            Write(output, inner, nameOf);
        ContentLineWriter.WriteSource(output, component.End!);
    }
}
