using System.Globalization;

namespace OrleansPim.Formats.Media;

/// <summary>Finds the date in an EXIF block. Pure; any bytes are allowed.</summary>
internal static class ExifDate
{
    private const ushort ChangedTag = 0x0132;
    private const ushort ExifTag = 0x8769;
    private const ushort TakenTag = 0x9003;
    private const ushort DigitizedTag = 0x9004;
    private const ushort ChangedOffsetTag = 0x9010;
    private const ushort TakenOffsetTag = 0x9011;
    private const ushort DigitizedOffsetTag = 0x9012;
    private const int DateLength = 19;
    private const int OffsetLength = 6;

    private static ReadOnlySpan<byte> Marker => "Exif\0\0"u8;

    /// <summary>Searches bytes for the markers that precede an EXIF block in JPEG, HEIC, PNG and WebP, and reads the date in that block.</summary>
    /// <param name="start">A part of the photo.</param>
    /// <returns>As in <c>ItemInfo.TakenAt</c>; <see langword="null"/> if these bytes contain no date.</returns>
    public static string? Find(ReadOnlySpan<byte> start)
    {
        var block = Block(start, Marker, 0);
        if (block.IsEmpty)
            block = Block(start, "eXIf"u8, 0);
        if (block.IsEmpty)
            block = Block(start, "EXIF"u8, sizeof(uint));
        return At(FileParts.Of(block.ToArray()), 0);
    }

    /// <summary>Reads the date in the block that begins at an offset, with or without its marker.</summary>
    /// <returns>As in <c>ItemInfo.TakenAt</c>; <see langword="null"/> if there is no block, or it has no date.</returns>
    public static string? At(FileParts file, long offset)
    {
        if (ExifDirectory.First(file, file.Read(offset, Marker.Length).SequenceEqual(Marker) ? offset + Marker.Length : offset) is not { } image)
            return null;
        var exif = image.Child(ExifTag);

        // When it was taken, or else digitised, or else last written.
        return Read(exif, TakenTag, exif, TakenOffsetTag)
            ?? Read(exif, DigitizedTag, exif, DigitizedOffsetTag)
            ?? Read(image, ChangedTag, exif, ChangedOffsetTag);
    }

    private static ReadOnlySpan<byte> Block(ReadOnlySpan<byte> start, ReadOnlySpan<byte> marker, int gap)
    {
        // HEIC has the marker in its list of contents first, where no block follows.
        while (start.IndexOf(marker) is >= 0 and var at && start.Length - at >= marker.Length + gap)
        {
            start = start[(at + marker.Length)..];
            if (ExifDirectory.IsBlock(start[gap..]))
                return start[gap..];
        }
        return default;
    }

    private static string? Read(ExifDirectory? directory, ushort tag, ExifDirectory? offsets, ushort offsetTag)
    {
        // Cameras that do not know the time write blanks or zeros.
        if (!DateTime.TryParseExact(
            directory?.Text(tag, DateLength), "yyyy:MM:dd HH:mm:ss", CultureInfo.InvariantCulture, DateTimeStyles.None, out var date))
        {
            return null;
        }
        var text = date.ToString(TakenTime.Format, CultureInfo.InvariantCulture);
        var withOffset = text + offsets?.Text(offsetTag, OffsetLength);
        return TakenTime.IsValid(withOffset) ? withOffset : text;
    }
}

/// <summary>One directory of an EXIF block (CIPA DC-008 section 4.6, TIFF 6.0 section 2), read in place.</summary>
/// <remarks>
/// This minimal parser scans only the two directories that can hold a date, once each. A general library follows every pointer in every maker note, and a
/// malicious file can contain any number of them.
/// </remarks>
/// <param name="file">The file.</param>
/// <param name="origin">The file offset of the block, which starts with its byte order mark.</param>
/// <param name="offset">Where the directory begins in the block.</param>
internal sealed class ExifDirectory(FileParts file, long origin, long offset)
{
    private const int EntryLength = 12;
    private const int InlineLength = 4;
    private const ushort Ascii = 2;
    private const ushort ShortType = 3;
    private const ushort Long = 4;

    private readonly bool _isLittleEndian = file.Number(origin, 1) == 'I';

    /// <summary>Whether an EXIF block begins here.</summary>
    public static bool IsBlock(ReadOnlySpan<byte> tiff) => tiff.StartsWith("II*\0"u8) || tiff.StartsWith("MM\0*"u8);

    /// <summary>The first directory of the block at an offset; <see langword="null"/> if no block begins there.</summary>
    public static ExifDirectory? First(FileParts file, long origin) =>
        IsBlock(file.Read(origin, 4)) ? new ExifDirectory(file, origin, 0).Follow(origin + 4) : null;

    /// <summary>Reads an ASCII field of this directory.</summary>
    /// <param name="tag">The field's tag.</param>
    /// <param name="maximumLength">A longer text is treated as missing.</param>
    /// <returns>Empty if there is none.</returns>
    public string Text(ushort tag, int maximumLength)
    {
        if (Find(tag, Ascii) is not { } entry || Number(entry + 4, 4) is not (> 0 and var count) || count > maximumLength + 1)
            return string.Empty;
        var text = file.Text(count <= InlineLength ? entry + 8 : origin + Number(entry + 8, 4), (int)count);
        return text.Length < count ? string.Empty : text.TrimEnd('\0', ' ');
    }

    /// <summary>Reads a 16-bit field of this directory; 0 if it is missing.</summary>
    public int Short(ushort tag) => Find(tag, ShortType) is { } entry ? (int)Number(entry + 8, 2) : 0;

    /// <summary>The directory that this one points to; <see langword="null"/> if there is none.</summary>
    public ExifDirectory? Child(ushort tag) => Find(tag, Long) is { } entry ? Follow(entry + 8) : null;

    private ExifDirectory? Follow(long pointer) => Number(pointer, 4) is >= 0 and var target ? new ExifDirectory(file, origin, target) : null;

    /// <returns>The offset of the entry in the file.</returns>
    private long? Find(ushort tag, ushort type)
    {
        var entry = origin + offset + 2;
        for (var left = Math.Min(Number(origin + offset, 2), FileParts.MaximumListed); left > 0 && Number(entry, 2) is >= 0 and var found; left--)
        {
            if (found == tag)
                return Number(entry + 2, 2) == type ? entry : null;
            entry += EntryLength;
        }
        return null;
    }

    private long Number(long at, int size) => file.Number(at, size, _isLittleEndian);
}
