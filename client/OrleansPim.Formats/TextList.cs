namespace OrleansPim.Formats;

/// <summary>Splits the lists in values one entry at a time. <see cref="string.Split(char[])"/> would hold 16 bytes for each byte of short entries.</summary>
internal static class TextList
{
    /// <summary>The entries that are not blank, without the space around them.</summary>
    public static IEnumerable<string> Entries(string text, char separator = ',')
    {
        for (var start = 0; start < text.Length;)
        {
            var end = text.IndexOf(separator, start) is >= 0 and var found ? found : text.Length;
            var entry = text.AsMemory(start..end).Trim();
            start = end + 1;
            if (!entry.IsEmpty)
                yield return entry.ToString();
        }
    }

    /// <summary>What precedes the first separator; the whole text if it has none.</summary>
    public static ReadOnlySpan<char> First(ReadOnlySpan<char> text, char separator) => text.IndexOf(separator) is >= 0 and var end ? text[..end] : text;
}
