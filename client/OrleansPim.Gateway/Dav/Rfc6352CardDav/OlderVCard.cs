using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Dav.Rfc3253Reports;

namespace OrleansPim.Gateway.Dav.Rfc6352CardDav;

/// <summary>A contact in version 3.0 for whoever reads no other (RFC 6352 sections 5.1.1 and 10.4): macOS gives up a whole address book for one card of version 4.0.</summary>
/// <remarks>What is stored stays as it is, and so does its tag.</remarks>
internal sealed class OlderVCard : IBodySelection
{
    public static OlderVCard Instance { get; } = new();

    public ReadOnlyMemory<byte>? Apply(ReadOnlyMemory<byte> body)
    {
        // Most are people in that version already, and are not taken apart.
        if (VCardHeader.IsFirst(body.Span, "3.0"u8) && body.Span.IndexOf("KIND:"u8) < 0 && body.Span.IndexOf("kind:"u8) < 0)
            return body;
        try
        {
            var card = VCard.Read(body);
            return card.Version == "4.0" ? Write(card, body.Length) : WithPlainGroupName(card, body);
        }
        catch (ContentFormatException)
        {
            return body;
        }
    }

    /// <summary>Other programs, and the portal up to 0.4.0, store groups with a structured <c>N</c>. All other bytes stay.</summary>
    private static ReadOnlyMemory<byte> WithPlainGroupName(VCard card, ReadOnlyMemory<byte> body)
    {
        if (VCardMeaning.GroupNameOf(card.Lines) is not { } plain || card.Lines.FirstOrDefault(line => line.Name == "N") is not { } name
            || LineText.PartsOf(name) is [_])
        {
            return body;
        }

        var edit = new BodyEdit(body);
        edit.Replace(name, plain["N:".Length..]);
        return edit.ToArray();
    }

    private static ReadOnlyMemory<byte> Write(VCard card, int length)
    {
        var output = new ArrayBufferWriter<byte>(length);
        ContentLineWriter.Write(output, "BEGIN:VCARD");
        var lines = new OlderVCardLines(card.Lines);
        foreach (var line in card.Lines)
        {
            if (OlderVCardLines.FindData(line) is var (header, start))
            {
                ContentLineWriter.WriteFolded(output, header, line.Bytes.Span[start..]);
                continue;
            }

            foreach (var written in lines.Rewrite(line))
                ContentLineWriter.WriteFolded(output, written);
        }

        // It was optional for a while.
        if (!card.Lines.Any(line => line.Name == "N"))
        {
            var name = card.Lines.First(line => line.Name == "FN").Value.Replace(";", "\\;", StringComparison.Ordinal);
            ContentLineWriter.WriteFolded(output, VCardMeaning.GroupNameOf(card.Lines) ?? $"N:;{name};;;");
        }

        ContentLineWriter.Write(output, "END:VCARD");
        return output.WrittenMemory;
    }
}

/// <summary>Rewrites the properties of one vCard 4.0 (RFC 6350) as those of version 3.0 (RFC 2426), with the extensions that Apple's programs read where it has none.</summary>
/// <remarks>For one card; not thread-safe.</remarks>
internal sealed partial class OlderVCardLines(IReadOnlyList<ContentLine> lines)
{
    // What version 3.0 would not understand and what would hide the value from whoever does not.
    private static readonly HashSet<string> Dropped = ["PID", "ALTID", "SORT-AS", "MEDIATYPE", "INDEX", "LEVEL", "GEO", "TZ", "LABEL", "VALUE", "PREF", "TYPE"];

    private readonly HashSet<string> _single = [];
    private readonly HashSet<string> _groups = new(lines.Select(line => line.Group), StringComparer.OrdinalIgnoreCase);
    private readonly string? _groupName = VCardMeaning.GroupNameOf(lines);
    private int _labels;

    /// <summary>The property; several where its parts have become properties of their own, none where version 3.0 means the same without it.</summary>
    public IEnumerable<string> Rewrite(ContentLine line)
    {
        var value = line.Value;
        switch (line.Name)
        {
            case "VERSION":
                return ["VERSION:3.0"];
            case "FN" or "N" when !_single.Add(line.Name):
                // Others may be there in other languages.
                return [$"X-{line.Name}{ParametersOf(line)}:{value}"];
            case "N" when _groupName is not null:
                return [_groupName];
            case "N" when line.Parameter("SORT-AS") is { Length: > 0 } sorted:
                return [HeaderOf(line) + $":{value}", $"SORT-STRING:{ToText(sorted)}"];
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
                return [HeaderOf(line) + $":{value}", $"LABEL{ParametersOf(line)}:{ToText(label)}"];
            case var name when name.StartsWith("X-", StringComparison.Ordinal) && NewerVCardLines.Retired.Contains(name[2..]):
                return [$"{name[2..]}{ParametersOf(line)}:{value}"];
            default:
                return [$"{HeaderOf(line)}{(IsAddress(line) ? ";VALUE=uri" : string.Empty)}:{ValueOf(line)}"];
        }
    }

    /// <summary>What stands before the data of a picture, sound or key that is in the card itself, and where in the value that begins.</summary>
    /// <returns><see langword="null"/> if it is none.</returns>
    public static (string Header, int Start)? FindData(ContentLine line)
    {
        const int MaximumStart = 64;
        return line.Name is "PHOTO" or "LOGO" or "SOUND" or "KEY" && Binary().Match(Encoding.Latin1.GetString(line.Bytes.Span[..Math.Min(line.Bytes.Length, MaximumStart)])) is { Success: true } data
            ? ($"{HeaderOf(line)};ENCODING=b;TYPE={data.Groups["type"].Value.ToUpperInvariant()}:", data.Length)
            : null;
    }

    private static bool IsAddress(ContentLine line) => line.Name is "PHOTO" or "LOGO" or "SOUND" or "KEY" && line.Value.Contains(':', StringComparison.Ordinal);

    private static string ValueOf(ContentLine line) => line.Name switch
    {
        "TEL" when line.Value.StartsWith("tel:", StringComparison.OrdinalIgnoreCase) => line.Value[4..],
        "GEO" when line.Value.StartsWith("geo:", StringComparison.OrdinalIgnoreCase) => line.Value[4..].Replace(',', ';'),
        _ => line.Value,
    };

    private static string HeaderOf(ContentLine line) => VCardHeader.NameOf(line) + ParametersOf(line);

    private static string ParametersOf(ContentLine line, string? without = null)
    {
        var types = VCardHeader.TypesOf(line);
        var text = new StringBuilder(VCardHeader.ParameterOf(line.Parameter("PREF") == "1" ? types.Append("pref") : types));
        foreach (var parameter in line.Parameters.Where(parameter => !Dropped.Contains(parameter.Name) && parameter.Name != without))
            text.Append(';').Append(parameter.Name).Append('=').AppendJoin(',', parameter.Values.Select(value => LineHeader.Quote(Decode(value))));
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

    /// <summary>A date with what has to stand before it; <see langword="null"/> for a part of one, which version 3.0 has not.</summary>
    private static string? DateOf(ContentLine line) => VCardMeaning.DayOf(line) is not { } day ? null
        : FormattableString.Invariant($"{(day.Year is null ? $";{VCardMeaning.OmitYear}={Birthday.NoYear}" : string.Empty)};VALUE=date:{day.Date:yyyy-MM-dd}");

    /// <summary>Parameters of version 4.0 have escapes of their own (RFC 6868), and those of 3.0 have neither quotes nor lines.</summary>
    private static string Decode(string value) => Resolve(value).ReplaceLineEndings(" ").Replace('"', '\'');

    /// <summary>The same for a value, which may have both.</summary>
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

    [GeneratedRegex("^data:(?:[a-z]+/)?(?<type>[a-z0-9.+-]{1,32});base64,", RegexOptions.IgnoreCase)]
    private static partial Regex Binary();
}
