using System.Globalization;
using System.Text;

namespace OrleansPim.Formats.Charsets;

/// <summary>Decodes legacy text, and converts property values of vCard 2.1 to those of version 3.0.</summary>
internal static class LegacyText
{
    private const string Escaped = "\\;,nN";

    /// <summary>Decodes a value in the encoding that its property names, or else in that of its file.</summary>
    /// <param name="bytes">The value.</param>
    /// <param name="charset">The property's <c>CHARSET</c>; <see langword="null"/> if it has none.</param>
    /// <param name="file">The file's encoding.</param>
    /// <exception cref="ContentFormatException">The value contradicts its property. No choice of an encoding can repair that.</exception>
    /// <exception cref="DecoderFallbackException">The value is not in the file's encoding.</exception>
    public static string Decode(byte[] bytes, string? charset, Encoding file)
    {
        if (StrictText.Find(charset) is not { } named)
            return file.GetString(bytes);
        try
        {
            return named.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            throw new ContentFormatException($"A value is not {named.WebName.ToUpperInvariant()}, although its CHARSET says so.");
        }
    }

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
