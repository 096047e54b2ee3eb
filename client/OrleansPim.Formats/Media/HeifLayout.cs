using System.Numerics;

namespace OrleansPim.Formats.Media;

/// <summary>How the primary image of a HEIC file is composed of coded images (ISO/IEC 23008-12 sections 6.5 and 6.6.2.3). Any bytes are allowed.</summary>
/// <param name="Tiles">The ids of the coded images, row by row. An image that is no grid is its own only tile.</param>
/// <param name="Columns">The number of tiles in a row.</param>
/// <param name="Size">The size of the image as it is shown, in pixels.</param>
/// <param name="Placement">Maps the joined tiles to the shown image: its cropping, rotation and mirroring.</param>
internal sealed record HeifLayout(IReadOnlyList<uint> Tiles, int Columns, Vector2 Size, Matrix3x2 Placement)
{
    /// <returns><see langword="null"/> if the table of the file is damaged.</returns>
    public static HeifLayout? Of(byte[] photo)
    {
        if (MediaBox.Root(FileParts.Of(photo)).Child("meta") is not { } meta || meta.Child("pitm") is not { } primary)
            return null;
        var id = meta.File.Number(primary.Start + MediaBox.VersionLength, primary.Version == 0 ? 2 : 4);
        var properties = PropertiesOf(meta, id).ToList();
        var layout = HeifItems.Entries(meta).Any(entry => entry.Id == id && entry.Type == "grid") ? ReadGrid(meta, id)
            : properties.Find(box => box.Type == "ispe") is { } size
                ? new([(uint)id], 1, Pair(size, size.Start + MediaBox.VersionLength, 4), Matrix3x2.Identity)
            : null;
        return layout is not null && properties.Aggregate(layout, Transform) is { Size: { X: >= 1, Y: >= 1 } } shown ? shown : null;
    }

    private static HeifLayout? ReadGrid(MediaBox meta, long id)
    {
        var file = meta.File;
        if (HeifItems.Locate(meta, id) is not { } at || meta.Child("iref") is not { } references)
            return null;
        var (rows, columns, idLength) = ((int)file.Number(at + 2, 1) + 1, (int)file.Number(at + 3, 1) + 1, references.Version == 0 ? 2 : 4);
        var tiles = references.Children(MediaBox.VersionLength).FirstOrDefault(box => box.Type == "dimg" && file.Number(box.Start, idLength) == id);
        if (tiles is null || rows * columns == 0 || file.Number(tiles.Start + idLength, 2) != rows * columns)
            return null;
        return new(
            [.. Enumerable.Range(1, rows * columns).Select(index => (uint)file.Number(tiles.Start + 2 + (index * idLength), idLength))], columns,
            Pair(meta, at + 4, (file.Number(at + 1, 1) & 1) == 0 ? 2 : 4), Matrix3x2.Identity);
    }

    /// <summary>The properties of an item, in the order in which they apply.</summary>
    private static IEnumerable<MediaBox> PropertiesOf(MediaBox meta, long id)
    {
        var (file, table) = (meta.File, meta.Child("iprp"));
        if (table?.Child("ipco")?.Children().ToList() is not { } all || table.Child("ipma") is not { } uses)
            return [];
        var (idLength, indexLength) = (uses.Version == 0 ? 2 : 4, 1 + (int)(file.Number(uses.Start + 3, 1) & 1));
        var at = uses.Start + MediaBox.VersionLength + 4;
        while (at < uses.End && file.Number(at, idLength) != id)
            at += idLength + 1 + (Math.Max(0, file.Number(at + idLength, 1)) * indexLength);

        // The highest bit of an index marks the property as essential. Indexes begin at 1.
        return Enumerable.Range(0, at < uses.End ? (int)Math.Max(0, file.Number(at + idLength, 1)) : 0)
            .Select(use => (int)file.Number(at + idLength + 1 + (use * indexLength), indexLength) & ((1 << ((8 * indexLength) - 1)) - 1))
            .Select(index => all.ElementAtOrDefault(index - 1)).OfType<MediaBox>();
    }

    private static HeifLayout Transform(HeifLayout layout, MediaBox property)
    {
        var (width, height, value) = (layout.Size.X, layout.Size.Y, (int)property.File.Number(property.Start, 1));

        // irot counts quarter turns anticlockwise; imir swaps top and bottom (0) or left and right (1); clap crops.
        var (step, size) = (property.Type, value & 3) switch
        {
            ("irot", 1) => (new Matrix3x2(0, -1, 1, 0, 0, width), new Vector2(height, width)),
            ("irot", 2) => (new Matrix3x2(-1, 0, 0, -1, width, height), layout.Size),
            ("irot", 3) => (new Matrix3x2(0, 1, -1, 0, height, 0), new Vector2(height, width)),
            ("imir", 0) => (new Matrix3x2(1, 0, 0, -1, 0, height), layout.Size),
            ("imir", 1) => (new Matrix3x2(-1, 0, 0, 1, width, 0), layout.Size),
            ("clap", _) => Crop(layout.Size, property),
            _ => (Matrix3x2.Identity, layout.Size),
        };
        return layout with { Size = size, Placement = layout.Placement * step };
    }

    /// <summary>A clean aperture is four fractions: its width and height, and the offset of its centre from the centre of the image.</summary>
    private static (Matrix3x2, Vector2) Crop(Vector2 whole, MediaBox aperture)
    {
        var size = Vector2.Min(whole, new Vector2(Fraction(0), Fraction(1)));
        return (Matrix3x2.CreateTranslation(-Vector2.Round(((whole - size) / 2) + new Vector2(Fraction(2), Fraction(3)))), size);

        float Fraction(int index) =>
            (float)(int)aperture.File.Number(aperture.Start + (8 * index), 4) / Math.Max(1, aperture.File.Number(aperture.Start + (8 * index) + 4, 4));
    }

    private static Vector2 Pair(MediaBox box, long at, int length) => new(box.File.Number(at, length), box.File.Number(at + length, length));
}
