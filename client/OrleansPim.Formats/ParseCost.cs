namespace OrleansPim.Formats;

/// <summary>Bounds the memory of a parsed contact or calendar object, so that a caller can reserve it before parsing.</summary>
internal static class ParseCost
{
    /// <summary>One byte for an unfolded copy, and two for the value as text.</summary>
    private const int PerByte = 3;

    /// <summary>The objects of a line, and its place in a component.</summary>
    private const int PerLine = 384;

    /// <summary>The most bytes that the components, the lines and their values take beside the body itself.</summary>
    public static long Of(ReadOnlySpan<byte> body)
    {
        var lines = Math.Min(1 + body.Count((byte)'\n') - body.Count("\n "u8), ContentLineReader.MaximumLines);
        var parameters = Math.Min(body.Count((byte)';'), lines * ContentLineReader.MaximumParameters);
        return ((long)PerByte * body.Length) + (PerLine * lines) + (sizeof(int) * parameters);
    }
}
