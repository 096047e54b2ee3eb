using System.Buffers;
using System.Text;

namespace OrleansPim.Gateway.Dav.Rfc6352CardDav;

/// <summary>Reads and writes the name and parameters of a vCard property, for conversions between versions.</summary>
internal static class VCardHeader
{
    private static readonly SearchValues<char> TypeCharacters = SearchValues.Create("-0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz");

    /// <summary>Whether the card's first property is VERSION with the given value. Nearly all cards start with VERSION, so this avoids parsing.</summary>
    public static bool IsFirst(ReadOnlySpan<byte> card, ReadOnlySpan<byte> version)
    {
        if (!card.StartsWith("BEGIN:VCARD"u8))
            return false;
        var line = card["BEGIN:VCARD"u8.Length..].TrimStart("\r\n"u8);
        return line.StartsWith("VERSION:"u8) && line["VERSION:"u8.Length..] is var rest && rest.StartsWith(version) && rest[version.Length..].StartsWith("\r\n"u8);
    }

    /// <summary>The property's group and name in their original case, because Apple's extensions use mixed case.</summary>
    public static string NameOf(ContentLine line)
    {
        var source = line.Source.Span;
        return Encoding.UTF8.GetString(source[..source.IndexOfAny((byte)':', (byte)';')]).ReplaceLineEndings(string.Empty).Replace(" ", string.Empty, StringComparison.Ordinal)
            .Replace("\t", string.Empty, StringComparison.Ordinal);
    }

    /// <summary>Enumerates the values of all TYPE parameters. There may be millions, so callers must not collect them.</summary>
    public static IEnumerable<string> TypesOf(ContentLine line) => line.ParametersNamed("TYPE").SelectMany(parameter => parameter.Values)
        .SelectMany(types => TextList.Entries(types)).Where(type => !type.AsSpan().ContainsAnyExcept(TypeCharacters));

    /// <summary>Formats a TYPE parameter; empty if there are no types. A list over the parser's limit becomes one quoted value.</summary>
    public static string ParameterOf(IEnumerable<string> types) => string.Join(',', types) switch
    {
        "" => string.Empty,
        var list => list.AsSpan().Count(',') < ContentLineReader.MaximumValues ? $";TYPE={list}" : $";TYPE=\"{list}\"",
    };
}
