namespace OrleansPim.Formats.Media;

/// <summary>Reads the table of items of a HEIC or AVIF file (ISO/IEC 14496-12 section 8.11). Pure; any bytes are allowed.</summary>
internal static class HeifItems
{
    /// <summary>The offset of the EXIF block in the file; <see langword="null"/> if the table lists none.</summary>
    /// <param name="meta">The <c>meta</c> box of the file.</param>
    public static long? FindExif(MediaBox meta)
    {
        var file = meta.File;
        if (meta.Child("iinf") is not { } list || meta.Child("iloc") is not { } locations)
            return null;
        foreach (var entry in list.Children(MediaBox.VersionLength + (list.Version == 0 ? 2 : 4)))
        {
            var (at, idLength) = (entry.Start + MediaBox.VersionLength, entry.Version == 2 ? 2 : 4);
            if (file.Text(at + idLength + 2, 4) != "Exif")
                continue;

            // The item begins with the distance to the block (ISO/IEC 23008-12 section A.2.1).
            return Locate(meta, locations, file.Number(at, idLength)) is { } item ? item + 4 + file.Number(item, 4) : null;
        }

        return null;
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

    /// <summary>The offset of an item's first extent.</summary>
    private static long? Locate(MediaBox meta, MediaBox locations, long id)
    {
        var (file, version, at) = (meta.File, locations.Version, locations.Start + MediaBox.VersionLength);
        var sizes = (int)Next(2);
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
