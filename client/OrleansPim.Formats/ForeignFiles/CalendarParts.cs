using System.Buffers;
using System.Globalization;
using System.Text;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Splits one imported VCALENDAR into calendar objects. It collects all components first, because an event's parts can be anywhere.</summary>
/// <param name="remark">Receives a note when input is repaired or omitted.</param>
internal sealed class CalendarParts(Action<string>? remark)
{
    // Other properties are dropped: METHOD would make each object an iTIP message, and names and colours belong to the whole calendar.
    private static readonly string[] Kept = ["VERSION", "PRODID", "CALSCALE"];
    private static readonly string[] NoZones = [];

    private readonly ArrayBufferWriter<byte> _properties = new();
    private readonly Dictionary<string, ReadOnlyMemory<byte>> _zones = [];
    private readonly OrderedDictionary<string, List<Part>> _objects = [];
    private readonly Dictionary<string, (int Place, EventVersion.Revision Revision)> _overrides = [];
    private readonly Dictionary<int, IReadOnlyList<string>> _definitions = [];
    private bool _hasVersion;
    private string? _floatingZone;
    private bool _hasSeries;

    /// <summary>The name that the calendar states, in <c>X-WR-CALNAME</c> or in <c>NAME</c> of RFC 7986.</summary>
    public string? Name { get; private set; }

    /// <summary>Adds a property of the calendar itself.</summary>
    public void AddProperty(ReadOnlyMemory<byte> line)
    {
        if (line.Span.StartsWith("X-WR-TIMEZONE:"u8))
        {
            var zone = Encoding.UTF8.GetString(line.Span["X-WR-TIMEZONE:"u8.Length..]).Trim();
            _floatingZone = DatabaseClock.Find(zone) is null ? null : zone;
            return;
        }

        Name ??= FindName(line);

        // Filters by prefix before parsing, so that a malformed calendar name does not cause the events to be rejected.
        if (!Kept.Any(name => line.Length > name.Length && Ascii.EqualsIgnoreCase(line.Span[..name.Length], name)))
            return;
        if (new ContentLineReader(line).Read() is not { } property || !Kept.Contains(property.Name) || (_hasVersion && property.Name == Kept[0]))
            return;
        _hasVersion |= property.Name == Kept[0];
        ContentLineWriter.WriteSource(_properties, property);
    }

    /// <summary>Adds an event, a task or a time zone.</summary>
    public void AddComponent(ReadOnlyMemory<byte> source)
    {
        if ((TryRead(source) ?? TryJoin(ref source)) is not { } component)
        {
            _objects.Add($"malformed {_objects.Count}", [new Part(source, NoZones, IsMaster: true, IsFloating: false)]);
            return;
        }
        if (component.Name == "VTIMEZONE")
        {
            _zones.TryAdd(component.Find("TZID")?.Text.Trim() ?? string.Empty, source);
            return;
        }
        if (EventDates.AsWholeDays(component, source) is var mended && !mended.Equals(source))
            component = ComponentReader.Read(source = mended);
        _hasSeries |= component.Find("RRULE") is not null;
        var key = $"{component.Name} {component.Find("UID")?.Value.Trim()}";
        var isMaster = component.Find("RECURRENCE-ID") is null;
        if (key.EndsWith(' ') || (isMaster && !TryTakePlace(key, component, source)))
        {
            // The UID is missing or belongs to another event: some programs give all events the same UID.
            var uid = ForeignUid.Of(source.Span);
            source = ForeignUid.Put(component, uid);
            key = $"{component.Name} {uid}";
        }
        if (!_objects.TryGetValue(key, out var parts))
            _objects.Add(key, parts = []);
        if (isMaster ? !parts.Exists(part => part.IsMaster) : !TryReplace(key, parts, component, source))
            parts.Add(new Part(source, ZonesOf(component), isMaster, EventDates.AreFloating(component)));
    }

    /// <summary>If the instance already has an override, keeps the newer of the two.</summary>
    /// <returns><see langword="false"/> if this is the instance's first override.</returns>
    private bool TryReplace(string key, List<Part> parts, Component component, ReadOnlyMemory<byte> source)
    {
        var original = component.Find("RECURRENCE-ID")!;
        var (instance, revision) = ($"{key} {original.Parameter("TZID")}:{original.Value.Trim()}", EventVersion.RevisionOf(component));
        if (_overrides.TryAdd(instance, (parts.Count, revision)))
            return false;
        var known = _overrides[instance];
        if (known.Revision.CompareTo(revision) >= 0)
            return true;
        _overrides[instance] = (known.Place, revision);
        parts[known.Place] = new Part(source, ZonesOf(component), IsMaster: false, EventDates.AreFloating(component));
        return true;
    }

    /// <summary>Omits each series that a truncated file leaves incomplete, because a later import of the whole file would keep the incomplete one.</summary>
    /// <param name="uid">The UID line of the series whose override is cut off; empty if there is none.</param>
    public void LeaveOutParts(ReadOnlyMemory<byte> uid)
    {
        foreach (var parts in _objects.Values)
        {
            if (parts.Exists(part => part.IsMaster) && (uid.IsEmpty || !parts.Exists(part => part.Source.Span.IndexOf(uid.Span) >= 0)))
                continue;
            remark?.Invoke($"{ForeignName.Of(parts[0].Source.Span)} is left out, since a part of it is missing.");
            parts.Clear();
        }

        if (_hasSeries)
            remark?.Invoke("Repeated events may lack exceptions, since the file ends in the middle. Undo the import before you import the whole file.");
    }

    /// <summary>Writes one body for each object.</summary>
    public IEnumerable<byte[]> Write()
    {
        foreach (var parts in _objects.Values.Where(parts => parts.Count > 0))
        {
            var output = new ArrayBufferWriter<byte>();
            ContentLineWriter.Write(output, "BEGIN:VCALENDAR");
            if (!_hasVersion)
                ContentLineWriter.Write(output, "VERSION:2.0");
            output.Write(_properties.WrittenSpan);
            var zones = parts.SelectMany(part => part.Zones).Distinct().ToList();
            foreach (var zone in zones)
            {
                if (_zones.TryGetValue(zone, out var source))
                    ContentLineWriter.WriteSource(output, source.Span);
            }

            var floating = parts.Exists(part => part.IsFloating) ? _floatingZone : null;
            if (floating is not null && !zones.Contains(floating))
                WriteZone(output, floating, parts.First(part => part.IsFloating));
            foreach (var part in parts)
            {
                if (floating is not null && part.IsFloating)
                    EventDates.WriteInZone(output, ComponentReader.Read(part.Source), floating);
                else
                    ContentLineWriter.WriteSource(output, part.Source.Span);
            }

            ContentLineWriter.Write(output, "END:VCALENDAR");
            yield return output.WrittenSpan.ToArray();
        }
    }

    private void WriteZone(ArrayBufferWriter<byte> output, string zone, Part first)
    {
        if (_zones.TryGetValue(zone, out var source))
        {
            ContentLineWriter.WriteSource(output, source.Span);
            return;
        }

        const int Usual = 2000;
        var start = ComponentReader.Read(first.Source).Find("DTSTART")?.Value.Trim();
        var year = int.TryParse(start is { Length: >= 4 } ? start[..4] : null, NumberStyles.None, CultureInfo.InvariantCulture, out var written) ? Math.Clamp(written, 1970, 2100) : Usual;
        if (!_definitions.TryGetValue(year, out var definition))
            _definitions.Add(year, definition = ZoneDefinition.Write(zone, year) ?? []);
        foreach (var line in definition)
            ContentLineWriter.WriteFolded(output, line);
    }

    /// <summary>Whether an event can keep its UID: the UID is unused, or belongs to another version of the event. The newer version is kept.</summary>
    private bool TryTakePlace(string key, Component component, ReadOnlyMemory<byte> source)
    {
        if (!_objects.TryGetValue(key, out var parts) || parts.FindIndex(part => part.IsMaster) is not (>= 0 and var index) || parts[index].Source.Span.SequenceEqual(source.Span))
            return true;

        // Without this limit, one event of megabytes would be parsed again for each of thousands with the same UID.
        const int MaximumLength = 64 * 1024;
        if (parts[index].Source.Length > MaximumLength || EventVersion.FindNewer(ComponentReader.Read(parts[index].Source), component) is not { } newer)
            return false;
        if (newer == component)
            parts[index] = new Part(source, ZonesOf(component), IsMaster: true, EventDates.AreFloating(component));
        remark?.Invoke($"{ForeignName.Of(source.Span)} is there in two versions, of which the newer one was taken.");
        return true;
    }

    private static string? FindName(ReadOnlyMemory<byte> line)
    {
        var name = line.Span[..Math.Max(0, line.Span.IndexOfAny(";:"u8))];
        try
        {
            return Ascii.EqualsIgnoreCase(name, "X-WR-CALNAME"u8) || Ascii.EqualsIgnoreCase(name, "NAME"u8)
                ? CalendarFile.CleanName(new ContentLineReader(line).Read()?.Text)
                : null;
        }
        catch (ContentFormatException)
        {
            return null;
        }
    }

    private static Component? TryRead(ReadOnlyMemory<byte> source)
    {
        try
        {
            return ComponentReader.Read(source);
        }
        catch (ContentFormatException)
        {
            return null;
        }
    }

    private Component? TryJoin(ref ReadOnlyMemory<byte> source)
    {
        var (joined, first) = BrokenLines.Join(source.Span);
        if (first is null || TryRead(joined) is not { } component)
            return null;
        source = joined;
        remark?.Invoke($"{ForeignName.Of(joined)} is malformed, and was read as it may be meant, near \"{first}\".");
        return component;
    }

    private static IReadOnlyCollection<string> ZonesOf(Component component)
    {
        HashSet<string>? zones = null;
        foreach (var line in component.Lines)
        {
            if (line.Parameter("TZID") is { } zone)
                (zones ??= []).Add(EscapedText.Resolve(zone));
        }

        foreach (var inner in component.Components)
        {
            if (ZonesOf(inner) is { Count: > 0 } more)
                (zones ??= []).UnionWith(more);
        }

        return (IReadOnlyCollection<string>?)zones ?? NoZones;
    }

    private sealed record Part(ReadOnlyMemory<byte> Source, IReadOnlyCollection<string> Zones, bool IsMaster, bool IsFloating);
}
