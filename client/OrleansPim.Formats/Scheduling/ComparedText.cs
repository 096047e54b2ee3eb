using System.Globalization;
using System.Net;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Normalizes a description or a link for comparison. Clients reformat them with any upload, which must not mail the guests. Pure.</summary>
internal static class ComparedText
{
    private static readonly string[] Schemes = ["https://", "http://", "mailto:", "tel:"];

    private static readonly HashSet<string> Tags = new(
        "a b big blockquote body br div em font h1 h2 h3 h4 head hr html html-blob i li meta ol p pre small span strong table tbody td th tr u ul wbr"
            .Split(' '),
        StringComparer.OrdinalIgnoreCase);

    public static string OfLink(string link) => Uri.UnescapeDataString(link.Trim().Replace("\\", string.Empty, StringComparison.Ordinal));

    /// <summary>The text without space, escapes, bullets and HTML. The target of a link follows its text, unless it is the same.</summary>
    public static string OfDescription(string description)
    {
        var rest = WebUtility.HtmlDecode(description.Replace("\\n", "\n", StringComparison.Ordinal)).AsSpan();
        var (kept, isLineStart) = (new char[rest.Length], true);
        var length = 0;
        var target = ReadOnlySpan<char>.Empty;
        for (; !rest.IsEmpty; rest = rest[1..])
        {
            var inner = rest[0] == '<' && rest[1..].IndexOfAny('<', '>') is > 0 and var end && rest[end + 1] == '>' ? rest.Slice(1, end) : [];
            if (SchemeLengthOf(inner) > 0 || IsTag(inner))
            {
                length = AppendLink(kept, length, SchemeLengthOf(inner) > 0 ? inner : inner is "/a" or "/A" ? target : []);
                target = inner is ['a' or 'A', ' ', ..] ? TargetOf(inner) : inner is "/a" or "/A" ? [] : target;
                rest = rest[(inner.Length + 1)..];
                isLineStart = true;
            }
            else if (char.IsWhiteSpace(rest[0]) || rest[0] == '\\' || char.GetUnicodeCategory(rest[0]) == UnicodeCategory.Format)
            {
                isLineStart |= rest[0] == '\n';
            }
            else if (!isLineStart || rest is not ['*' or '-' or '•', ' ', ..])
            {
                (kept[length++], isLineStart) = (rest[0], false);
            }
        }

        return new string(kept, 0, length);
    }

    private static bool IsTag(ReadOnlySpan<char> inner)
    {
        var name = inner.Trim('/');
        return Tags.GetAlternateLookup<ReadOnlySpan<char>>().Contains(name.IndexOfAny(' ', '\n') is >= 0 and var end ? name[..end] : name);
    }

    private static int SchemeLengthOf(ReadOnlySpan<char> text)
    {
        foreach (var scheme in Schemes)
        {
            if (text.StartsWith(scheme, StringComparison.OrdinalIgnoreCase))
                return scheme.Length;
        }

        return 0;
    }

    private static ReadOnlySpan<char> TargetOf(ReadOnlySpan<char> anchor)
    {
        var value = anchor.IndexOf("href=", StringComparison.OrdinalIgnoreCase) is >= 0 and var start ? anchor[(start + "href=".Length)..] : [];
        value = value.TrimStart("\\\"'");
        return value.IndexOfAny("\\\"' ") is >= 0 and var end ? value[..end] : value;
    }

    private static int AppendLink(char[] kept, int length, ReadOnlySpan<char> link)
    {
        if (link.IsEmpty || kept.AsSpan(0, length - (length > 0 && kept[length - 1] == '/' ? 1 : 0)).EndsWith(link[SchemeLengthOf(link)..].TrimEnd('/')))
            return length;
        link.CopyTo(kept.AsSpan(length));
        return length + link.Length;
    }
}
