using System.Buffers;
using System.Text;

namespace OrleansPim.Formats;

/// <summary>Writes content lines.</summary>
internal static class ContentLineWriter
{
    /// <summary>Writes a line as it was read, folds and all.</summary>
    public static void WriteSource(ArrayBufferWriter<byte> output, ContentLine line) => WriteSource(output, line.Source.Span);

    /// <summary>Writes a component as it was read, including its subcomponents.</summary>
    public static void WriteSource(ArrayBufferWriter<byte> output, Component component)
    {
        WriteSource(output, component.Begin);
        foreach (var line in component.Lines)
            WriteSource(output, line);
        foreach (var inner in component.Components)
            WriteSource(output, inner);
        if (component.End is { } end)
            WriteSource(output, end);
    }

    /// <summary>Writes a generated line that is short enough to need no folding.</summary>
    public static void Write(ArrayBufferWriter<byte> output, string line)
    {
        output.Write(Encoding.UTF8.GetBytes(line));
        output.Write("\r\n"u8);
    }

    /// <summary>Writes a line of any length, folded.</summary>
    public static void WriteFolded(ArrayBufferWriter<byte> output, string line) => WriteFolded(output, Encoding.UTF8.GetBytes(line));

    /// <summary>Writes a folded line with a UTF-8 value, so that a value of megabytes need not be converted to a string.</summary>
    /// <param name="output">The destination.</param>
    /// <param name="header">The name and parameters, including the colon.</param>
    /// <param name="value">The value.</param>
    public static void WriteFolded(ArrayBufferWriter<byte> output, string header, ReadOnlySpan<byte> value) =>
        WriteFolded(output, (byte[])[.. Encoding.UTF8.GetBytes(header), .. value]);

    private static void WriteFolded(ArrayBufferWriter<byte> output, ReadOnlySpan<byte> rest)
    {
        const int MaximumLength = 75;
        for (var room = MaximumLength; rest.Length > room; room = MaximumLength - 1)
        {
            // Never folds inside a UTF-8 sequence: RFC 5545 allows it, but many programs cannot read it.
            var end = room;
            while ((rest[end] & 0xC0) == 0x80)
                end--;
            output.Write(rest[..end]);
            output.Write("\r\n "u8);
            rest = rest[end..];
        }
        output.Write(rest);
        output.Write("\r\n"u8);
    }

    /// <summary>Writes lines as they were read, and adds a final line break if it is missing.</summary>
    public static void WriteSource(ArrayBufferWriter<byte> output, ReadOnlySpan<byte> source)
    {
        output.Write(source);
        if (!source.EndsWith("\n"u8))
            output.Write("\r\n"u8);
    }
}
