namespace OrleansPim.Formats.Media;

/// <summary>Reads the table of items of a HEIC or AVIF file (ISO/IEC 14496-12 section 8.11). Pure; any bytes are allowed.</summary>
internal static class HeifItems
{
    private const int MaximumEntryLength = 256, MaximumPackets = 4;

    /// <summary>The offset of the EXIF block in the file; <see langword="null"/> if the table lists none.</summary>
    /// <param name="meta">The <c>meta</c> box of the file.</param>
    public static long? FindExif(MediaBox meta) =>

        // The item begins with the distance to the block (ISO/IEC 23008-12 section A.2.1).
        Entries(meta).FirstOrDefault(entry => entry.Type == "Exif") is { } exif && Locate(meta, exif.Id) is { } item
            ? item + 4 + meta.File.Number(item, 4)
            : null;

    /// <summary>The offsets of the XMP packets in the file. An HDR photo has a second one for its gain map.</summary>
    public static IEnumerable<long> FindXmp(MediaBox meta) => Entries(meta)
        .Where(entry => entry.Type == "mime" && entry.Box.Text(0, MaximumEntryLength).Contains("application/rdf+xml", StringComparison.Ordinal))
        .Take(MaximumPackets).Select(entry => Locate(meta, entry.Id)).OfType<long>();

    public static IEnumerable<HeifEntry> Entries(MediaBox meta) =>
        from entry in meta.Child("iinf") is { } list ? list.Children(MediaBox.VersionLength + (list.Version == 0 ? 2 : 4)) : []
        let at = entry.Start + MediaBox.VersionLength
        let idLength = entry.Version == 2 ? 2 : 4
        select new HeifEntry(meta.File.Number(at, idLength), meta.File.Text(at + idLength + 2, 4), entry);

    /// <summary>Clears the flag that hides the tiles of a grid. Older versions of libheif decode a single image only if it is visible.</summary>
    public static void ShowHiddenItems(byte[] photo)
    {
        foreach (var entry in MediaBox.Root(FileParts.Of(photo)).Child("meta") is { } meta ? Entries(meta) : [])
        {
            if (entry.Box.End - entry.Box.Start >= MediaBox.VersionLength)
                photo[entry.Box.Start + MediaBox.VersionLength - 1] &= 0xFE;
        }
    }

    /// <summary>
    /// Renames the references that attach metadata or an auxiliary image to several images, as in the HDR photos of recent iPhones. libheif before 1.18
    /// refuses a whole file for them, and a thumbnail needs none.
    /// </summary>
    public static void HideSharedReferences(byte[] photo)
    {
        if (MediaBox.Root(FileParts.Of(photo)).Child("meta")?.Child("iref") is not { } references)
            return;
        var idLength = references.Version == 0 ? 2 : 4;
        foreach (var reference in references.Children(MediaBox.VersionLength))
        {
            if (reference.Type is "cdsc" or "auxl" && reference.File.Number(reference.Start + idLength, 2) > 1)
                "skip"u8.CopyTo(photo.AsSpan((int)reference.Start - 4));
        }
    }

    /// <summary>The file offset of an item's first extent, from the <c>iloc</c> box; <see langword="null"/> if it cannot be located.</summary>
    public static long? Locate(MediaBox meta, long id)
    {
        if (meta.Child("iloc") is not { } locations)
            return null;
        var (file, version, at) = (meta.File, locations.Version, locations.Start + MediaBox.VersionLength);
        var sizes = (int)Next(2);

        // Four bits each give the width of a field in bytes. An item's offsets count from the file's start (method 0) or from the idat box (method 1).
        var (offsetSize, lengthSize, baseSize, indexSize) = ((sizes >> 12) & 15, (sizes >> 8) & 15, (sizes >> 4) & 15, version == 0 ? 0 : sizes & 15);
        var idSize = version < 2 ? 2 : 4;
        for (var left = Math.Min(Next(idSize), FileParts.MaximumListed); left > 0 && at < locations.End; left--)
        {
            var (item, method, _, start, extents) = (Next(idSize), version == 0 ? 0 : Next(2) & 15, Next(2), Next(baseSize), Next(2));
            if (item == id)
                return (method switch { 0 => 0, 1 => meta.Child("idat")?.Start, _ => null }) + start + file.Number(at + indexSize, offsetSize);
            at += Math.Max(0, extents) * (indexSize + offsetSize + lengthSize);
        }

        return null;

        long Next(int size) => file.Number((at += size) - size, size);
    }
}

/// <summary>An item in the table of a HEIC or AVIF file.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Type">Its four characters.</param>
/// <param name="Box">Its <c>infe</c> box.</param>
internal sealed record HeifEntry(long Id, string Type, MediaBox Box);
