using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Feeds;

/// <summary>The time zones of a file that merges many calendar objects: each name is defined once and has one meaning (RFC 5545 section 3.2.19).</summary>
/// <remarks>
/// Zones are resolved as in CalDAV queries. The time zone database defines those that it knows, because an object's own VTIMEZONE may be
/// missing, outdated or shortened. Not thread-safe.
/// </remarks>
internal sealed partial class PublishedZones
{
    // A zone is written at its first use, and older events may follow in the file, so every definition starts in this year.
    private const int FirstYear = 1971;

    private const int SuffixLength = 8;

    private readonly HashSet<string> _names = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, string> _namesByHash = new(StringComparer.Ordinal);

    /// <summary>Writes the definition of a zone unless the file has it already.</summary>
    /// <param name="output">The file, between two components.</param>
    /// <param name="id">The name that an object uses.</param>
    /// <param name="clock">What that name means in the object; <see langword="null"/> if it is unknown.</param>
    /// <returns>The zone's name in the file, which needs no quotes; <see langword="null"/> if the zone cannot be defined.</returns>
    public string? Define(ArrayBufferWriter<byte> output, string id, ILocalClock? clock) => clock switch
    {
        DatabaseClock known => DefineKnown(output, DatabaseClock.IsOfWindows(id) ? id : known.Zone.Id),
        ObservanceClock { Definition.Count: > 0 } own => DefineOwn(output, id, own.Definition),
        _ => null,
    };

    private string DefineKnown(ArrayBufferWriter<byte> output, string name)
    {
        if (_names.Add(name))
        {
            foreach (var line in ZoneDefinition.Write(name, FirstYear)!)
                ContentLineWriter.WriteFolded(output, line);
        }

        return name;
    }

    private string DefineOwn(ArrayBufferWriter<byte> output, string id, IReadOnlyList<Component> observances)
    {
        // Readers disagree about escapes and quotes in zone names, and look up whatever resembles a name of the database.
        var name = Punctuation().Replace(EscapedText.Resolve(id).Replace('/', '-'), string.Empty).Trim();
        var lines = observances.Select(LinesOf).OrderBy(one => string.Concat(one), StringComparer.Ordinal).SelectMany(one => one).ToList();
        var hash = ForeignUid.Of(Encoding.UTF8.GetBytes($"{name}\n{string.Join('\n', lines)}"));
        if (_namesByHash.TryGetValue(hash, out var known))
            return known;
        if (name.Length == 0 || DatabaseClock.Find(id) is not null || DatabaseClock.Find(name) is not null || _names.Contains(name))
            name = $"{name} {hash[..SuffixLength]}".Trim();
        while (!_names.Add(name))
            name += "-2";
        foreach (var line in (string[])["BEGIN:VTIMEZONE", $"TZID:{name}", .. lines, "END:VTIMEZONE"])
            ContentLineWriter.WriteFolded(output, line);
        return _namesByHash[hash] = name;
    }

    // Only what determines the offset, in a fixed order, so that two spellings of one definition are equal.
    private static string[] LinesOf(Component observance)
    {
        var kind = observance.Name == "DAYLIGHT" ? "DAYLIGHT" : "STANDARD";
        var lines = observance.Lines.Where(line => line.Name is "DTSTART" or "TZOFFSETFROM" or "TZOFFSETTO" or "RRULE").DistinctBy(line => line.Name)
            .Concat(observance.Lines.Where(line => line.Name == "RDATE")).Where(line => !string.IsNullOrWhiteSpace(line.Value))
            .Select(line => $"{line.Name}:{string.Join(';', line.Value.Trim().Split(';', 32).OrderBy(RankOf).ThenBy(part => part, StringComparer.Ordinal))}");
        return [$"BEGIN:{kind}", .. lines.Order(StringComparer.Ordinal), $"END:{kind}"];

        // FREQ must come first (RFC 5545 section 3.3.10).
        static int RankOf(string part) => part.StartsWith("FREQ=", StringComparison.OrdinalIgnoreCase) ? 0 : 1;
    }

    [GeneratedRegex(@"[,;:""\\^\p{Cc}]")]
    private static partial Regex Punctuation();
}
