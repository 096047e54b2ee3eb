using System.Globalization;
using System.Text;

namespace OrleansPim.Grains.History;

/// <summary>Marks an earlier version of an event or task as newer than the present one (RFC 5545 sections 3.8.7.2 to 3.8.7.4). Pure.</summary>
/// <remarks>It edits the lines <c>SEQUENCE</c>, <c>DTSTAMP</c> and <c>LAST-MODIFIED</c>. Every other byte stays.</remarks>
internal static class EventStamps
{
    /// <summary>The most content lines that the gateway reads in one item.</summary>
    public const int MaximumLines = 20_000;

    // Only the start of a line is decoded. The lines that matter are much shorter.
    private const int MaximumDecodedBytes = 1024;

    private const string Sequence = "SEQUENCE", Stamp = "DTSTAMP", Modified = "LAST-MODIFIED";
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    /// <summary>Gives each component of the earlier version a <c>SEQUENCE</c> above all of both versions, and new time stamps.</summary>
    /// <param name="present">The stored body.</param>
    /// <param name="earlier">The body to restore, with the same UID.</param>
    /// <param name="now">In UTC.</param>
    /// <returns><see langword="null"/> if the <c>SEQUENCE</c> of no instance would fall, or if a body or the result has too many lines.</returns>
    public static byte[]? Raise(ReadOnlySpan<byte> present, ReadOnlySpan<byte> earlier, DateTime now)
    {
        var (stored, (restored, lineCount)) = (Read(present).Parts, Read(earlier));
        if (restored.Count == 0 || !WouldFall(SequencesOf(stored), SequencesOf(restored)))
            return null;
        var added = restored.Sum(part => part.Missing.Count());
        if (lineCount + added > MaximumLines)
            return null;

        // All components get the same SEQUENCE and stamp, because an exception must not look older than its series.
        List<Part> all = [.. stored, .. restored];
        var (sequence, stamp) = (Math.Min(all.Max(part => part.Number) + 1L, int.MaxValue).ToString(CultureInfo.InvariantCulture), StampAfter(all, now));
        using var output = new MemoryStream(earlier.Length + (added * 32));
        var position = 0;
        foreach (var (line, ending) in restored.SelectMany(part => part.Edits.Select(line => (line, part.Ending))))
        {
            output.Write(earlier[position..line.Start]);
            output.Write(Encoding.ASCII.GetBytes($"{line.Name}:{(line.Name == Sequence ? sequence : stamp)}{ending}"));
            position = line.End;
        }

        output.Write(earlier[position..]);
        return output.ToArray();
    }

    private static Dictionary<string, int> SequencesOf(List<Part> parts) =>
        parts.GroupBy(part => part.Instance).ToDictionary(same => same.Key, same => same.Max(part => part.Number));

    private static bool WouldFall(Dictionary<string, int> from, Dictionary<string, int> to)
    {
        return from.Keys.Union(to.Keys).Any(instance => At(to, instance) < At(from, instance));

        static int At(Dictionary<string, int> all, string instance) => all.GetValueOrDefault(instance, all.GetValueOrDefault(string.Empty));
    }

    // The new stamp is at least a second after all old ones, even those of a phone whose clock is ahead by less than a day.
    private static string StampAfter(List<Part> parts, DateTime now) => parts.SelectMany(part => part.Lines).Where(line => line.Name == Stamp)
        .Select(line => DateTime.TryParseExact(line.Value, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time) ? time : default)
        .Where(old => old < now.AddDays(1)).Select(old => old.AddSeconds(1)).Append(now).Max().ToString(TimeFormat, CultureInfo.InvariantCulture);

    /// <returns>No parts if the body has too many lines.</returns>
    private static (List<Part> Parts, int LineCount) Read(ReadOnlySpan<byte> body)
    {
        var (parts, depth, count) = (new List<Part>(), 0, 0);
        Part? open = null;
        for (var position = body.StartsWith("\uFEFF"u8) ? 3 : 0; position < body.Length;)
        {
            if (++count > MaximumLines)
                return ([], count);
            var line = ReadLine(body, position);
            position = line.End;
            if (line.Name == "BEGIN" && ++depth == 2)
                open = line.Value is "VEVENT" or "VTODO" or "VJOURNAL" ? new Part(body[..position].EndsWith("\r\n"u8) ? "\r\n" : "\n") : null;
            else if (line.Name is "BEGIN" or "END" || depth == 2)
                open?.Add(line);
            if (line.Name == "END" && --depth == 1 && open is not null)
            {
                parts.Add(open);
                open = null;
            }
        }

        return (parts, count);
    }

    private static Line ReadLine(ReadOnlySpan<byte> body, int start)
    {
        var end = start;
        do
            end = body[end..].IndexOf((byte)'\n') is >= 0 and var length ? end + length + 1 : body.Length;
        while (end < body.Length && body[end] is (byte)' ' or (byte)'\t');
        var text = Encoding.Latin1.GetString(body[start..Math.Min(end, start + MaximumDecodedBytes)]).Replace("\r", null, StringComparison.Ordinal)
            .Replace("\n ", null, StringComparison.Ordinal).Replace("\n\t", null, StringComparison.Ordinal).ToUpperInvariant();

        // A parameter may contain a colon. The values that are read here do not.
        return new Line(text[..Math.Max(text.AsSpan().IndexOfAny(':', ';'), 0)], text[(text.LastIndexOf(':') + 1)..].Trim(), start, end);
    }

    /// <summary>An unfolded content line in upper case, and its place in the body.</summary>
    private sealed record Line(string Name, string Value, int Start, int End);

    /// <summary>An event, a task or an exception of a series, without its alarms.</summary>
    private sealed class Part(string ending)
    {
        private static readonly string[] Required = [Sequence, Stamp];

        // Properties must come before the first alarm.
        private int? _propertiesEnd;

        public string Ending => ending;

        /// <summary>The <c>RECURRENCE-ID</c>; empty for the series.</summary>
        public string Instance { get; private set; } = string.Empty;

        public int Number { get; private set; }

        /// <summary>The lines to replace.</summary>
        public List<Line> Lines { get; } = [];

        /// <summary>The lines to add, each as an empty range.</summary>
        public IEnumerable<Line> Missing => Required.Where(name => !Lines.Exists(line => line.Name == name))
            .Select(name => new Line(name, string.Empty, _propertiesEnd!.Value, _propertiesEnd.Value));

        public IEnumerable<Line> Edits => Lines.Concat(Missing).OrderBy(line => line.Start);

        public void Add(Line line)
        {
            if (line.Name is "BEGIN" or "END")
                _propertiesEnd ??= line.Start;
            else if (line.Name == "RECURRENCE-ID")
                Instance = line.Value;
            else if (line.Name is Sequence or Stamp or Modified)
                Lines.Add(line);
            if (line.Name == Sequence && int.TryParse(line.Value, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number))
                Number = Math.Max(Number, number);
        }
    }
}
