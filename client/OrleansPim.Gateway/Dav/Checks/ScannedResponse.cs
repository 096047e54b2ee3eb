using System.Buffers.Text;
using System.IO.Hashing;

namespace OrleansPim.Gateway.Dav.Checks;

/// <summary>One <c>response</c> element of a multistatus, found by searching its bytes. An XML parser would halve the rate of listings.</summary>
/// <remarks>
/// It knows the prefixes that the gateway writes. A client cannot imitate the end of an element with a property of its own: its text is escaped, its nested
/// elements have no prefix, and only a real response is followed by a line feed.
/// </remarks>
internal readonly ref struct ScannedResponse
{
    private readonly ReadOnlySpan<byte> _rest;

    private ScannedResponse(ReadOnlySpan<byte> element)
    {
        var start = element.IndexOf("<d:response><d:href>"u8);
        _rest = start < 0 ? default : element[(start + "<d:response><d:href>"u8.Length)..];
        Href = _rest[..Math.Max(_rest.IndexOf((byte)'<'), 0)];
        _rest = _rest[Href.Length..];
    }

    /// <summary>The address, as it is written.</summary>
    public ReadOnlySpan<byte> Href { get; }

    /// <summary>The status of the whole resource; 0 if it has properties instead.</summary>
    public int Status => _rest.StartsWith(StatusStart) && Utf8Parser.TryParse(_rest[StatusStart.Length..], out int status, out _) ? status : 0;

    /// <summary>Whether it has properties with the status 200.</summary>
    public bool HasProperties => Contains("</d:prop><d:status>HTTP/1.1 200 "u8);

    private static ReadOnlySpan<byte> StatusStart => "</d:href><d:status>HTTP/1.1 "u8;

    /// <summary>Takes the first response from some bytes, if it is complete.</summary>
    public static bool TryTake(scoped ref ReadOnlySpan<byte> bytes, out ScannedResponse response)
    {
        var end = bytes.IndexOf("</d:response>\n"u8);
        response = end < 0 ? default : new ScannedResponse(bytes[..end]);
        bytes = end < 0 ? bytes : bytes[(end + "</d:response>\n"u8.Length)..];
        return end >= 0;
    }

    /// <summary>Finds the text after the first occurrence of a start tag.</summary>
    public static bool TryFindText(ReadOnlySpan<byte> xml, scoped ReadOnlySpan<byte> tag, out ReadOnlySpan<byte> text)
    {
        var start = xml.IndexOf(tag);
        text = start < 0 ? default : xml[(start + tag.Length)..];
        text = text[..Math.Max(text.IndexOf((byte)'<'), 0)];
        return start >= 0;
    }

    /// <summary>Hashes the bytes that an XML parser makes of a text.</summary>
    /// <returns>0 if a parser would refuse the text or change its line ends.</returns>
    public static ulong HashText(ReadOnlySpan<byte> text)
    {
        if (text.Contains((byte)'\r'))
            return 0;
        var hash = new XxHash3();
        for (var entity = text.IndexOf((byte)'&'); entity >= 0; entity = text.IndexOf((byte)'&'))
        {
            var name = text[entity..][..(text[entity..].IndexOf((byte)';') + 1)];
            if (CharacterOf(name) is not { } character)
                return 0;
            hash.Append(text[..entity]);
            hash.Append([(byte)character]);
            text = text[(entity + name.Length)..];
        }

        hash.Append(text);
        return hash.GetCurrentHashAsUInt64();
    }

    public bool Contains(scoped ReadOnlySpan<byte> xml) => _rest.IndexOf(xml) >= 0;

    /// <summary>Finds the text of a property.</summary>
    public bool TryFind(scoped ReadOnlySpan<byte> tag, out ReadOnlySpan<byte> text) => TryFindText(_rest, tag, out text);

    private static char? CharacterOf(ReadOnlySpan<byte> entity) =>
        entity.SequenceEqual("&#13;"u8) ? '\r'
        : entity.SequenceEqual("&amp;"u8) ? '&'
        : entity.SequenceEqual("&lt;"u8) ? '<'
        : entity.SequenceEqual("&gt;"u8) ? '>'
        : entity.SequenceEqual("&quot;"u8) ? '"'
        : null;
}
