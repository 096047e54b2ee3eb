namespace OrleansPim.Formats.Editing;

/// <summary>An edit or a merge would make a contact, event or task larger than allowed. Nothing was changed.</summary>
/// <param name="limit">The limit that it would exceed.</param>
/// <param name="countsLines">Whether the limit counts lines instead of bytes.</param>
internal sealed class ItemTooLargeException(int limit, bool countsLines = false)
    : Exception($"The item is limited to {limit} {(countsLines ? "lines" : "bytes")}.")
{
    public int Limit { get; } = limit;

    public bool CountsLines { get; } = countsLines;

    /// <summary>Throws if a body has more lines than <see cref="ContentLineReader"/> reads.</summary>
    public static void ThrowIfTooManyLines(ReadOnlySpan<byte> body)
    {
        if (body.Count((byte)'\n') - body.Count("\n "u8) - body.Count("\n\t"u8) > ContentLineReader.MaximumLines)
            throw new ItemTooLargeException(ContentLineReader.MaximumLines, countsLines: true);
    }
}
