using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Charsets;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Rewrites one property of a vCard 2.1 or vCalendar 1.0 as one of version 3.0 (RFC 2426) or 2.0. None is left out, whether its name is known or not.</summary>
internal static class LegacyLine
{
    private static readonly HashSet<string> Texts = ["FN", "NOTE", "TITLE", "ROLE", "NICKNAME", "LABEL", "SORT-STRING", "SUMMARY", "DESCRIPTION", "LOCATION"];
    private static readonly HashSet<string> Lists = ["N", "ADR", "ORG"];
    private static readonly SearchValues<char> Base64 = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/= \t");

    /// <summary>Reads the next property with all its lines, and rewrites it.</summary>
    /// <param name="card">The lines that are left.</param>
    /// <returns>Not folded; <see langword="null"/> at the end.</returns>
    /// <exception cref="ContentFormatException">A line has no name and value.</exception>
    /// <exception cref="DecoderFallbackException">The property is not in the file's encoding.</exception>
    public static string? Read(LegacyLines card)
    {
        var line = card.Read();
        while (line is not null && string.IsNullOrWhiteSpace(line))
            line = card.Read();
        if (line is null)
            return null;

        // Phones also encode the custom label of a number as quoted-printable, so the part before the colon may span several lines.
        if (!line.Contains(':', StringComparison.Ordinal))
            line = ReadQuoted(card, line);
        var colon = line.IndexOf(':', StringComparison.Ordinal);
        if (colon <= 0)
            throw new ContentFormatException("A line of the card has no name and value.");
        var header = LegacyHeader.Read(card.FileEncoding.GetString(Encoding.Latin1.GetBytes(line[..colon])));
        var value = ReadValue(card, line[(colon + 1)..], header);
        if (header.Name == "VERSION")
            return "VERSION:3.0";
        if (header.IsBase64 && (Texts.Contains(header.Name) || Lists.Contains(header.Name)))
            return $"{header with { Encoding = string.Empty }}:{Rewrite(header, Encoding.Latin1.GetString(Decode(value)), card.FileEncoding)}";
        return header.IsBase64
            ? $"{header}:{string.Concat(value.Where(character => !char.IsWhiteSpace(character)))}"
            : $"{header}:{Rewrite(header, value, card.FileEncoding)}";
    }

    /// <summary>Decodes a text that a phone has written in Base64. A value that is not valid Base64 stays as it is.</summary>
    private static byte[] Decode(string value)
    {
        var bytes = new byte[value.Length];
        return Convert.TryFromBase64String(value, bytes, out var length) ? bytes[..length] : Encoding.Latin1.GetBytes(value);
    }

    private static string ReadValue(LegacyLines card, string first, LegacyHeader header)
    {
        if (header.IsQuotedPrintable)
            return ReadQuoted(card, first);
        var value = new StringBuilder(first);

        // Unlike in later versions, the leading space of a continuation line belongs to the value. Many phones continue Base64 without that space.
        while (card.Peek() is { Length: > 0 } next && (next[0] is ' ' or '\t' || (header.IsBase64 && !next.AsSpan().ContainsAnyExcept(Base64))))
            value.Append(card.Read());
        return value.ToString();
    }

    /// <summary>Joins quoted-printable lines: one that ends in = continues in the next.</summary>
    private static string ReadQuoted(LegacyLines card, string first)
    {
        var text = new StringBuilder(first);
        while (text.Length > 0 && text[^1] == '=' && card.Read() is { } next)
            text.Remove(text.Length - 1, 1).Append(next);
        return text.ToString();
    }

    private static string Rewrite(LegacyHeader header, string value, Encoding file)
    {
        var isList = Lists.Contains(header.Name);

        // An encoded semicolon (=3B) is text. It gets a backslash (=5C), or it would separate parts after decoding.
        if (isList && header.IsQuotedPrintable)
            value = value.Replace("=3B", "=5C=3B", StringComparison.OrdinalIgnoreCase);
        var bytes = Encoding.Latin1.GetBytes(value);
        var text = LegacyText.Decode(header.IsQuotedPrintable ? LegacyText.Unquote(bytes) : bytes, header.Charset, file);
        if (isList || Texts.Contains(header.Name))
            text = LegacyText.Escape(text, isList);
        return text.ReplaceLineEndings("\\n");
    }
}

/// <summary>What stands before the colon of a property of a vCard 2.1.</summary>
/// <param name="Name">Upper case, without its group.</param>
/// <param name="Full">With its group, as it was written.</param>
/// <param name="Parameters">Those that version 3.0 has as well, as it writes them.</param>
/// <param name="Encoding">Upper case; empty if the value is text.</param>
/// <param name="Charset">Of the value; <see langword="null"/> if none is named.</param>
internal sealed partial record LegacyHeader(string Name, string Full, string Parameters, string Encoding, string? Charset)
{
    public bool IsQuotedPrintable => Encoding == "QUOTED-PRINTABLE";

    public bool IsBase64 => Encoding is "BASE64" or "B";

    /// <summary>Parses a header. A bare parameter is a type (<c>TEL;HOME:</c>), unless it names an encoding.</summary>
    /// <exception cref="ContentFormatException">It has more parameters than a line of version 3.0 can hold.</exception>
    public static LegacyHeader Read(string text)
    {
        const int MaximumTokens = ContentLineReader.MaximumParameters + ContentLineReader.MaximumValues;
        if (text.AsSpan().Count(';') > MaximumTokens)
            throw new ContentFormatException($"A line is limited to {MaximumTokens} parameters.");
        var tokens = text.Split(';');
        var types = new List<string>();
        var others = new StringBuilder();
        var (encoding, charset) = (string.Empty, (string?)null);
        foreach (var token in tokens.Skip(1).Select(token => token.Trim()).Where(token => token.Length > 0))
        {
            var parts = token.Split('=', 2);
            var name = parts[0].ToUpperInvariant();
            if (Label().Match(token) is { Success: true } label)
                types.Add(Quote($"X-{Unquote(label.Groups[2].Value, label.Groups[1].Value)}"));
            else if (parts.Length == 1 && name is "QUOTED-PRINTABLE" or "BASE64" or "8BIT" or "7BIT")
                encoding = name;
            else if (parts.Length == 1 || !name.All(character => char.IsAsciiLetterOrDigit(character) || character == '-'))
                types.Add(Quote(token));
            else if (name == "ENCODING")
                encoding = parts[1].ToUpperInvariant();
            else if (name == "CHARSET")
                charset = parts[1];
            else if (name == "TYPE")
                types.Add(parts[1]);
            else
                others.Append(';').Append(name).Append('=').Append(name == "VALUE" && parts[1].Equals("URL", StringComparison.OrdinalIgnoreCase) ? "uri" : Quote(parts[1]));
        }
        if (types.Count > 0)
            others.Insert(0, $";TYPE={string.Join(',', types)}");
        var full = tokens[0].Trim();
        return new LegacyHeader(full[(full.LastIndexOf('.') + 1)..].ToUpperInvariant(), full, others.ToString(), encoding, charset);
    }

    /// <summary>As version 3.0 writes it.</summary>
    public override string ToString() => Full + Parameters + (IsBase64 ? ";ENCODING=b" : string.Empty);

    private static string Quote(string value) => value.AsSpan().ContainsAny(",;:") ? $"\"{value.Replace("\"", string.Empty, StringComparison.Ordinal)}\"" : value;

    private static string Unquote(string label, string charset) =>
        string.Concat(LegacyText.Decode(LegacyText.Unquote(System.Text.Encoding.Latin1.GetBytes(label)), charset, StrictText.Utf8).Where(character => !char.IsControl(character)));

    /// <summary>Android's form of a custom label for a number, if the label is not ASCII.</summary>
    [GeneratedRegex(@"^X-CUSTOM\(CHARSET=([^,()]+),ENCODING=QUOTED-PRINTABLE,(.*)\)$", RegexOptions.IgnoreCase)]
    private static partial Regex Label();
}

/// <summary>Reads the lines of a vCard 2.1 or vCalendar 1.0 with lookahead, because often only the next line shows where a property ends.</summary>
/// <param name="card">Read as Latin-1: each property can have a character set of its own.</param>
internal sealed class LegacyLines(byte[] card) : IDisposable
{
    private readonly StringReader _lines = new(Encoding.Latin1.GetString(card));
    private string? _next;

    /// <summary>The encoding of the values that name none.</summary>
    public Encoding FileEncoding { get; init; } = StrictText.Utf8;

    /// <summary>Whether the file has a given line, such as <c>VERSION:2.1</c>. An indented line does not count: it may continue a folded note.</summary>
    public static bool Say(ReadOnlySpan<byte> file, ReadOnlySpan<byte> property)
    {
        foreach (var line in file.Split((byte)'\n'))
        {
            if (Ascii.EqualsIgnoreCase(file[line].Trim(" \t\r"u8), property) && !file[line].StartsWith(" "u8) && !file[line].StartsWith("\t"u8))
                return true;
        }
        return false;
    }

    /// <returns><see langword="null"/> at the end.</returns>
    public string? Peek() => _next ??= _lines.ReadLine();

    /// <inheritdoc cref="Peek"/>
    public string? Read()
    {
        var line = Peek();
        _next = null;
        return line;
    }

    public void Dispose() => _lines.Dispose();
}
