using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Dav.Rfc3253Reports;

namespace OrleansPim.Gateway.Dav.Rfc6352CardDav;

/// <summary>Converts a vCard 3.0 to version 4.0 for clients that request it (RFC 6352 sections 5.1.1 and 10.4), such as DAVx5.</summary>
/// <remarks>The stored body and its ETag do not change.</remarks>
internal sealed class NewerVCard : IBodySelection
{
    public static NewerVCard Instance { get; } = new();

    public ReadOnlyMemory<byte>? Apply(ReadOnlyMemory<byte> body)
    {
        if (VCardHeader.IsFirst(body.Span, "4.0"u8))
            return body;
        try
        {
            var card = VCard.Read(body);
            return card.Version == "3.0" ? Write(card, body.Length) : body;
        }
        catch (ContentFormatException)
        {
            return body;
        }
    }

    private static ReadOnlyMemory<byte> Write(VCard card, int length)
    {
        var output = new ArrayBufferWriter<byte>(length);
        ContentLineWriter.Write(output, "BEGIN:VCARD");
        var lines = new NewerVCardLines(card.Lines);
        foreach (var line in card.Lines)
        {
            if (NewerVCardLines.FindData(line) is { } header)
                ContentLineWriter.WriteFolded(output, header, line.Bytes.Span);
            else if (lines.Rewrite(line) is { } written)
                ContentLineWriter.WriteFolded(output, written);
        }

        ContentLineWriter.Write(output, "END:VCARD");
        return output.WrittenMemory;
    }
}

/// <summary>Rewrites the properties of one vCard 3.0 (RFC 2426), with the extensions of Apple's programs, as those of version 4.0 (RFC 6350, appendix A).</summary>
/// <remarks>For one card; not thread-safe. Properties that version 4.0 lacks become X- extensions, which clients preserve when they save.</remarks>
internal sealed partial class NewerVCardLines
{
    /// <summary>Properties that version 4.0 removed. They get the prefix X-, which <see cref="OlderVCardLines"/> removes again.</summary>
    public static readonly IReadOnlySet<string> Retired = new HashSet<string> { "AGENT", "CLASS", "LABEL", "MAILER", "NAME" };

    // Parameters that are not copied, because version 4.0 expresses them differently or lacks them.
    private static readonly HashSet<string> Dropped = ["TYPE", "VALUE", "ENCODING", "CHARSET"];

    private static readonly HashSet<string> Binary = ["PHOTO", "LOGO", "SOUND", "KEY"];

    private readonly string? _sortAs;
    private readonly string? _groupName;
    private readonly ContentLine? _birthday;
    private readonly ContentLine? _anniversary;
    private readonly string? _anniversaryGroup;
    private readonly Dictionary<ContentLine, ContentLine> _labels = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<ContentLine> _placed;
    private readonly HashSet<string> _single = [];

    public NewerVCardLines(IReadOnlyList<ContentLine> lines)
    {
        _sortAs = lines.FirstOrDefault(line => line.Name == "SORT-STRING")?.Text;
        _groupName = VCardMeaning.GroupNameOf(lines);

        // Version 4.0 allows one of each. X-BDAY and X-ANNIVERSARY are what OlderVCardLines makes of values that version 3.0 lacks.
        var labelled = lines.Where(line => line is { Name: "X-ABLABEL", Group.Length: > 0, Value: VCardMeaning.AnniversaryLabel })
            .Select(line => line.Group).ToHashSet(StringComparer.OrdinalIgnoreCase);
        _birthday = Find("BDAY") ?? Find("X-BDAY");
        _anniversary = Find("ANNIVERSARY")
            ?? lines.FirstOrDefault(line => line.Name == "X-ABDATE" && labelled.Contains(line.Group) && VCardMeaning.DayOf(line) is not null)
            ?? lines.FirstOrDefault(line => line.Name == "X-ANNIVERSARY" && Birthday.Find(line) is null);
        _anniversaryGroup = _anniversary is { Name: "X-ABDATE", Group: var group } && lines.Count(line => IsIn(line, group)) == 2 ? group : null;

        // A label of other types stays a line of its own, because a parameter could not keep them.
        foreach (var (label, address) in AddressLabels.Pair(lines).Where(pair => AddressLabels.HaveSameTypes(pair.Label, pair.Address)))
            _labels.TryAdd(address, label);

        _placed = new HashSet<ContentLine>(_labels.Values, ReferenceEqualityComparer.Instance);

        ContentLine? Find(string name) => lines.FirstOrDefault(line => line.Name == name);
    }

    /// <summary>Converts one property; <see langword="null"/> if it is dropped or merged into another one.</summary>
    public string? Rewrite(ContentLine line)
    {
        var value = line.Value;
        return line.Name switch
        {
            "VERSION" => "VERSION:4.0",
            "PROFILE" => null,
            "SORT-STRING" => null,
            "N" when _groupName is not null => _groupName,
            "N" => Write(line, value, _single.Add("N") && _sortAs is not null ? $";SORT-AS={Quote(_sortAs)}" : string.Empty),
            "KIND" or "X-ADDRESSBOOKSERVER-KIND" => _single.Add("KIND") ? $"KIND:{value}" : null,
            "MEMBER" or "X-ADDRESSBOOKSERVER-MEMBER" => VCardMeaning.MemberOf(line) is var member && _single.Add(member) ? $"MEMBER:{member}" : null,
            "X-GENDER" when Gender().IsMatch(value) && _single.Add("GENDER") => $"GENDER:{value}",
            "X-ABLABEL" when IsIn(line, _anniversaryGroup) => null,
            _ when ReferenceEquals(line, _anniversary) => WriteDate("ANNIVERSARY", line),
            _ when line.Name == "BDAY" || ReferenceEquals(line, _birthday) => WriteDate("BDAY", line),
            _ when DateOf(line) is { } date => $"{VCardHeader.NameOf(line)}{ParametersOf(line, VCardMeaning.OmitYear)}:{date}",
            "REV" => Write(line, Moment().IsMatch(value) ? Shorten(value) + (value.Contains('T', StringComparison.Ordinal) ? string.Empty : "T000000Z") : value),
            "GEO" => Write(line, value.StartsWith("geo:", StringComparison.OrdinalIgnoreCase) ? value : $"geo:{value.Replace(';', ',')}"),
            "TZ" when Offset().IsMatch(value) => $"TZ;VALUE=utc-offset:{Shorten(value, keepsSign: true)}",
            "ADR" when _labels.GetValueOrDefault(line) is { } label => Write(line, value, $";LABEL={Quote(label.Text)}"),
            "LABEL" when _placed.Contains(line) => null,
            _ when Retired.Contains(line.Name) => $"X-{line.Name}{ParametersOf(line)}:{value}",
            _ => Write(line, value),
        };
    }

    /// <summary>For an embedded picture, sound or key, the text that precedes its Base64 data. Version 4.0 uses a <c>data:</c> URI.</summary>
    /// <returns><see langword="null"/> if the line has no embedded data.</returns>
    public static string? FindData(ContentLine line)
    {
        if (!Binary.Contains(line.Name) || line.Parameter("ENCODING")?.ToUpperInvariant() is not ("B" or "BASE64"))
            return null;
        var type = VCardHeader.TypesOf(line).FirstOrDefault()?.ToLowerInvariant();
        var media = line.Name switch
        {
            "SOUND" => $"audio/{type ?? "basic"}",
            "KEY" => $"application/{type ?? "octet-stream"}",
            _ => $"image/{(type is null or "jpg" ? "jpeg" : type)}",
        };
        return $"{VCardHeader.NameOf(line)}{ParametersOf(line)}:data:{media};base64,";
    }

    private static string Write(ContentLine line, string value, string more = "") => $"{VCardHeader.NameOf(line)}{ParametersOf(line)}{more}:{value}";

    private static string ParametersOf(ContentLine line, string? without = null)
    {
        var types = VCardHeader.TypesOf(line);
        var kept = types.Where(type => !type.Equals("PREF", StringComparison.OrdinalIgnoreCase)
            && !(line.Name == "EMAIL" && type.Equals("INTERNET", StringComparison.OrdinalIgnoreCase)));
        var text = new StringBuilder(Binary.Contains(line.Name) ? string.Empty : VCardHeader.ParameterOf(kept));
        if (types.Contains("PREF", StringComparer.OrdinalIgnoreCase))
            text.Append(";PREF=1");
        foreach (var parameter in line.Parameters.Where(parameter => !Dropped.Contains(parameter.Name) && parameter.Name != without))
            text.Append(';').Append(parameter.Name).Append('=').AppendJoin(',', parameter.Values.Select(Quote));
        return text.ToString();
    }

    /// <summary>The line's date in the format of version 4.0; <see langword="null"/> if the line has no date.</summary>
    private static string? DateOf(ContentLine line) => VCardMeaning.DayOf(line) switch
    {
        null => null,
        { Year: null } day => FormattableString.Invariant($"--{day.Date:MMdd}"),
        { } day => Moment().IsMatch(line.Value.Trim()) ? Shorten(line.Value) : FormattableString.Invariant($"{day.Date:yyyyMMdd}"),
    };

    private static string WriteDate(string name, ContentLine line) => DateOf(line) is { } date ? $"{name}:{date}"
        : PartOfDate().IsMatch(line.Value) ? $"{name}:{line.Value}"
        : $"{name};VALUE=text:{line.Value}";

    private static bool IsIn(ContentLine line, string? group) => line.Group.Equals(group, StringComparison.OrdinalIgnoreCase);

    /// <summary>Converts a time or an offset to the basic ISO 8601 format: no separators and no fractional seconds.</summary>
    private static string Shorten(string moment, bool keepsSign = false)
    {
        var text = moment.Trim();
        if (keepsSign)
            return text.Replace(":", string.Empty, StringComparison.Ordinal);
        var time = text.IndexOf('T', StringComparison.OrdinalIgnoreCase);
        var date = (time < 0 ? text : text[..time]).Replace("-", string.Empty, StringComparison.Ordinal);
        return time < 0 ? date : date + Fraction().Replace(text[time..], string.Empty).Replace(":", string.Empty, StringComparison.Ordinal).ToUpperInvariant();
    }

    /// <summary>Escapes (RFC 6868) and quotes a parameter value for version 4.0.</summary>
    private static string Quote(string value) => LineHeader.Quote(value.Replace("^", "^^", StringComparison.Ordinal).ReplaceLineEndings("^n").Replace("\"", "^'", StringComparison.Ordinal));

    [GeneratedRegex("^[0-9]{4}-?[0-9]{2}-?[0-9]{2}(?:T[0-9]{2}:?[0-9]{2}:?[0-9]{2}(?:[.,][0-9]{1,9})?(?:Z|[+-][0-9]{2}:?[0-9]{2})?)?$", RegexOptions.IgnoreCase)]
    private static partial Regex Moment();

    /// <summary>A year, a month or a day of the month alone (RFC 6350 section 4.3.1).</summary>
    [GeneratedRegex("^(?:[0-9]{4}(?:-[0-9]{2})?|---?[0-9]{2})$")]
    private static partial Regex PartOfDate();

    [GeneratedRegex("[.,][0-9]+")]
    private static partial Regex Fraction();

    [GeneratedRegex("^[+-][0-9]{2}:?[0-9]{2}$")]
    private static partial Regex Offset();

    [GeneratedRegex("^[MFONU]?(?:;.*)?$")]
    private static partial Regex Gender();
}
