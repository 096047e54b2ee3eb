using System.Text;

namespace OrleansPim.Formats.Media;

/// <summary>Random access to the parts of a file that are in memory. A read outside them returns nothing, and records what the caller should load.</summary>
/// <param name="length">The length of the whole file, in bytes.</param>
/// <remarks>Not thread-safe.</remarks>
internal sealed class FileParts(long length)
{
    /// <summary>The most boxes, segments or entries that a reader walks in one list of a file.</summary>
    public const int MaximumListed = 4_096;

    private readonly List<(long Offset, ReadOnlyMemory<byte> Bytes)> _parts = [];

    public long Length => length;

    /// <summary>The first offset that was requested but is not in memory, since the last <see cref="Add"/>.</summary>
    public long? Missing { get; private set; }

    /// <summary>A file that is in memory completely.</summary>
    public static FileParts Of(ReadOnlyMemory<byte> whole)
    {
        var file = new FileParts(whole.Length);
        file.Add(0, whole);
        return file;
    }

    public void Add(long offset, ReadOnlyMemory<byte> bytes)
    {
        _parts.Add((offset, bytes));
        Missing = null;
    }

    /// <returns>Fewer bytes at the end of the file, and none if any of them is not in memory.</returns>
    public ReadOnlySpan<byte> Read(long offset, int count)
    {
        if (offset < 0 || offset >= length || count <= 0)
            return default;
        count = (int)Math.Min(count, length - offset);
        if (From(offset) is var first && first.Length >= count)
            return first[..count];
        var joined = new byte[count];
        for (var filled = 0; filled < count;)
        {
            var part = From(offset + filled);
            if (part.IsEmpty)
            {
                Missing ??= offset + filled;
                return default;
            }

            var taken = Math.Min(part.Length, count - filled);
            part[..taken].CopyTo(joined.AsSpan(filled));
            filled += taken;
        }

        return joined;
    }

    /// <summary>Reads an unsigned number of 0 to 8 bytes.</summary>
    /// <returns>A negative number if it cannot be read, or is too large.</returns>
    public long Number(long offset, int size, bool isLittleEndian = false)
    {
        var bytes = Read(offset, size);
        if (bytes.Length != size || size > sizeof(long))
            return -1;
        long number = 0;
        for (var index = 0; index < size; index++)
            number = (number << 8) | bytes[isLittleEndian ? size - 1 - index : index];
        return number;
    }

    /// <summary>Reads one character for each byte.</summary>
    public string Text(long offset, int count) => Encoding.Latin1.GetString(Read(offset, count));

    private ReadOnlySpan<byte> From(long offset)
    {
        foreach (var (start, bytes) in _parts)
        {
            if (offset >= start && offset - start < bytes.Length)
                return bytes.Span[(int)(offset - start)..];
        }

        return default;
    }
}
