using System.Buffers;
using System.IO.Pipelines;
using System.Text;

namespace OrleansPim.Formats.Charsets;

/// <summary>Normalizes the encoding and the line endings of text files that other programs saved.</summary>
internal static class SavedText
{
    /// <summary>The number of bytes from which a file's encoding and line endings are detected.</summary>
    private const int StartLength = 4_096;

    /// <summary>The encoding of a UTF-16 file; <see langword="null"/> for any other file.</summary>
    /// <param name="start">Its first bytes.</param>
    public static Encoding? FindWide(ReadOnlySpan<byte> start) => start switch
    {
        [0xFF, 0xFE, ..] or [not 0, 0, not 0, 0, ..] => Encoding.Unicode,
        [0xFE, 0xFF, ..] or [0, not 0, 0, not 0, ..] => Encoding.BigEndianUnicode,
        _ => null,
    };

    /// <summary>Returns a stream that converts UTF-16 to UTF-8 and repairs unusual line endings. Other encodings are not converted.</summary>
    /// <param name="file">The file. It is read from its current position, and left open.</param>
    /// <param name="cancellationToken">Stops the wait for its first bytes.</param>
    public static async Task<Stream> OpenAsync(Stream file, CancellationToken cancellationToken)
    {
        var pipe = PipeReader.Create(file, new StreamPipeReaderOptions(leaveOpen: true));
        var read = await pipe.ReadAtLeastAsync(StartLength, cancellationToken).ConfigureAwait(false);
        var start = read.Buffer.Slice(0, Math.Min(StartLength, read.Buffer.Length)).ToArray();
        pipe.AdvanceTo(read.Buffer.Start);
        var wide = FindWide(start);
        var text = wide is null ? pipe.AsStream() : Encoding.CreateTranscodingStream(pipe.AsStream(), wide, Encoding.UTF8);
        return LineEndStream.IsDoubled(wide is null ? start : Encoding.UTF8.GetBytes(wide.GetString(start))) is { } isDoubled ? new LineEndStream(text, isDoubled) : text;
    }

    /// <summary>Converts contacts or events to UTF-8. Each line may be in UTF-8 or in the given legacy character set.</summary>
    public static byte[] ToUtf8(byte[] body, Encoding old)
    {
        var unfolded = FoldedCharacters.Mend(body);
        if (LegacyText.IsUtf8(unfolded, old))
            return body;
        var output = new ArrayBufferWriter<byte>(unfolded.Length + (unfolded.Length / 8));
        foreach (var range in unfolded.Split((byte)'\n'))
        {
            if (unfolded[range].TrimEnd((byte)'\r') is { IsEmpty: false } line)
                ContentLineWriter.WriteFolded(output, LegacyText.Decode(line.ToArray(), null, old));
        }

        return output.WrittenSpan.ToArray();
    }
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
