using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Dav.Rfc3253Reports;

namespace OrleansPim.Gateway.Dav.Rfc6352CardDav;

/// <summary>
/// Converts a vCard 4.0 to version 3.0 for clients that read only 3.0 (RFC 6352 sections 5.1.1 and 10.4).
/// macOS stops syncing a whole address book if one card has version 4.0.
/// </summary>
/// <remarks>The stored body and its ETag do not change.</remarks>
internal sealed class OlderVCard : IBodySelection
{
    private readonly bool _keepsParameters;

    private OlderVCard(bool keepsParameters) => _keepsParameters = keepsParameters;

    public static OlderVCard Instance { get; } = new(keepsParameters: false);

    /// <summary>For lines that will be stored: also keeps the parameters that version 3.0 does not define.</summary>
    public static OlderVCard ForStoring { get; } = new(keepsParameters: true);

    public ReadOnlyMemory<byte>? Apply(ReadOnlyMemory<byte> body)
    {
        // Most cards already have version 3.0, are not groups and have no data: URI, so they need no parsing.
        var mayBeGroup = body.Span.IndexOf("KIND:"u8) >= 0 || body.Span.IndexOf("kind:"u8) >= 0;
        if (VCardHeader.IsFirst(body.Span, "3.0"u8) && !mayBeGroup && !EmbeddedData.MayHaveUri(body.Span))
            return body;
        try
        {
            var card = VCard.Read(body);
            return card.Version == "4.0" ? Write(card, body.Length) : Mend(card, body);
        }
        catch (Exception unreadable) when (unreadable is ContentFormatException or ItemTooLargeException)
        {
            return body;
        }
    }

    /// <summary>
    /// Rewrites what a card of version 3.0 has in a form that its clients do not read: a picture as a <c>data:</c> URI, and a group's structured <c>N</c>,
    /// as stored by other programs and the portal up to 0.4.0.
    /// </summary>
    private ReadOnlyMemory<byte> Mend(VCard card, ReadOnlyMemory<byte> body)
    {
        var edit = new BodyEdit(body, int.MaxValue);
        var name = card.Lines.FirstOrDefault(line => line.Name == "N");
        if (VCardMeaning.GroupNameOf(card.Lines) is { } plain && name is not null && LineText.PartsOf(name) is not [_])
            edit.Replace(name, plain["N:".Length..]);
        var lines = new OlderVCardLines(card.Lines, _keepsParameters);
        foreach (var line in card.Lines)
        {
            if (lines.FindData(line) is not var (header, start))
                continue;
            var output = new ArrayBufferWriter<byte>();
            ContentLineWriter.WriteFolded(output, header, line.Bytes.Span[start..]);
            edit.Replace(line, output.WrittenSpan.ToArray());
        }

        return edit.ToArray();
    }

    private ReadOnlyMemory<byte> Write(VCard card, int length)
    {
        var output = new ArrayBufferWriter<byte>(length);
        ContentLineWriter.Write(output, "BEGIN:VCARD");
        var lines = new OlderVCardLines(card.Lines, _keepsParameters);
        foreach (var line in card.Lines)
        {
            if (lines.FindData(line) is var (header, start))
            {
                ContentLineWriter.WriteFolded(output, header, line.Bytes.Span[start..]);
                continue;
            }

            foreach (var written in lines.Rewrite(line))
                ContentLineWriter.WriteFolded(output, written);
        }

        // N is optional in version 4.0, but required in 3.0.
        if (!card.Lines.Any(line => line.Name == "N"))
        {
            var name = card.Lines.First(line => line.Name == "FN").Value.Replace(";", "\\;", StringComparison.Ordinal);
            ContentLineWriter.WriteFolded(output, VCardMeaning.GroupNameOf(card.Lines) ?? $"N:;{name};;;");
        }

        ContentLineWriter.Write(output, "END:VCARD");
        return output.WrittenMemory;
    }
}

/// <summary>Rewrites the properties of one vCard 4.0 (RFC 6350) for version 3.0 (RFC 2426), using Apple's extensions for those that 3.0 lacks.</summary>
/// <remarks>For one card; not thread-safe.</remarks>
internal sealed partial class OlderVCardLines(IReadOnlyList<ContentLine> lines, bool keepsParameters)
{
    // Beside those that begin with X-, only these parameters are copied, because a 3.0 client may ignore or garble a value with one that it does not know.
    // The last two are not in RFC 2426, but Apple's programs and WhatsApp write them in version 3.0.
    private static readonly HashSet<string> Copied = ["LANGUAGE", "ENCODING", "CHARSET", "CONTEXT", "CALSCALE", "WAID"];

    // The parameters that version 3.0 expresses in another way, or that refer to other lines.
    private static readonly HashSet<string> Rewritten = ["TYPE", "PREF", "VALUE", "MEDIATYPE", "LABEL", "SORT-AS", "PID", "ALTID"];

    private readonly HashSet<string> _single = [];
    private readonly HashSet<string> _groups = new(lines.Select(line => line.Group), StringComparer.OrdinalIgnoreCase);
    private readonly string? _groupName = VCardMeaning.GroupNameOf(lines);
    private int _labels;

    /// <summary>Converts one property. Returns several lines if parts become separate properties, and none if version 3.0 does not need it.</summary>
    public IEnumerable<string> Rewrite(ContentLine line)
    {
        var value = line.Value;
        switch (line.Name)
        {
            case "VERSION":
                return ["VERSION:3.0"];
            case "FN" or "N" when !_single.Add(line.Name):
                // Version 4.0 allows further names in other languages. They become extensions.
                return [$"X-{line.Name}{ParametersOf(line)}:{value}"];
            case "N" when _groupName is not null:
                return [_groupName];
            case "N" when line.Parameter("SORT-AS") is { Length: > 0 } sorted:
                return [HeaderOf(line) + $":{ValueOf(line)}", $"SORT-STRING:{ToText(sorted)}"];
            case "KIND" or "X-ADDRESSBOOKSERVER-KIND" when !_single.Add("KIND"):
                return [];
            case "KIND":
                return value.Trim().ToUpperInvariant() switch
                {
                    "GROUP" => ["X-ADDRESSBOOKSERVER-KIND:group"],
                    "ORG" => ["X-ABShowAs:COMPANY"],
                    _ => [],
                };
            case "MEMBER" or "X-ADDRESSBOOKSERVER-MEMBER":
                return VCardMeaning.MemberOf(line) is var member && _single.Add(member) ? [$"X-ADDRESSBOOKSERVER-MEMBER:{member}"] : [];
            case "GENDER":
                return [$"X-GENDER:{value}"];
            case "BDAY":
                return [DateOf(line) is { } day ? $"BDAY{day}" : $"X-BDAY:{value}"];
            case "ANNIVERSARY":
                return DateOf(line) is { } date ? Label($"X-ABDATE{date}", VCardMeaning.AnniversaryLabel) : [$"X-ANNIVERSARY:{value}"];
            case var _ when DateOf(line) is { } other:
                return [$"{VCardHeader.NameOf(line)}{ParametersOf(line, VCardMeaning.OmitYear)}{other}"];
            case "RELATED" when line.Parameter("VALUE")?.ToUpperInvariant() == "TEXT":
                return Label($"X-ABRELATEDNAMES:{value}", line.Parameter("TYPE") ?? "other");
            case "ADR" when line.Parameter("LABEL") is { } label:
                return [HeaderOf(line) + $":{ValueOf(line)}", $"LABEL{ParametersOf(line)}:{ToText(label)}"];
            case var name when name.StartsWith("X-", StringComparison.Ordinal) && NewerVCardLines.Retired.Contains(name[2..]):
                return [$"{name[2..]}{ParametersOf(line)}:{value}"];
            default:
                return [$"{HeaderOf(line)}{(IsAddress(line) ? ";VALUE=uri" : string.Empty)}:{ValueOf(line)}"];
        }
    }

    /// <summary>For an embedded picture, sound or key, the 3.0 header and the offset of the Base64 data in the value.</summary>
    /// <returns><see langword="null"/> if the line has no embedded data.</returns>
    public (string Header, int Start)? FindData(ContentLine line)
    {
        if (line.Name is not ("PHOTO" or "LOGO" or "SOUND" or "KEY") || EmbeddedData.FindType(line) is not { } type)
            return null;
        var header = $"{VCardHeader.NameOf(line)}{ParametersOf(line, "ENCODING")};ENCODING=b";
        var isStated = type.Length == 0 || VCardHeader.TypesOf(line).Contains(type, StringComparer.OrdinalIgnoreCase);
        return (isStated ? $"{header}:" : $"{header};TYPE={type}:", line.Bytes.Length - EmbeddedData.TextOf(line).Length);
    }

    private static bool IsAddress(ContentLine line) => line.Name is "PHOTO" or "LOGO" or "SOUND" or "KEY" && line.Value.Contains(':', StringComparison.Ordinal);

    private static string ValueOf(ContentLine line) => line.Name switch
    {
        "TEL" when line.Value.StartsWith("tel:", StringComparison.OrdinalIgnoreCase) => line.Value[4..],
        "GEO" when line.Value.StartsWith("geo:", StringComparison.OrdinalIgnoreCase) => line.Value[4..].Replace(',', ';'),
        "N" when LineText.PartsOf(line).Count > BasicParts.OfName => string.Join(';', BasicParts.Of(line)),
        "ADR" when LineText.PartsOf(line).Count > BasicParts.OfAddress => string.Join(';', BasicParts.Of(line)),
        _ => line.Value,
    };

    private string HeaderOf(ContentLine line) => VCardHeader.NameOf(line) + ParametersOf(line);

    private string ParametersOf(ContentLine line, string? without = null)
    {
        var types = VCardHeader.TypesOf(line);
        var text = new StringBuilder(VCardHeader.ParameterOf(line.Parameter("PREF") == "1" ? types.Append("pref") : types));
        foreach (var parameter in line.Parameters.Where(parameter => parameter.Name != without))
        {
            // RFC 9554 has adopted this parameter from Apple.
            var name = parameter.Name == "SERVICE-TYPE" ? "X-SERVICE-TYPE" : parameter.Name;
            if (Copied.Contains(name) || name.StartsWith("X-", StringComparison.Ordinal) || (keepsParameters && !Rewritten.Contains(name)))
                text.Append(';').Append(name).Append('=').AppendJoin(',', parameter.Values.Select(value => LineHeader.Quote(Decode(value))));
        }

        return text.ToString();
    }

    private string[] Label(string property, string label)
    {
        string group;
        do
        {
            group = $"label{++_labels}";
        }
        while (_groups.Contains(group));
        return [$"{group}.{property}", $"{group}.X-ABLabel:{label}"];
    }

    /// <summary>The parameters and value of a date; <see langword="null"/> without a month and a day, which version 3.0 requires.</summary>
    private static string? DateOf(ContentLine line) => VCardMeaning.DayOf(line) is not { } day ? null
        : FormattableString.Invariant($"{(day.Year is null ? $";{VCardMeaning.OmitYear}={Birthday.NoYear}" : string.Empty)};VALUE=date:{day.Date:yyyy-MM-dd}");

    /// <summary>Unescapes a 4.0 parameter (RFC 6868) for a 3.0 parameter, which can contain neither double quotes nor line breaks.</summary>
    private static string Decode(string value) => Resolve(value).ReplaceLineEndings(" ").Replace('"', '\'');

    /// <summary>Converts a 4.0 parameter to a text value, which keeps its quotes and line breaks.</summary>
    private static string ToText(string value) => Escape(Resolve(value).Replace("\\", "\\\\", StringComparison.Ordinal)).ReplaceLineEndings("\\n");

    private static string Resolve(string value) => !value.Contains('^', StringComparison.Ordinal) ? value : Caret().Replace(value, escape => escape.Value[1] switch
    {
        'n' => "\n",
        '\'' => "\"",
        _ => "^",
    });

    private static string Escape(string text) => text.Replace(",", "\\,", StringComparison.Ordinal).Replace(";", "\\;", StringComparison.Ordinal);

    [GeneratedRegex(@"\^[n'^]")]
    private static partial Regex Caret();
}
