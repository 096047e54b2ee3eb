using System.Text;

namespace OrleansPim.Formats;

/// <summary>Cuts a body into content lines and unfolds them (RFC 5545 section 3.1, RFC 6350 section 3.2).</summary>
/// <remarks>
/// CRLF and bare LF both end a line, since desktop clients write either; the body is stored as it came. The body must be valid UTF-8 once folds
/// within characters are removed. It may have only characters that XML allows, because DAV reports embed it in XML.
/// It creates objects for lines only, whose number is limited; <see cref="ParseCost"/> relies on that.
/// </remarks>
internal sealed class ContentLineReader
{
    /// <summary>The most content lines of one body, folds counted as one.</summary>
    public const int MaximumLines = 20_000;

    /// <summary>The most folds of one body: room for the longest portrait at 75 characters a line, and some more.</summary>
    public const int MaximumFolds = 200_000;

    /// <summary>The most parameters of one line.</summary>
    public const int MaximumParameters = 64;

    /// <summary>The most values of one parameter.</summary>
    public const int MaximumValues = 1_000;

    private readonly ReadOnlyMemory<byte> _body;
    private int _position;
    private int _folds;

    /// <exception cref="ContentFormatException">The body is no UTF-8, or holds a character that XML cannot carry.</exception>
    public ContentLineReader(ReadOnlyMemory<byte> body)
    {
        _body = body;
        var bytes = FoldedCharacters.Mend(body.Span);
        if (!System.Text.Unicode.Utf8.IsValid(bytes))
            throw new ContentFormatException("The body is not UTF-8.");
        if (!XmlText.IsCarried(bytes))
            throw new ContentFormatException("The body contains a control character.");
        if (body.Span.StartsWith("\uFEFF"u8))
            _position = 3;
    }

    /// <summary>The number of the line read last, from 1, folds counted as one.</summary>
    public int LineNumber { get; private set; }

    /// <summary>Reads the next line; skips empty ones.</summary>
    /// <returns><see langword="null"/> at the end.</returns>
    /// <exception cref="ContentFormatException">It is malformed, or there are too many.</exception>
    public ContentLine? Read()
    {
        while (_position < _body.Length)
        {
            if (++LineNumber > MaximumLines)
                throw new ContentFormatException($"A body is limited to {MaximumLines} lines.");
            var (source, text) = NextLogicalLine();
            if (!text.IsEmpty)
                return Read(text, source);
        }
        return null;
    }

    private ContentLine Read(ReadOnlyMemory<byte> text, ReadOnlyMemory<byte> source)
    {
        try
        {
            return Parse(text, source);
        }
        catch (ContentFormatException malformed)
        {
            const int ShownBytes = 240;
            throw new ContentFormatException(malformed.Message, malformed.Rule) { Line = Encoding.UTF8.GetString(text.Span[..Math.Min(text.Length, ShownBytes)]) };
        }
    }

    private (ReadOnlyMemory<byte> Source, ReadOnlyMemory<byte> Text) NextLogicalLine()
    {
        var body = _body.Span;
        var start = _position;
        var (length, next) = PhysicalLine(body, start);
        _position = next;
        if (!IsFold(body, next))
            return (_body[start..next], _body.Slice(start, length));

        // The first pass finds the end, so that the text is allocated once. A line may be folded at every byte.
        while (IsFold(body, _position))
        {
            if (++_folds > MaximumFolds)
                throw new ContentFormatException($"A body is limited to {MaximumFolds} folds.");
            (var more, _position) = PhysicalLine(body, _position + 1);
            length += more;
        }

        var text = new byte[length];
        for (var (from, written) = (start, 0); from < _position; from = next + 1)
        {
            (var part, next) = PhysicalLine(body, from);
            body.Slice(from, part).CopyTo(text.AsSpan(written));
            written += part;
        }
        return (_body[start.._position], text);
    }

    private static bool IsFold(ReadOnlySpan<byte> body, int position) => position < body.Length && (body[position] is (byte)' ' or (byte)'\t');

    /// <summary>Finds the end of the physical line that starts at an offset.</summary>
    /// <returns>Its length without the line ending, and the offset of the next line.</returns>
    private (int Length, int Next) PhysicalLine(ReadOnlySpan<byte> body, int start)
    {
        var rest = body[start..];
        var end = rest.IndexOfAny((byte)'\n', (byte)'\r');
        if (end < 0)
            return (rest.Length, body.Length);
        if (rest[end] == '\n')
            return (end, start + end + 1);
        if (end + 1 == rest.Length)
            return (end, body.Length);
        return rest[end + 1] == '\n' ? (end, start + end + 2) : throw Malformed("contains a carriage return without a line feed");
    }

    private ContentLine Parse(ReadOnlyMemory<byte> line, ReadOnlyMemory<byte> source)
    {
        var span = line.Span;
        var nameEnd = span.IndexOfAny((byte)':', (byte)';');
        if (nameEnd <= 0)
            throw Malformed("has no name and value");
        var name = span[..nameEnd];
        var group = string.Empty;
        if (name.IndexOf((byte)'.') is > 0 and var dot)
        {
            group = ParameterList.NameOf(Token(name[..dot]));
            name = name[(dot + 1)..];
        }
        IReadOnlyList<ContentParameter> parameters = span[nameEnd] == ':' ? [] : new ParameterList(line, FindParameters(span, ref nameEnd));
        return new ContentLine(group, ParameterList.NameOf(Token(name)), parameters, line[(nameEnd + 1)..], source);
    }

    /// <summary>Validates <c>;name=value,value</c> up to the colon, which <paramref name="position"/> is moved to.</summary>
    /// <returns>The position of each parameter's semicolon, and then that of the colon.</returns>
    private int[] FindParameters(ReadOnlySpan<byte> line, ref int position)
    {
        Span<int> bounds = stackalloc int[MaximumParameters + 1];
        var count = 0;
        while (line[position] == ';')
        {
            var rest = line[(position + 1)..];
            var end = rest.IndexOfAny((byte)'=', (byte)';', (byte)':');
            if (end < 0)
                throw Malformed("has malformed parameters");
            if (count == MaximumParameters)
                throw Malformed($"has more than {MaximumParameters} parameters");
            Token(rest[..end]);
            bounds[count++] = position;
            position += 1 + end;

            // vCards have been seen with bare types (TEL;HOME:) although version 3 gave that form up.
            if (line[position] == '=')
                SkipValues(line, ref position);
        }
        bounds[count++] = position;
        return bounds[..count].ToArray();
    }

    private void SkipValues(ReadOnlySpan<byte> line, ref int position)
    {
        var count = 0;
        do
        {
            if (count++ == MaximumValues)
                throw Malformed("has a parameter with too many values");
            var rest = line[(position + 1)..];
            var isQuoted = rest.StartsWith("\""u8);
            var length = isQuoted ? rest[1..].IndexOf((byte)'"') : rest.IndexOfAny((byte)',', (byte)';', (byte)':');
            if (length < 0)
                throw Malformed("has malformed parameters");
            position += 1 + length + (isQuoted ? 2 : 0);
            if (position >= line.Length || line[position] is not ((byte)',' or (byte)';' or (byte)':'))
                throw Malformed("has malformed parameters");
        }
        while (line[position] == ',');
    }

    private ReadOnlySpan<byte> Token(ReadOnlySpan<byte> token)
    {
        if (token.IsEmpty)
            throw Malformed("has an empty name");
        foreach (var unit in token)
        {
            if (!char.IsAsciiLetterOrDigit((char)unit) && unit is not ((byte)'-' or (byte)'_'))
                throw Malformed("has a malformed name");
        }
        return token;
    }

    private ContentFormatException Malformed(string what) => new($"Line {LineNumber} {what}.");
}
