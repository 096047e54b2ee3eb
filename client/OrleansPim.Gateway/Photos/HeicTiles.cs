using System.Numerics;
using OrleansPim.Formats.Media;
using SkiaSharp;

namespace OrleansPim.Gateway.Photos;

/// <summary>Decodes a HEIC photo that does not fit into memory whole: one tile after another, each drawn at half its size.</summary>
/// <remarks>
/// libheif has calls for tiles only from 1.19 on, which Debian 12 and Ubuntu 24.04 lack. So each tile is decoded as an image of its own, and
/// <see cref="HeifLayout"/> places it. Halving averages four pixels of one tile, so it leaves no seams.
/// </remarks>
internal static class HeicTiles
{
    private static readonly SKColor[] Channels = [SKColors.Red, SKColors.Lime, SKColors.Blue];

    /// <param name="context">The libheif context of the file, whose tiles <see cref="HeifItems.ShowHiddenItems"/> has made visible.</param>
    /// <param name="layout">Its layout.</param>
    /// <param name="colors">Its colour space.</param>
    /// <param name="size">The longer edge of the thumbnail, in pixels. The result is not smaller.</param>
    /// <returns>The upright picture; <see langword="null"/> if a tile is damaged, or too large for the memory.</returns>
    public static SKBitmap? Decode(nint context, HeifLayout layout, SKColorSpace colors, int size)
    {
        var scale = Math.Max(layout.Size.X, layout.Size.Y) >= 2 * size ? 0.5f : 1;
        var picture = new SKBitmap(new SKImageInfo(
            Math.Max(1, (int)(layout.Size.X * scale)), Math.Max(1, (int)(layout.Size.Y * scale)), SKColorType.Rgba8888, SKAlphaType.Opaque, colors));
        using var canvas = new SKCanvas(picture);
        canvas.Clear(SKColors.Black);
        var (matrix, options) = (layout.Placement * Matrix3x2.CreateScale(scale), LibHeif.NewTileOptions());
        canvas.SetMatrix(new SKMatrix(matrix.M11, matrix.M21, matrix.M31, matrix.M12, matrix.M22, matrix.M32, 0, 0, 1));
        foreach (var (index, id) in layout.Tiles.Index())
        {
            // Separate planes need the least memory, which matters for a photo that is a single tile.
            if (LibHeif.GetImage(context, id, out var handle).Code != 0 || LibHeif.Decode(handle, out var tile, LibHeif.Rgb, LibHeif.Planar, options).Code != 0
                || !TryDraw(canvas, tile, index % layout.Columns, index / layout.Columns, colors))
            {
                picture.Dispose();
                return null;
            }

            LibHeif.Release(tile);
        }

        return picture;
    }

    private static bool TryDraw(SKCanvas canvas, nint tile, int column, int row, SKColorSpace colors)
    {
        foreach (var (index, color) in Channels.Index())
        {
            var channel = LibHeif.RedChannel + index;
            var info = new SKImageInfo(LibHeif.WidthOf(tile, channel), LibHeif.HeightOf(tile, channel), SKColorType.Gray8, SKAlphaType.Opaque, colors);
            var pixels = LibHeif.PixelsOf(tile, channel, out var stride);
            using var plane = pixels != 0 && LibHeif.BitsOf(tile, channel) == 8 ? SKImage.FromPixels(info, pixels, stride) : null;
            if (plane is null)
                return false;

            // Tints the grey plane red, green or blue. It uses a matrix, because a plain colour would be converted into the photo's colour space.
            using var filter = SKColorFilter.CreateColorMatrix(
                [color.Red / 255f, 0, 0, 0, 0, 0, color.Green / 255f, 0, 0, 0, 0, 0, color.Blue / 255f, 0, 0, 0, 0, 0, 1, 0]);
            using var paint = new SKPaint { ColorFilter = filter, BlendMode = SKBlendMode.Plus };
            var place = SKRect.Create(column * info.Width, row * info.Height, info.Width, info.Height);
            canvas.DrawImage(plane, place, new SKSamplingOptions(SKFilterMode.Linear), paint);
        }

        return true;
    }
}
