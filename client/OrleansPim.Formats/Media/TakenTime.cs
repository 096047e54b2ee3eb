using System.Globalization;

namespace OrleansPim.Formats.Media;

/// <summary>Finds when a photo or video was taken, by following the structure of its file. Pure; any bytes are allowed.</summary>
internal static class TakenTime
{
    /// <summary>The ISO 8601 form of the date and time, which an offset may follow.</summary>
    public const string Format = "yyyy-MM-dd'T'HH:mm:ss";

    /// <summary>The offset of a time in UTC whose local offset is unknown (RFC 3339 section 4.3).</summary>
    public const string UnknownOffset = "-00:00";

    /// <summary>How much of the beginning is searched if the structure of a file leads to no date: 192 KiB.</summary>
    public const int StartLength = 192 * 1024;

    private const int PartLength = 64 * 1024;
    private const long LastUnixSecond = 253_370_764_799;

    /// <returns>
    /// As in <c>ItemInfo.TakenAt</c>, or <see langword="null"/>. It is provisional if <see cref="FileParts.Missing"/> is set afterwards.
    /// </returns>
    public static string? Find(FileParts file)
    {
        var head = file.Read(0, MediaFormat.HeadLength);
        var listed = MediaFormat.Of(head) switch
        {
            MediaFormat.Jpeg => InJpeg(file),
            MediaFormat.Png => InPng(file),
            MediaFormat.Webp => InWebp(file),
            _ when MediaFormat.HasBoxes(head) => InBoxes(MediaBox.Root(file)),

            // TIFF and most raw formats are one EXIF block.
            _ => ExifDate.At(file, 0),
        };
        return listed ?? ExifDate.Find(file.Read(0, StartLength)) ?? InXmp(file, MediaFormat.Of(head));
    }

    /// <summary>Formats a Unix time. Returns <see langword="null"/> for zero, and for times outside about the years 1000 to 9998.</summary>
    public static string? OfUnixSeconds(long seconds) => seconds is 0 or < -LastUnixSecond / 8 or > LastUnixSecond
        ? null
        : DateTimeOffset.FromUnixTimeSeconds(seconds).ToString(Format, CultureInfo.InvariantCulture) + UnknownOffset;

    /// <summary>Whether a text has the form of <c>ItemInfo.TakenAt</c>.</summary>
    public static bool IsValid(string? text) => text is { Length: 19 or 25 }
        && DateTimeOffset.TryParseExact(text, [Format, Format + "zzz"], CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out _);

    /// <summary>Searches the XMP metadata. It is near the beginning, except that PNG and WebP may end with it, and HEIC lists it in its table.</summary>
    private static string? InXmp(FileParts file, string? format)
    {
        IEnumerable<long> offsets = format is MediaFormat.Png or MediaFormat.Webp ? [Math.Max(0, file.Length - PartLength)]
            : MediaFormat.IsHeif(format) && MediaBox.Root(file).Child("meta") is { } meta ? HeifItems.FindXmp(meta)
            : [];
        return XmpDate.Find(file.Read(0, StartLength))
            ?? offsets.Select(offset => XmpDate.Find(file.Read(offset, PartLength))).FirstOrDefault(date => date is not null);
    }

    /// <summary>The segments before the first scan (ITU-T T.81 annex B).</summary>
    private static string? InJpeg(FileParts file)
    {
        const int Exif = 0xFFE1, Filler = 0xFFFF, StartOfScan = 0xFFDA;
        long at = 2;
        for (var count = 0; count < FileParts.MaximumListed && file.Number(at, 2) is > 0xFF00 and not StartOfScan and var marker; count++)
        {
            if (marker == Exif && ExifDate.At(file, at + 4) is { } date)
                return date;
            at += marker == Filler ? 1 : 2 + Math.Max(2, file.Number(at + 2, 2));
        }

        return null;
    }

    /// <summary>The chunks before the pixels, and then the end of the file: the pixels are in many chunks, and a walk over them would load all of it.</summary>
    private static string? InPng(FileParts file)
    {
        long at = 8;
        for (var count = 0; count < FileParts.MaximumListed && file.Number(at, 4) is >= 0 and var length; count++)
        {
            var type = file.Text(at + 4, 4);
            if (type == "eXIf")
                return ExifDate.At(file, at + 8);
            if (type == "IDAT")
                return ExifDate.Find(file.Read(Math.Max(at, file.Length - PartLength), PartLength));
            at += 12 + length;
        }

        return null;
    }

    private static string? InWebp(FileParts file)
    {
        long at = 12;
        for (var count = 0; count < FileParts.MaximumListed && file.Number(at + 4, 4, isLittleEndian: true) is >= 0 and var length; count++)
        {
            if (file.Text(at, 4) == "EXIF")
                return ExifDate.At(file, at + 8);
            at += 8 + length + (length & 1);
        }

        return null;
    }

    private static string? InBoxes(MediaBox root)
    {
        foreach (var box in root.Children())
        {
            if (box.Type == "moov")
                return VideoDate.Find(box);
            if (box.Type == "meta" && HeifItems.FindExif(box) is { } exif && ExifDate.At(root.File, exif) is { } date)
                return date;
        }

        return null;
    }
}
