using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace OrleansPim.Formats.Charsets;

/// <summary>Decodes legacy text, and converts property values of vCard 2.1 to those of version 3.0.</summary>
internal static class LegacyText
{
    private const string Escaped = "\\;,nN";

    /// <summary>Decodes bytes in the property's character set, or else as UTF-8. Invalid bytes are decoded in the legacy character set.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="charset">The character set that the property declares; <see langword="null"/> if it declares none.</param>
    /// <param name="old">The file's legacy character set.</param>
    public static string Decode(byte[] bytes, string? charset, Encoding old)
    {
        if (charset is not null && CodePages.Find(charset) is { } named && (named is not UTF8Encoding || Utf8.IsValid(bytes)))
            return named.GetString(bytes);
        if (IsUtf8(bytes, old))
            return Encoding.UTF8.GetString(bytes);

        // Double-byte text cannot be decoded byte by byte. It is decoded whole, unless that yields replacement characters ('?').
        if (IsEastern(old) && old.GetString(bytes) is var whole && whole.Count(letter => letter == '?') == bytes.Count(unit => unit == '?'))
            return whole;

        // Decodes character by character, so that one invalid byte does not spoil UTF-8 text. If invalid bytes outnumber the multi-byte characters,
        // the whole text is taken as legacy, because two legacy letters may look like one UTF-8 character.
        var text = new StringBuilder(bytes.Length);
        var (strays, others) = (0, 0);
        for (ReadOnlySpan<byte> rest = bytes; !rest.IsEmpty;)
        {
            var isUtf8 = Rune.DecodeFromUtf8(rest, out var rune, out var length) == OperationStatus.Done;
            text.Append(isUtf8 ? rune.ToString() : old.GetString(rest[..1]));
            strays += isUtf8 ? 0 : 1;
            others += isUtf8 && length > 1 ? 1 : 0;
            rest = rest[(isUtf8 ? length : 1)..];
        }

        return strays > others ? old.GetString(bytes) : text.ToString();
    }

    /// <summary>Whether a text is UTF-8. A double-byte East Asian word can look like two-byte UTF-8, but would have three-byte characters in UTF-8.</summary>
    /// <param name="bytes">The text.</param>
    /// <param name="old">The file's legacy character set.</param>
    public static bool IsUtf8(ReadOnlySpan<byte> bytes, Encoding old) =>
        Utf8.IsValid(bytes) && (!IsEastern(old) || bytes.IndexOfAnyInRange((byte)0xE0, (byte)0xFF) >= 0 || Ascii.IsValid(bytes) || HasAccents(bytes));

    /// <summary>Whether a non-ASCII character is next to an ASCII letter, as in an accented name. Such a property may be UTF-8 in any file.</summary>
    private static bool HasAccents(ReadOnlySpan<byte> text)
    {
        while (text.IndexOfAnyInRange((byte)0x80, (byte)0xFF) is >= 0 and var begin)
        {
            var length = text[begin..].IndexOfAnyInRange((byte)0, (byte)0x7F) is >= 0 and var end ? end : text.Length - begin;
            if ((begin > 0 && char.IsAsciiLetter((char)text[begin - 1])) || (begin + length < text.Length && char.IsAsciiLetter((char)text[begin + length])))
                return true;
            text = text[(begin + length)..];
        }

        return false;
    }

    private static bool IsEastern(Encoding old) => !old.IsSingleByte && old is not (UTF8Encoding or UnicodeEncoding or UTF32Encoding);

    /// <summary>Decodes quoted-printable (RFC 2045 section 6.7). Invalid sequences stay unchanged.</summary>
    public static byte[] Unquote(byte[] value)
    {
        var length = 0;
        for (var position = 0; position < value.Length; position++)
        {
            if (value[position] == '=' && position + 2 < value.Length
                && byte.TryParse(value.AsSpan(position + 1, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var unit))
            {
                value[length++] = unit;
                position += 2;
            }
            else
            {
                value[length++] = value[position];
            }
        }
        return value[..length];
    }

    /// <summary>Escapes a text as version 3.0 asks for.</summary>
    /// <remarks>Version 2.1 defines only the escape <c>\;</c>. Phones also write the escapes of 3.0, so those are not escaped again.</remarks>
    /// <param name="text">The unfolded value.</param>
    /// <param name="isList">Whether semicolons separate the value's parts, and so stay unescaped.</param>
    public static string Escape(string text, bool isList)
    {
        var escaped = new StringBuilder(text.Length);
        for (var position = 0; position < text.Length; position++)
        {
            var character = text[position];
            if (character == '\\' && position + 1 < text.Length && Escaped.Contains(text[position + 1], StringComparison.Ordinal))
                escaped.Append(character).Append(text[++position]);
            else if (character is '\\' or ',' || (character == ';' && !isList))
                escaped.Append('\\').Append(character);
            else
                escaped.Append(character);
        }
        return escaped.ToString();
    }
}
