using System.Globalization;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Portal.Items;

/// <summary>Reads a note that Google Calendar or another app wrote in HTML as text with links.</summary>
/// <remarks>The result is text, which pages encode like any other. Formatting tags are dropped, and anything else in angle brackets stays visible.</remarks>
internal sealed partial class HtmlNote
{
    /// <summary>The most characters that are read.</summary>
    private const int MaximumLength = 100_000;

    private readonly List<(string Text, string? Link)> _parts = [];
    private readonly StringBuilder _text = new();

    /// <summary>For each open list, the number of its last item; <see langword="null"/> for a list with bullets.</summary>
    private readonly Stack<int?> _lists = [];

    private string? _link;
    private bool _isHidden;

    /// <summary>The number of line ends that precede the next text.</summary>
    private int _breaks;
    private bool _isAfterBullet;

    /// <param name="note">As it is stored.</param>
    /// <param name="isFromGoogle">Whether any tag makes it HTML. Otherwise, a typed note that mentions a tag such as <c>&lt;b&gt;</c> stays as it is.</param>
    /// <returns><see langword="null"/> if the note is plain text.</returns>
    public static IReadOnlyList<(string Text, string? Link)>? Read(string note, bool isFromGoogle)
    {
        var html = ItemTitle.Cut(note, MaximumLength);
        var (reader, position, isHtml) = (new HtmlNote(), 0, false);

        // A Match object for each tag would take a hundred times the memory of a short tag.
        foreach (var match in Tag().EnumerateMatches(html))
        {
            var tag = html.AsSpan(match.Index, match.Length);
            var name = NameOf(tag);
            isHtml |= isFromGoogle || match.Index == 0 || name is "br" or "/p" or "/li" or "/div" or "/a" or "/td";
            reader.AddText(html[position..match.Index]);
            reader.AddTag(name, tag);
            position = match.Index + match.Length;
        }

        if (!isHtml)
            return null;
        reader.AddText(html[position..]);
        reader.EndPart(nextLink: null);
        return reader._parts;
    }

    /// <summary>The name in lower case, with the slash of an end tag.</summary>
    private static string NameOf(ReadOnlySpan<char> tag)
    {
        var end = 2;
        while (tag[end] is not ('>' or '/') && !char.IsWhiteSpace(tag[end]))
            end++;
        return tag[1..end].ToString().ToLowerInvariant();
    }

    private void AddText(string html)
    {
        var text = WebUtility.HtmlDecode(html);
        if (_isHidden || text.Length == 0 || (string.IsNullOrWhiteSpace(text) && (_breaks > 0 || _isAfterBullet)))
            return;
        var isFirst = _parts.Count == 0 && _text.Length == 0;
        _text.Append('\n', isFirst ? 0 : _breaks).Append(isFirst || _breaks > 0 ? text.TrimStart() : text);
        (_breaks, _isAfterBullet) = (0, false);
    }

    private void AddTag(string name, ReadOnlySpan<char> tag)
    {
        switch (name.TrimStart('/'))
        {
            case "a":
                EndPart(name == "a" ? WebLinks.Find(WebUtility.HtmlDecode(Target().Match(tag.ToString()).Groups["url"].Value).Trim()) : null);
                break;
            case "br":
                _breaks = Math.Min(_breaks + 1, 2);
                break;
            case "style" or "title":
                _isHidden = name[0] != '/';
                break;
            case "td" or "th":
                AddText(" ");
                break;
            case "ul" or "ol" or "li":
                AddListTag(name);
                break;
            case "p" or "div" or "tr" or "hr" or "pre" or "blockquote" or ['h', >= '1' and <= '6']:
                _breaks = _isAfterBullet ? 0 : Math.Max(_breaks, 1);
                break;
        }
    }

    private void AddListTag(string name)
    {
        _breaks = Math.Max(_breaks, 1);
        if (name is "ul" or "ol")
        {
            _lists.Push(name == "ol" ? 0 : null);
        }
        else if (name == "li")
        {
            var number = _lists.TryPop(out var last) ? last + 1 : null;
            _lists.Push(number);
            AddText(number is null ? "• " : string.Create(CultureInfo.InvariantCulture, $"{number}. "));
            _isAfterBullet = true;
        }
        else if (name != "/li")
        {
            _lists.TryPop(out _);
        }
    }

    private void EndPart(string? nextLink)
    {
        // A link around a picture has no text of its own.
        if (_link is not null && _text.Length == 0)
            AddText(WebUtility.HtmlEncode(_link));
        if (_text.Length > 0)
            _parts.Add((_text.ToString(), _link));
        _text.Clear();
        _link = nextLink;
    }

    // No match reaches beyond the next "<", so the time is linear.
    [GeneratedRegex(
        @"<!doctype[^<>]*>|<!--[^<>]*-->|</?(?:a|b|i|u|s|p|br|hr|em|strong|span|font|div|ul|ol|li|h[1-6]|pre|code|blockquote|su[bp]|img|wbr|o:p"
        + @"|table|thead|tbody|t[rdh]|html-blob|html|head|meta|title|style|body)(?:\s[^<>]*)?/?>",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Tag();

    [GeneratedRegex("""\shref=(?:"(?<url>[^"]*)|'(?<url>[^']*)|(?<url>[^\s>]*))""", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Target();
}
