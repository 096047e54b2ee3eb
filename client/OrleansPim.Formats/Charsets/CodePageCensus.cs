using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace OrleansPim.Formats.Charsets;

/// <summary>Collects the words of a file that are not valid UTF-8, from which the file's character set is guessed.</summary>
internal sealed class CodePageCensus
{
    private const int MaximumCarried = 3;
    private const int MaximumWord = 40;
    private const int MaximumSample = 4 * 1024;

    private readonly List<byte[]> _words = [];
    private byte[] _carried = [];
    private int _sampled;
    private byte[]? _text;
    private bool _isWide;

    /// <summary>The number of bytes that are not valid UTF-8.</summary>
    public long Strays { get; private set; }

    /// <summary>The first words with such bytes.</summary>
    public IReadOnlyList<byte[]> Words => _words;

    /// <summary>The text around the first invalid byte; empty if there is none.</summary>
    public ReadOnlySpan<byte> Word => _text;

    /// <summary>Scans a whole file.</summary>
    public static async Task<CodePageCensus> TakeAsync(Stream file, CancellationToken cancellationToken)
    {
        const int BufferLength = 64 * 1024;
        var census = new CodePageCensus();
        var buffer = new byte[BufferLength];
        var isFirst = true;
        while (await file.ReadAsync(buffer, cancellationToken).ConfigureAwait(false) is var read and > 0)
        {
            // UTF-16 is recognized by the start of the file.
            census._isWide |= isFirst && SavedText.FindWide(buffer.AsSpan(0, read)) is not null;
            isFirst = false;
            census.Add(buffer.AsSpan(0, read));
        }

        return census;
    }

    /// <summary>Scans the next part of a file.</summary>
    public void Add(ReadOnlySpan<byte> part)
    {
        if (_isWide || (_carried.Length == 0 && Utf8.IsValid(part)))
            return;
        byte[] text = [.. _carried, .. part];
        _carried = [];
        var sampledTo = 0;
        for (var position = 0; position < text.Length;)
        {
            if (text.AsSpan(position).IndexOfAnyInRange((byte)0x80, (byte)0xFF) is not 0 and var plain)
            {
                position = plain < 0 ? text.Length : position + plain;
                continue;
            }

            var status = Rune.DecodeFromUtf8(text.AsSpan(position), out _, out var length);
            if (status == OperationStatus.NeedMoreData && text.Length - position <= MaximumCarried)
            {
                _carried = text[position..];
                return;
            }

            if (status != OperationStatus.Done)
            {
                Strays++;
                _text ??= TextAt(text, position);
                if (position >= sampledTo && _sampled < MaximumSample)
                    sampledTo = Sample(text, position);
                length = 1;
            }

            position += length;
        }
    }

    /// <summary>Stores the word around an invalid byte. The adjacent ASCII letters help to decide whether that byte is a letter.</summary>
    /// <returns>Where the word ends.</returns>
    private int Sample(byte[] text, int position)
    {
        var (start, end) = (position, position);
        while (start > 0 && position - start < MaximumWord && IsOfWord(text[start - 1]))
            start--;

        // In double-byte character sets, a character's second byte can be in the ASCII range, from 0x40.
        while (end < text.Length && (IsOfWord(text[end]) || (text[end - 1] >= 0x80 && text[end] >= 0x40)))
            end++;
        var word = text[start..Math.Min(end, position + MaximumWord)];
        _words.Add(word);
        _sampled += word.Length;
        return end;
    }

    private static bool IsOfWord(byte unit) => unit >= 0x80 || char.IsAsciiLetter((char)unit);

    private static byte[] TextAt(byte[] text, int position)
    {
        var (start, end) = (position, position);
        while (start > 0 && position - start < MaximumWord && IsOfText(text[start - 1]))
            start--;
        while (end < text.Length && end - position < MaximumWord && IsOfText(text[end]))
            end++;
        return text[start..end];
    }

    private static bool IsOfText(byte unit) => unit >= 0x80 || char.IsAsciiLetterOrDigit((char)unit) || unit is (byte)' ' or (byte)'-' or (byte)'\'';
}
