using System.Buffers;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Applies an imported iTIP message to a stored event: an update, a cancellation, or an attendee's reply (RFC 5546).</summary>
/// <remarks>
/// Messages can be imported in any order, so an update or cancellation applies only if it is newer, by <c>SEQUENCE</c> and then by <c>DTSTAMP</c>. A reply
/// always applies.
/// </remarks>
internal sealed class EventMessage
{
    private const string Cancel = "CANCEL";
    private const string Reply = "REPLY";
    private const string Add = "ADD";

    private static readonly string[] Methods = ["REQUEST", Cancel, Reply, Add];
    private static readonly string[] OfVersion = ["STATUS", "SEQUENCE", "DTSTAMP", "LAST-MODIFIED", "SUMMARY"];

    private readonly string _method;
    private readonly Component _own;
    private readonly Component _message;
    private readonly ClockSet _clocks;
    private readonly ClockSet _messageClocks;
    private bool _isChanged;

    private EventMessage(string method, Component own, Component message)
    {
        var budget = new StepBudget(StepBudget.ForObject);
        (_method, _own, _message) = (method, own, message);
        _clocks = new ClockSet(own, DatabaseClock.Utc, budget);
        _messageClocks = new ClockSet(message, DatabaseClock.Utc, budget);
    }

    /// <summary>Returns a file's iTIP method; <see langword="null"/> if it has no supported one, as in an ordinary export.</summary>
    public static string? MethodOf(ReadOnlySpan<byte> file)
    {
        foreach (var method in Methods)
        {
            if (LegacyLines.Say(file, System.Text.Encoding.ASCII.GetBytes($"METHOD:{method}")))
                return method;
        }

        return null;
    }

    /// <summary>Whether a message is a reply, which can be applied only to an existing event.</summary>
    public static bool IsAnswer(string? method) => method == Reply;

    /// <summary>Returns the event with the message applied.</summary>
    /// <returns><see langword="null"/> if the message is outdated or changes nothing.</returns>
    /// <exception cref="ContentFormatException">The event or the message is malformed, or an ADD message would replace the whole series.</exception>
    public static byte[]? Apply(string method, ReadOnlyMemory<byte> own, ReadOnlyMemory<byte> message) =>
        new EventMessage(method, ComponentReader.Read(own), ComponentReader.Read(message)).Write();

    private static bool IsNewer(Component version, Component known)
    {
        var (number, other) = (EventVersion.RevisionOf(version).Number, EventVersion.RevisionOf(known).Number);
        return number != other ? number > other : string.CompareOrdinal(version.Find("DTSTAMP")?.Value.Trim(), known.Find("DTSTAMP")?.Value.Trim()) > 0;
    }

    private byte[]? Write()
    {
        var output = new ArrayBufferWriter<byte>();
        ContentLineWriter.WriteSource(output, _own.Begin);
        foreach (var line in _own.Lines)
            ContentLineWriter.WriteSource(output, line);
        var zones = _own.Components.Where(IsZone).Select(NameOf).ToHashSet(StringComparer.Ordinal);
        foreach (var zone in _own.Components.Where(IsZone).Concat(_message.Components.Where(zone => IsZone(zone) && zones.Add(NameOf(zone)))))
            ContentLineWriter.WriteSource(output, zone);
        var parts = _message.Components.Where(part => !IsZone(part)).GroupBy(part => InstanceOf(part, _messageClocks) ?? DateTime.MinValue)
            .ToDictionary(same => same.Key, same => same.Last());
        var known = _own.Components.Find(part => !IsZone(part) && part.Find("RECURRENCE-ID") is null) is { } master ? EventVersion.RevisionOf(master).Number : 0;
        foreach (var part in _own.Components.Where(part => !IsZone(part)))
        {
            if (parts.Remove(InstanceOf(part, _clocks) ?? DateTime.MinValue, out var news))
                Write(output, part, news);
            else
                ContentLineWriter.WriteSource(output, part);
        }

        // The message's remaining components concern instances that have no stored component yet.
        foreach (var part in _method == Reply ? [] : parts.Values.Where(part => EventVersion.RevisionOf(part).Number >= known))
        {
            _isChanged = true;
            Write(output, part, part, hasStart: part.Find("DTSTART") is not null);
        }

        ContentLineWriter.WriteSource(output, _own.End!);
        return _isChanged ? output.WrittenSpan.ToArray() : null;
    }

    private void Write(ArrayBufferWriter<byte> output, Component part, Component news)
    {
        if (_method == Reply)
        {
            WriteAnswer(output, part, news);
            return;
        }

        if (!IsNewer(news, part))
        {
            ContentLineWriter.WriteSource(output, part);
            return;
        }

        // An ADD describes one more date of a series, not a new version of the series (RFC 5546, section 3.2.4).
        if (_method == Add && news.Find("RECURRENCE-ID") is null)
            throw new ContentFormatException("This adds a date to an event that is here, which stays as it is: add the date by hand, or import an invitation to the whole event.");
        _isChanged = true;

        // A cancellation may omit the event's details, so the stored ones are kept.
        if (_method == Cancel && news.Find("DTSTART") is null)
            WriteCancelled(output, part, news);
        else
            Write(output, news, _method == Cancel ? news : part, hasStart: true);
    }

    /// <summary>Writes a component with the alarms of another one, unless it has some itself.</summary>
    private void Write(ArrayBufferWriter<byte> output, Component part, Component alarms, bool hasStart)
    {
        ContentLineWriter.WriteSource(output, part.Begin);
        foreach (var line in part.Lines.Where(line => _method != Cancel || line.Name != "STATUS"))
            ContentLineWriter.WriteSource(output, line);
        if (_method == Cancel)
            ContentLineWriter.Write(output, "STATUS:CANCELLED");
        if (!hasStart && part.Find("RECURRENCE-ID") is { } instance)
            ContentLineWriter.WriteFolded(output, $"DTSTART{(instance.Parameter("TZID") is { } zone ? $";TZID={zone}" : string.Empty)}{(instance.Parameter("VALUE") is { } form ? $";VALUE={form}" : string.Empty)}:{instance.Value.Trim()}");
        foreach (var inner in part.Components.Count > 0 || ReferenceEquals(part, alarms) ? part.Components : alarms.Components)
            ContentLineWriter.WriteSource(output, inner);
        ContentLineWriter.WriteSource(output, part.End!);
    }

    private static void WriteCancelled(ArrayBufferWriter<byte> output, Component part, Component news)
    {
        ContentLineWriter.WriteSource(output, part.Begin);
        foreach (var line in part.Lines.Where(line => line.Name != "STATUS" && (!OfVersion.Contains(line.Name) || news.Find(line.Name) is null)))
            ContentLineWriter.WriteSource(output, line);
        foreach (var line in news.Lines.Where(line => line.Name != "STATUS" && OfVersion.Contains(line.Name)))
            ContentLineWriter.WriteSource(output, line);
        ContentLineWriter.Write(output, "STATUS:CANCELLED");
        ContentLineWriter.WriteSource(output, part.End!);
    }

    /// <summary>Writes a component whose ATTENDEE lines are replaced by the matching lines of a reply.</summary>
    private void WriteAnswer(ArrayBufferWriter<byte> output, Component part, Component news)
    {
        ContentLineWriter.WriteSource(output, part.Begin);
        foreach (var line in part.Lines)
        {
            var answer = line.Name == "ATTENDEE" ? news.Lines.Find(other => other.Name == line.Name && other.Value.Trim().Equals(line.Value.Trim(), StringComparison.OrdinalIgnoreCase)) : null;
            _isChanged |= answer is not null && answer.Parameter("PARTSTAT") != line.Parameter("PARTSTAT");
            ContentLineWriter.WriteSource(output, answer ?? line);
        }

        foreach (var inner in part.Components)
            ContentLineWriter.WriteSource(output, inner);
        ContentLineWriter.WriteSource(output, part.End!);
    }

    private static bool IsZone(Component component) => component.Name == "VTIMEZONE";

    private static string NameOf(Component zone) => zone.Find("TZID")?.Text.Trim() ?? string.Empty;

    /// <summary>Returns a component's RECURRENCE-ID in UTC; <see langword="null"/> for the master component.</summary>
    private static DateTime? InstanceOf(Component component, ClockSet clocks) => ComponentTiming.Date(component, "RECURRENCE-ID") is { } date ? clocks.ToUtc(date) : null;
}
