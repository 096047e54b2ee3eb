using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Clustering.Documents;

/// <summary>Encodes any text as one segment of a blob key. Different texts get different segments.</summary>
internal static class KeyText
{
    /// <summary>The maximum length of a segment, in characters. A longer one is replaced by the text's hash.</summary>
    public const int MaximumLength = 120;

    private const char Escape = '=';
    private const char HashMark = '~';

    /// <summary>Escapes the characters that a key cannot contain.</summary>
    public static string Of(string text)
    {
        var part = new StringBuilder(text.Length);
        foreach (var octet in Encoding.UTF8.GetBytes(text))
        {
            if (char.IsAsciiLetterOrDigit((char)octet) || octet is (byte)'-' or (byte)'_' or (byte)'.' or (byte)'@' or (byte)'+')
                part.Append((char)octet);
            else
                part.Append(Escape).Append(octet.ToString("x2", System.Globalization.CultureInfo.InvariantCulture));
        }

        // Both '=' and '~' are escaped above, so no escaped text can equal the hashed form of another.
        if (part.Length is > 0 and <= MaximumLength)
            return part.ToString();
        return HashMark + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
    }

    /// <summary>Decodes a segment; <see langword="null"/> if it is a hash.</summary>
    public static string? TryRead(string part)
    {
        if (part.StartsWith(HashMark))
            return null;
        var octets = new List<byte>(part.Length);
        for (var index = 0; index < part.Length; index++)
        {
            if (part[index] != Escape)
            {
                octets.Add((byte)part[index]);
                continue;
            }

            octets.AddRange(Convert.FromHexString(part.AsSpan(index + 1, 2)));
            index += 2;
        }

        return Encoding.UTF8.GetString([.. octets]);
    }
}
