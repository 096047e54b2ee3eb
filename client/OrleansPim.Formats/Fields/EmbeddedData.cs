using System.Buffers.Text;
using System.Text;
using System.Text.RegularExpressions;

namespace OrleansPim.Formats.Fields;

/// <summary>Finds the Base64 text of a card's picture, sound or key. Programs escape the punctuation of a <c>data:</c> URI, or add parameters.</summary>
internal static partial class EmbeddedData
{
    private const int MaximumHeader = 1_024;

    /// <summary>The value, without a prefix such as <c>data:image/jpeg;base64,</c>.</summary>
    public static ReadOnlySpan<byte> TextOf(ContentLine? line) => line is null ? [] : line.Bytes.Span[(line.Bytes.Span.IndexOf((byte)',') + 1)..];

    /// <summary>The media subtype of a <c>data:</c> URI in capitals, such as <c>JPEG</c>; empty if it states none.</summary>
    /// <returns><see langword="null"/> if the value is no such URI with Base64 text.</returns>
    public static string? FindType(ContentLine line)
    {
        var text = TextOf(line);
        var header = Encoding.Latin1.GetString(line.Bytes.Span[..Math.Min(line.Bytes.Length - text.Length, MaximumHeader)]);
        if (Start().Match(header) is not { Success: true } start)
            return null;
        var isBase64 = header.Contains("base64", StringComparison.OrdinalIgnoreCase) || Base64.IsValid(text);
        return isBase64 ? start.Groups["type"].Value.ToUpperInvariant() : null;
    }

    /// <summary>Whether "data" follows a colon, even across folds. If not, no value of the body is such a URI.</summary>
    public static bool MayHaveUri(ReadOnlySpan<byte> body)
    {
        foreach (var range in body.Split((byte)':'))
        {
            if (StartsWithData(body[range]))
                return true;
        }

        return false;
    }

    private static bool StartsWithData(ReadOnlySpan<byte> text)
    {
        const int LowerCase = 0x20;
        foreach (var letter in "data"u8)
        {
            text = text.TrimStart(" \t\r\n"u8);
            if (text.IsEmpty || (text[0] | LowerCase) != letter)
                return false;
            text = text[1..];
        }

        return true;
    }

    [GeneratedRegex(@"^\s*data\\?:(?:[a-z]+/)?(?<type>[a-z0-9.+-]{0,32})", RegexOptions.IgnoreCase)]
    private static partial Regex Start();
}
