using System.Text;

namespace OrleansPim.Client.Archive;

/// <summary>Encodes the records of a ZIP archive (APPNOTE.TXT 4.3, with ZIP64). Their lengths do not depend on the files' bytes. Pure.</summary>
/// <remarks>
/// Files use uncompressed deflate blocks (RFC 1951 section 3.2.4), not ZIP's method "stored". A file's checksum is known only after its data, so it
/// follows in a descriptor, and programs that read an archive as a stream find the end of such a file only if it is deflated.
/// </remarks>
internal static class ZipRecords
{
    /// <summary>The bytes in each deflate block but a file's last. The chunk length is a multiple of it.</summary>
    public const int BlockLength = 32 * 1024;

    public const int BlockHeaderLength = 5;

    // Sizes and offsets from this value on need ZIP64. In a 32-bit field, the value refers the reader to the ZIP64 field.
    private const long Wide = uint.MaxValue;
    private const ushort Zip64 = 45, Usual = 20, Unix = 3 << 8, DescriptorAndUtf8 = 0x0808, Deflated = 8;
    private const uint ReadableFile = 0x81A4_0000;

    /// <summary>The length of the first bytes of a file with their block headers.</summary>
    public static long PackedLength(long length) => length + (BlockHeaderLength * ((length + BlockLength - 1) / BlockLength));

    /// <summary>The length of a file's data. An empty file has one empty block.</summary>
    public static long PackedLength(ExportFile file) => Math.Max(PackedLength(file.Length), BlockHeaderLength);

    /// <summary>The header of the block that begins at an offset of a file.</summary>
    public static byte[] BlockHeader(ExportFile file, long offset)
    {
        var length = (int)Math.Min(BlockLength, file.Length - offset);
        return [offset + length == file.Length ? (byte)1 : (byte)0, (byte)length, (byte)(length >> 8), (byte)~length, (byte)(~length >> 8)];
    }

    public static byte[] LocalHeader(ExportFile file)
    {
        var (name, isWide) = (Encoding.UTF8.GetBytes(file.Path), IsWide(file));
        var (extra, size) = (Extra(file, isWide ? [0, 0] : []), isWide ? Wide : 0);
        return
        [
            .. "PK\u0003\u0004"u8, .. Numbers(2, isWide ? Zip64 : Usual, DescriptorAndUtf8, Deflated), .. Numbers(4, file.Time.Dos, 0, size, size),
            .. Numbers(2, name.Length, extra.Length), .. name, .. extra,
        ];
    }

    public static byte[] Descriptor(ExportFile file, uint checksum) =>
        [.. "PK\u0007\u0008"u8, .. Numbers(4, checksum), .. Numbers(IsWide(file) ? 8 : 4, PackedLength(file), file.Length)];

    public static byte[] DirectoryEntry(ExportFile file, uint checksum, long offset)
    {
        var (name, isWide) = (Encoding.UTF8.GetBytes(file.Path), IsWide(file) || offset >= Wide);
        var extra = Extra(file, isWide ? [file.Length, PackedLength(file), offset] : []);
        return
        [
            .. "PK\u0001\u0002"u8, .. Numbers(2, Unix | Zip64, isWide ? Zip64 : Usual, DescriptorAndUtf8, Deflated),
            .. Numbers(4, file.Time.Dos, checksum, isWide ? Wide : PackedLength(file), isWide ? Wide : file.Length),
            .. Numbers(2, name.Length, extra.Length, 0, 0, 0), .. Numbers(4, ReadableFile, isWide ? Wide : offset), .. name, .. extra,
        ];
    }

    /// <summary>The records that end the archive, given the number of files and the central directory's start and end offsets.</summary>
    public static byte[] End(int files, long start, long end)
    {
        const int Zip64RecordLength = 44;
        var count = Math.Min(files, ushort.MaxValue);
        byte[] last = [.. "PK\u0005\u0006"u8, .. Numbers(2, 0, 0, count, count), .. Numbers(4, Math.Min(end - start, Wide), Math.Min(start, Wide)), 0, 0];
        return files < ushort.MaxValue && end < Wide ? last :
        [
            .. "PK\u0006\u0006"u8, .. Numbers(8, Zip64RecordLength), .. Numbers(2, Unix | Zip64, Zip64), .. Numbers(4, 0, 0),
            .. Numbers(8, files, files, end - start, start), .. "PK\u0006\u0007"u8, .. Numbers(4, 0), .. Numbers(8, end), .. Numbers(4, 1), .. last,
        ];
    }

    private static bool IsWide(ExportFile file) => PackedLength(file) >= Wide;

    /// <summary>The ZIP64 field, and Info-ZIP's extended timestamp.</summary>
    private static byte[] Extra(ExportFile file, long[] wide)
    {
        byte[] sizes = wide.Length == 0 ? [] : [.. Numbers(2, 1, 8 * wide.Length), .. Numbers(8, wide)];
        return file.Time.Unix is { } seconds ? [.. sizes, .. "UT"u8, 5, 0, 1, .. Numbers(4, seconds)] : sizes;
    }

    /// <summary>Little-endian numbers of one width.</summary>
    private static byte[] Numbers(int width, params ReadOnlySpan<long> values)
    {
        var bytes = new byte[width * values.Length];
        for (var index = 0; index < bytes.Length; index++)
            bytes[index] = (byte)(values[index / width] >> (8 * (index % width)));
        return bytes;
    }
}

/// <summary>The date of a file in an archive.</summary>
/// <param name="Dos">The wall-clock time in MS-DOS format, which all programs read. It can be from 1980 to 2107.</param>
/// <param name="Unix">The Unix time in seconds; <see langword="null"/> if the UTC offset is unknown, or the time is outside 1901 to 2038.</param>
internal readonly record struct ZipTime(uint Dos, int? Unix)
{
    private static readonly DateTime First = new(1980, 1, 1), Last = new(2107, 12, 31);

    public static ZipTime Of(DateTime clock, DateTimeOffset? moment)
    {
        var time = clock < First ? First : clock > Last ? Last : clock;
        var seconds = (moment ?? (clock < First ? new DateTimeOffset(clock.Ticks, TimeSpan.Zero) : null))?.ToUnixTimeSeconds();
        return new ZipTime(
            (uint)(((time.Year - First.Year) << 25) | (time.Month << 21) | (time.Day << 16) | (time.Hour << 11) | (time.Minute << 5) | (time.Second / 2)),
            seconds is >= int.MinValue and <= int.MaxValue ? (int)seconds : null);
    }
}
