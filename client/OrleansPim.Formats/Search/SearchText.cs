using System.Text;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Formats.Search;

/// <summary>The searchable title, place and note of an event or task, in UTF-8. Folding (normalizing case and accents) waits for the first search.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class SearchText
{
    private const int MaximumLength = 2_000;
    private const int BytesOfObjects = 64;

    private readonly Lock _lock = new();
    private byte[] _bytes;
    private volatile bool _isFolded;

    public SearchText(string text)
    {
        _bytes = Encoding.UTF8.GetBytes(text);

        // Non-ASCII text counts double, because folding writes a word with an umlaut in two spellings.
        Size = (2 * BytesOfObjects) + (_bytes.Length == text.Length ? _bytes.Length : 2 * _bytes.Length);
    }

    /// <summary>About how much memory it takes after folding, in bytes.</summary>
    public int Size { get; }

    /// <summary>The part of a component that is searched.</summary>
    public static string TextOf(Component component) => ItemTitle.Cut(
        $"{LineText.Of(component.Find("SUMMARY"))} {LineText.Of(component.Find("LOCATION"))} {LineText.Of(component.Find("DESCRIPTION"))}", MaximumLength);

    /// <summary>Whether it contains every word of a query, in either spelling.</summary>
    public bool Matches(SearchQuery query)
    {
        if (!_isFolded)
            Fold();
        var text = _bytes.AsSpan();
        foreach (var (plain, spelled) in query.Words)
        {
            if (text.IndexOf(plain) < 0 && (spelled is null || text.IndexOf(spelled) < 0))
                return false;
        }

        return true;
    }

    private void Fold()
    {
        lock (_lock)
        {
            if (_isFolded)
                return;

            // A query has only letters and digits, so plain ASCII needs nothing but capitals. Folding also joins "e-mail" and "O'Brien".
            var isPlain = Ascii.IsValid(_bytes) && Ascii.ToUpperInPlace(_bytes, out _) == System.Buffers.OperationStatus.Done;
            if (!isPlain || _bytes.AsSpan().IndexOf("E-MAIL"u8) >= 0 || _bytes.AsSpan().ContainsAny("'`"u8))
                _bytes = Encoding.UTF8.GetBytes(SearchWords.IndexOf(Encoding.UTF8.GetString(_bytes)));
            _isFolded = true;
        }
    }
}

/// <summary>The words that are searched for, folded like those of the contact search.</summary>
internal sealed class SearchQuery(string text)
{
    private const int MaximumWords = 8;

    /// <summary>Each word in UTF-8, with its second spelling if it has one.</summary>
    public (byte[] Plain, byte[]? Spelled)[] Words { get; } =
    [
        .. SearchWords.Of(ItemTitle.Shorten(text)).Take(MaximumWords)
            .Select(word => (Encoding.UTF8.GetBytes(word.Plain), word.Spelled == word.Plain ? null : Encoding.UTF8.GetBytes(word.Spelled))),
    ];
}
