using System.Buffers;
using System.Text;

namespace OrleansPim.Gateway.Dav.Rfc6352CardDav;

/// <summary>What stands before the value of a property, for whoever writes it in another version.</summary>
internal static class VCardHeader
{
    private static readonly SearchValues<char> TypeCharacters = SearchValues.Create("-0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz");

    /// <summary>Whether a card begins with its version, as nearly all do: then it need not be taken apart to know it.</summary>
    public static bool IsFirst(ReadOnlySpan<byte> card, ReadOnlySpan<byte> version)
    {
        if (!card.StartsWith("BEGIN:VCARD"u8))
            return false;
        var line = card["BEGIN:VCARD"u8.Length..].TrimStart("\r\n"u8);
        return line.StartsWith("VERSION:"u8) && line["VERSION:"u8.Length..] is var rest && rest.StartsWith(version) && rest[version.Length..].StartsWith("\r\n"u8);
    }

    /// <summary>The name with its group, as it was written: Apple's own are in mixed case.</summary>
    public static string NameOf(ContentLine line)
    {
        var source = line.Source.Span;
        return Encoding.UTF8.GetString(source[..source.IndexOfAny((byte)':', (byte)';')]).ReplaceLineEndings(string.Empty).Replace(" ", string.Empty, StringComparison.Ordinal)
            .Replace("\t", string.Empty, StringComparison.Ordinal);
    }

    /// <summary>All types, however they were listed. There may be millions, so do not keep them all.</summary>
    public static IEnumerable<string> TypesOf(ContentLine line) => line.ParametersNamed("TYPE").SelectMany(parameter => parameter.Values)
        .SelectMany(types => TextList.Entries(types)).Where(type => !type.AsSpan().ContainsAnyExcept(TypeCharacters));

    /// <summary>The parameter that lists some types; empty if there are none. More than a parameter may have become one quoted value.</summary>
    public static string ParameterOf(IEnumerable<string> types) => string.Join(',', types) switch
    {
        "" => string.Empty,
        var list => list.AsSpan().Count(',') < ContentLineReader.MaximumValues ? $";TYPE={list}" : $";TYPE=\"{list}\"",
    };
}
