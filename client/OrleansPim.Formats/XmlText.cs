using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace OrleansPim.Formats;

/// <summary>Checks for characters that XML forbids even in valid UTF-8 (XML 1.0 section 2.2).</summary>
internal static class XmlText
{
    private static readonly SearchValues<byte> Forbidden =
        SearchValues.Create([0, 1, 2, 3, 4, 5, 6, 7, 8, 11, 12, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31]);

    /// <summary>Whether a text can be embedded in an XML response. One forbidden character would make the whole response unparsable.</summary>
    public static bool IsCarried(ReadOnlySpan<byte> utf8) =>
        !utf8.ContainsAny(Forbidden) && (Ascii.IsValid(utf8) || (Utf8.IsValid(utf8) && utf8.IndexOf("\uFFFE"u8) < 0 && utf8.IndexOf("\uFFFF"u8) < 0));
}
