using System.Buffers;
using System.IO.Pipelines;
using System.Text;

namespace OrleansPim.Formats.Charsets;

/// <summary>A text file that another program saved, with one byte for each ASCII character and with normal line endings.</summary>
/// <remarks>It stays in bytes, because a line may be folded within a character, and each value of a vCard 2.1 may name its own encoding.</remarks>
internal sealed class SavedText : IAsyncDisposable
{
    /// <summary>The number of bytes from which a file's line endings are detected.</summary>
    private const int StartLength = 4_096;

    private const byte Escape = 0x1B;

    private readonly byte[] _start;
    private readonly Encoding? _named;

    private SavedText(Stream file, byte[] start, Encoding? named)
    {
        _start = start;
        _named = named;
        Bytes = file;
        Encoding = StrictText.Choose(start, named);
        if (StrictText.IsWide(Encoding))
        {
            start = Encoding.UTF8.GetBytes(StrictText.Show(start, Encoding));
            Bytes = Encoding.CreateTranscodingStream(file, Encoding, StrictText.Utf8);
            Encoding = StrictText.Utf8;
        }

        if (LineEndStream.IsDoubled(start) is { } isDoubled)
            Bytes = new LineEndStream(Bytes, isDoubled);
    }

    /// <summary>The text. Reading it throws <see cref="DecoderFallbackException"/> for invalid UTF-16.</summary>
    public Stream Bytes { get; }

    /// <summary>The encoding of <see cref="Bytes"/>.</summary>
    public Encoding Encoding { get; }

    /// <param name="file">The file. It is read from its current position, and left open.</param>
    /// <param name="named">Its encoding, unless it has a byte order mark; <see langword="null"/> for UTF-8.</param>
    /// <param name="cancellationToken">Stops the wait for its first bytes.</param>
    public static async Task<SavedText> OpenAsync(Stream file, Encoding? named, CancellationToken cancellationToken)
    {
        var pipe = PipeReader.Create(file, new StreamPipeReaderOptions(leaveOpen: true));
        var read = await pipe.ReadAtLeastAsync(StartLength, cancellationToken).ConfigureAwait(false);
        var start = read.Buffer.Slice(0, Math.Min(StartLength, read.Buffer.Length)).ToArray();
        pipe.AdvanceTo(read.Buffer.Start);
        return new SavedText(pipe.AsStream(), start, named);
    }

    /// <summary>Converts contacts or events to UTF-8.</summary>
    /// <exception cref="DecoderFallbackException">They are not in that encoding.</exception>
    public static byte[] ToUtf8(byte[] body, Encoding encoding)
    {
        if (encoding is UTF8Encoding)
        {
            // A truncated file may end within a character. Its last line is part of no item.
            var wholeLines = body.AsSpan(0, body.AsSpan().LastIndexOf((byte)'\n') + 1);
            _ = StrictText.Utf8.GetCharCount(FoldedCharacters.Mend(wholeLines));
            return body;
        }

        // ISO-2022 writes all its characters as ASCII, after an escape.
        if (Ascii.IsValid(body) && !body.AsSpan().Contains(Escape))
            return body;
        var unfolded = FoldedCharacters.Mend(body);
        var output = new ArrayBufferWriter<byte>(unfolded.Length + (unfolded.Length / 8));
        foreach (var range in unfolded.Split((byte)'\n'))
        {
            if (unfolded[range].TrimEnd((byte)'\r') is { IsEmpty: false } line)
                ContentLineWriter.WriteFolded(output, encoding.GetString(line));
        }

        return output.WrittenSpan.ToArray();
    }

    /// <summary>Says why the file cannot be decoded, and which option names its encoding.</summary>
    public string Explain(string file, string option) => StrictText.Explain(file, _start, _named, option);

    public ValueTask DisposeAsync() => Bytes.DisposeAsync();
}

/// <summary>A stream that converts unusual line endings (CR CR LF, or a lone CR) to LF.</summary>
/// <param name="inner">The text.</param>
/// <param name="isDoubled">True for CR CR LF: every CR is dropped. False for lone CRs: CR and CR LF both become LF.</param>
internal sealed class LineEndStream(Stream inner, bool isDoubled) : ForwardStream
{
    private bool _isAfterReturn;

    /// <summary>Detects unusual line endings at the start of a text.</summary>
    /// <returns>True for CR CR LF, false for a lone CR, and <see langword="null"/> for normal endings.</returns>
    public static bool? IsDoubled(ReadOnlySpan<byte> start) =>
        start.IndexOf("\r\r\n"u8) >= 0 ? true : HasLoneReturn(start) ? false : null;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        while (true)
        {
            var read = await inner.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            if (read == 0 || buffer.IsEmpty)
                return read;
            if ((isDoubled ? Shorten(buffer.Span[..read]) : Unite(buffer.Span[..read])) is var left and > 0)
                return left;
        }
    }

    private static bool HasLoneReturn(ReadOnlySpan<byte> text)
    {
        while (text.IndexOf((byte)'\r') is >= 0 and var place && place + 1 < text.Length)
        {
            if (text[place + 1] != '\n')
                return true;
            text = text[(place + 1)..];
        }

        return false;
    }

    /// <summary>Converts CR and CR LF to LF in place, and returns the new length. A file that was edited on two systems may have both.</summary>
    private int Unite(Span<byte> text)
    {
        var length = 0;
        foreach (var unit in text)
        {
            if (unit != '\n' || !_isAfterReturn)
                text[length++] = unit == '\r' ? (byte)'\n' : unit;
            _isAfterReturn = unit == '\r';
        }

        return length;
    }

    private static int Shorten(Span<byte> text)
    {
        var length = 0;
        foreach (var unit in text)
        {
            if (unit != '\r')
                text[length++] = unit;
        }

        return length;
    }
}
