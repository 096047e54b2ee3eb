using OrleansPim.Formats.Fields;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>What the lines of a contact, an event or a task say, without bookkeeping and regardless of their encoding and order.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class ItemValues
{
    /// <summary>The most details that are read of one value or property: a line may have millions.</summary>
    private const int MaximumDetails = 200;

    private static readonly HashSet<string> Bookkeeping =
        ["UID", "VERSION", "PRODID", "REV", "DTSTAMP", "CREATED", "LAST-MODIFIED", "SEQUENCE", "PROFILE", "CLIENTPIDMAP", "ACKNOWLEDGED", "X-WR-ALARMUID"];

    // The beginnings of the extensions in which calendar programs keep their own state.
    private static readonly string[] ProgramState = ["X-MOZ-", "X-MICROSOFT-CDO-", "X-MS-OLK-", "X-LIC-", "X-EVOLUTION-", "X-APPLE-TRAVEL-ADVISORY"];

    // The parameters that say how a value is written, that refer to other lines, or that are read in another way.
    private static readonly HashSet<string> Unlisted =
        ["ENCODING", "CHARSET", "VALUE", "MEDIATYPE", "X-APPLE-OMIT-YEAR", "PID", "ALTID", "TYPE", "TZID", "PARTSTAT"];

    // What programs write for a value without a kind or a label.
    private static readonly HashSet<string> Defaults = ["", "TYPE=INTERNET", "TYPE=VOICE", "_$!<Other>!$_", "_$!<HomePage>!$_"];

    private readonly ILookup<(string Occurrence, string Property, string Text), ContentLine> _values;
    private readonly ILookup<(string Occurrence, string Property), ContentLine> _properties;
    private readonly Dictionary<(string Occurrence, string Property), HashSet<string>> _details = [];
    private readonly GroupLabels _labels;

    public ItemValues(Component root)
    {
        var lines = LinesOf(root).Where(one => Counts(one.Line)).ToList();
        _values = lines.ToLookup(one => (one.Occurrence, one.Property, TextOf(one.Line)), one => one.Line);
        _properties = lines.ToLookup(one => (one.Occurrence, one.Property), one => one.Line);
        _labels = new GroupLabels(root);
    }

    /// <summary>The values that another version lacks or has with fewer details, by property.</summary>
    public ILookup<string, DifferingValue> Except(ItemValues other)
    {
        var lacking = new List<(string Property, DifferingValue Value)>();
        foreach (var lines in _values)
        {
            var (occurrence, property, text) = lines.Key;
            var isShared = other._values.Contains(lines.Key);

            // A detail that the value's replacement has as well is not lost.
            var known = isShared ? other.DetailsOf(other._values[lines.Key]) : other.DetailsOf(occurrence, property);
            var details = string.Join(", ", DetailsOf(lines).Where(detail => !known.Contains(detail)));
            if (!isShared || details.Length > 0)
                lacking.Add((property, new DifferingValue(occurrence, text, details, isShared)));
        }

        return lacking.ToLookup(one => one.Property, one => one.Value);
    }

    private static IEnumerable<(string Occurrence, string Property, ContentLine Line)> LinesOf(Component root)
    {
        if (root.Name == VCard.ComponentName)
            return root.Lines.Select(line => (string.Empty, line.Name, line));
        return from instance in root.Components
               where instance.Name != "VTIMEZONE"
               let occurrence = ItemTitle.Shorten(LineText.Of(instance.Find("RECURRENCE-ID")))
               from part in WithParts(instance)
               let prefix = ReferenceEquals(part, instance) ? string.Empty : $"{ItemTitle.Shorten(part.Name)} "
               from line in part.Lines
               where !Array.Exists(ProgramState, start => line.Name.StartsWith(start, StringComparison.Ordinal))
               select (occurrence, line.Name == "TRIGGER" ? line.Name : prefix + line.Name, line);
    }

    private static IEnumerable<Component> WithParts(Component component) => component.Components.SelectMany(WithParts).Prepend(component);

    private static bool Counts(ContentLine line) => line.Name switch
    {
        "X-ABLABEL" when line.Group.Length > 0 => false,
        "KIND" => !line.Value.Equals("individual", StringComparison.OrdinalIgnoreCase),
        "ACTION" => line.Value != "DISPLAY",
        _ => !Bookkeeping.Contains(line.Name) && ContactFields.SaysSomething(line),
    };

    /// <summary>A time includes its zone, and a guest the answer.</summary>
    private static string TextOf(ContentLine line) =>
        (line.Parameter("TZID") ?? line.Parameter("PARTSTAT")) is { } detail ? $"{LineText.Of(line)} ({detail})" : LineText.Of(line);

    private HashSet<string> DetailsOf(string occurrence, string property)
    {
        if (!_details.TryGetValue((occurrence, property), out var details))
            _details[(occurrence, property)] = details = DetailsOf(_properties[(occurrence, property)]);
        return details;
    }

    private HashSet<string> DetailsOf(IEnumerable<ContentLine> lines) => [.. lines.SelectMany(DetailsOfLine).Take(MaximumDetails)];

    private IEnumerable<string> DetailsOfLine(ContentLine line)
    {
        // The type of a picture is its format.
        var types = line.Name is "PHOTO" or "LOGO" or "SOUND" ? [] : LineText.TypesOf(line).Select(type => type == "PREF" ? "PREF=1" : $"TYPE={type}");
        var others = line.Parameters.Where(parameter => parameter.Values.Count > 0 && !Unlisted.Contains(parameter.Name))
            .Select(parameter => $"{parameter.Name}={string.Join(',', parameter.Values)}");
        var label = line.Group.Length == 0 ? string.Empty : ItemTitle.Shorten(_labels.Of(line));
        return types.Concat(others).Prepend(label).Where(detail => !Defaults.Contains(detail));
    }
}
