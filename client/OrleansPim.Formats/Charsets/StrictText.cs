using System.Text;

namespace OrleansPim.Formats.Charsets;

/// <summary>Turns bytes into text in the encoding that a byte order mark or a name gives, and otherwise in UTF-8. Nothing is guessed.</summary>
/// <remarks>All its encodings throw <see cref="DecoderFallbackException"/> for invalid bytes.</remarks>
internal static class StrictText
{
    public static Encoding Utf8 { get; } = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>The encoding with a name; <see langword="null"/> if it is unknown or unsupported.</summary>
    public static Encoding? Find(string? name)
    {
        if (name is null)
            return null;
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback)
                ?? Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    /// <summary>The encoding that a file's byte order mark names; <see langword="null"/> if it has none.</summary>
    /// <remarks>A <see cref="StreamReader"/> that follows the mark itself stops being strict.</remarks>
    public static Encoding? FindMarked(ReadOnlySpan<byte> start) => start switch
    {
        [0xEF, 0xBB, 0xBF, ..] => Utf8,
        [0xFF, 0xFE, ..] => Find("utf-16"),
        [0xFE, 0xFF, ..] => Find("utf-16BE"),
        _ => null,
    };

    /// <summary>The encoding of a file with these first bytes.</summary>
    public static Encoding Choose(ReadOnlySpan<byte> start, Encoding? named) => FindMarked(start) ?? named ?? Utf8;

    /// <summary>Whether an ASCII character takes more than one byte.</summary>
    public static bool IsWide(Encoding encoding) => encoding is UnicodeEncoding or UTF32Encoding;

    /// <summary>Reads a whole file, without its byte order mark.</summary>
    /// <exception cref="DecoderFallbackException">The file is not in that encoding.</exception>
    public static string Read(byte[] file, Encoding? named)
    {
        using var reader = new StreamReader(new MemoryStream(file), Choose(file, named), detectEncodingFromByteOrderMarks: false);
        return reader.ReadToEnd().TrimStart('\uFEFF');
    }

    /// <summary>Refuses text that contradicts the legacy encoding in its sender's header. Such an encoding accepts almost any bytes.</summary>
    /// <param name="unfolded">The text, without folds within a character.</param>
    /// <param name="declared">The encoding in which it will be read.</param>
    /// <exception cref="DecoderFallbackException">It is UTF-8 under the name of a single-byte encoding, or decodes to C1 control characters.</exception>
    public static void CheckDeclared(ReadOnlySpan<byte> unfolded, Encoding declared)
    {
        if (declared is UTF8Encoding || IsWide(declared) || Ascii.IsValid(unfolded))
            return;
        var isUtf8 = declared.IsSingleByte && System.Text.Unicode.Utf8.IsValid(unfolded);
        if (isUtf8 || declared.GetString(unfolded).AsSpan().ContainsAnyInRange('\u0080', '\u009F'))
            throw new DecoderFallbackException($"The text is not {declared.WebName}.");
    }

    /// <summary>Decodes bytes that are only shown. Invalid ones become U+FFFD.</summary>
    public static string Show(ReadOnlySpan<byte> bytes, Encoding? named)
    {
        if (named is null or UTF8Encoding)
            return Encoding.UTF8.GetString(bytes);
        var tolerant = (Encoding)named.Clone();
        tolerant.DecoderFallback = new DecoderReplacementFallback("\uFFFD");
        return tolerant.GetString(bytes);
    }

    /// <summary>Says why a file cannot be decoded, and what to do.</summary>
    /// <param name="file">What to call the file.</param>
    /// <param name="start">Its first bytes.</param>
    /// <param name="named">The encoding that the user named, if any.</param>
    /// <param name="option">The option with which the user names one.</param>
    public static string Explain(string file, ReadOnlySpan<byte> start, Encoding? named, string option)
    {
        var expected = Choose(start, named).WebName.ToUpperInvariant();
        return FindMarked(start) is null
            ? $"{file} is not {expected}. Choose its encoding with {option}; Outlook and Excel usually write windows-1252."
            : $"{file} is marked as {expected}, but has bytes that are not. Save or export it again.";
    }
}
