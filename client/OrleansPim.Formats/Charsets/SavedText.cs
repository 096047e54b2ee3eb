using System.Buffers;
using System.IO.Pipelines;
using System.Text;

namespace OrleansPim.Formats.Charsets;

/// <summary>Text in UTF-8, however a program saved it.</summary>
internal static class SavedText
{
    /// <summary>Room for the first lines, which show how all of them end.</summary>
    private const int StartLength = 4_096;

    /// <summary>The encoding of a UTF-16 file; <see langword="null"/> for any other file.</summary>
    /// <param name="start">Its first bytes.</param>
    public static Encoding? FindWide(ReadOnlySpan<byte> start) => start switch
    {
        [0xFF, 0xFE, ..] or [not 0, 0, not 0, 0, ..] => Encoding.Unicode,
        [0xFE, 0xFF, ..] or [0, not 0, 0, not 0, ..] => Encoding.BigEndianUnicode,
        _ => null,
    };

    /// <summary>A file as if it had been saved with one byte for each plain letter, and with lines that end as usual.</summary>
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

    /// <summary>The same of contacts or events whose lines are in UTF-8 or in an old character set.</summary>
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

/// <summary>A text whose lines end as no program of today ends them, with ends that all know.</summary>
/// <param name="inner">The text.</param>
/// <param name="isDoubled">Whether its ends have a carriage return too many, which is left out; otherwise some have nothing else, which is replaced.</param>
internal sealed class LineEndStream(Stream inner, bool isDoubled) : ForwardStream
{
    private bool _isAfterReturn;

    /// <summary>Looks at how a text's lines end.</summary>
    /// <returns><see langword="null"/> if they end as they should.</returns>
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

    /// <summary>Has every line end in the same way: some programs add lines to a file of another system.</summary>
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
