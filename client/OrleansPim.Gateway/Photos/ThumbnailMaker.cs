using OrleansPim.Formats.Media;
using SkiaSharp;

namespace OrleansPim.Gateway.Photos;

/// <summary>Creates an upright sRGB thumbnail of a photo. It has no side effects, and accepts untrusted input.</summary>
internal static class ThumbnailMaker
{
    public const string TooManyPixels = "The photo has too many pixels.";

    private const int Quality = 82;
    private const int ScaleSteps = 8;
    private const ushort OrientationTag = 0x0112;

    /// <summary>Makes a thumbnail.</summary>
    /// <param name="photo">The whole photo, at most <see cref="ThumbnailLimits.PhotoBytes"/>.</param>
    /// <param name="size">The length of its longer edge, in pixels; a smaller photo is not enlarged.</param>
    /// <exception cref="PictureException">The format is unsupported, or the photo is damaged or exceeds the limits.</exception>
    public static Thumbnail Make(byte[] photo, int size)
    {
        CheckKind(photo);
        using var stream = new MemoryStream(photo, writable: false);
        using var codec = SKCodec.Create(stream) ?? throw new PictureException("The photo's header is damaged.");
        using var picture = Decode(codec, size);
        return Render(picture, OriginOf(codec, photo), size);
    }

    /// <summary>Rotates, scales and encodes decoded pixels.</summary>
    public static Thumbnail Render(SKBitmap picture, SKEncodedOrigin origin, int size)
    {
        using var upright = Turn(picture, origin, size);
        var format = upright.AlphaType == SKAlphaType.Opaque ? SKEncodedImageFormat.Jpeg : SKEncodedImageFormat.Png;
        using var encoded = upright.Encode(format, Quality) ?? throw new PictureException("The thumbnail could not be encoded.");
        return new Thumbnail(format == SKEncodedImageFormat.Jpeg ? "image/jpeg" : "image/png", encoded.ToArray());
    }

    /// <summary>Whether a picture is small enough to be held in memory completely.</summary>
    public static bool IsWithin(SKSizeI size) => (long)size.Width * size.Height <= ThumbnailLimits.WholePixels;

    /// <summary>Rejects unsupported formats and oversized JPEGs before any decoder allocates memory for them.</summary>
    private static void CheckKind(ReadOnlySpan<byte> photo)
    {
        if (JpegSurvey.IsJpeg(photo))
        {
            var survey = JpegSurvey.Of(photo);
            if (survey.Pixels > (survey.IsWhole ? ThumbnailLimits.WholePixels : ThumbnailLimits.RowPixels))
                throw new PictureException(TooManyPixels);
            return;
        }
        if (MediaFormat.Of(photo) is not (MediaFormat.Png or MediaFormat.Gif or MediaFormat.Webp) and var format)
            throw new PictureException(MediaFormat.IsHeif(format) ? HeicDecoder.Missing : "Thumbnails are available only for JPEG, PNG, WebP, GIF and HEIC.");
    }

    private static SKBitmap Decode(SKCodec codec, int size)
    {
        var dimensions = Scale(codec, size);
        if (!IsWithin(dimensions) || (codec.EncodedFormat != SKEncodedImageFormat.Jpeg && !IsWithin(codec.Info.Size)))
            throw new PictureException(TooManyPixels);
        var alpha = codec.Info.AlphaType == SKAlphaType.Opaque ? SKAlphaType.Opaque : SKAlphaType.Premul;
        using var srgb = SKColorSpace.CreateSrgb();
        var picture = new SKBitmap(new SKImageInfo(dimensions.Width, dimensions.Height, SKColorType.Rgba8888, alpha, srgb));
        if (codec.GetPixels(picture.Info, picture.GetPixels()) == SKCodecResult.Success)
            return picture;

        // A truncated picture is refused too, because its thumbnail would present a part as the whole.
        picture.Dispose();
        throw new PictureException("The photo is damaged or truncated.");
    }

    /// <summary>The smallest decoded picture that is not smaller than the thumbnail: a JPEG is scaled while it is decoded.</summary>
    private static SKSizeI Scale(SKCodec codec, int size)
    {
        for (var step = 1; step < ScaleSteps; step++)
        {
            var dimensions = codec.GetScaledDimensions((float)step / ScaleSteps);
            if (Math.Max(dimensions.Width, dimensions.Height) >= size)
                return dimensions;
        }
        return codec.Info.Size;
    }

    /// <summary>Reads the EXIF orientation. The decoder does not read it from a PNG.</summary>
    private static SKEncodedOrigin OriginOf(SKCodec codec, byte[] photo)
    {
        var marker = "eXIf"u8;
        if (codec.EncodedFormat != SKEncodedImageFormat.Png || photo.AsSpan().IndexOf(marker) is not (>= 0 and var at))
            return codec.EncodedOrigin;
        return ExifDirectory.First(FileParts.Of(photo), at + marker.Length)?.Short(OrientationTag) is >= 1 and <= 8 and var origin
            ? (SKEncodedOrigin)origin
            : codec.EncodedOrigin;
    }

    private static SKBitmap Turn(SKBitmap picture, SKEncodedOrigin origin, int size)
    {
        var isOnSide = origin >= SKEncodedOrigin.LeftTop;
        var factor = Math.Min(1f, (float)size / Math.Max(picture.Width, picture.Height));
        var width = Math.Max(1, (int)MathF.Round(picture.Width * factor));
        var height = Math.Max(1, (int)MathF.Round(picture.Height * factor));
        var alpha = picture.AlphaType == SKAlphaType.Opaque ? SKAlphaType.Opaque : SKAlphaType.Premul;
        using var srgb = SKColorSpace.CreateSrgb();
        var upright = new SKBitmap(new SKImageInfo(isOnSide ? height : width, isOnSide ? width : height, SKColorType.Rgba8888, alpha, srgb));
        using var canvas = new SKCanvas(upright);

        // A new bitmap is not initialized, and would show through transparent pixels.
        canvas.Clear();
        canvas.SetMatrix(MatrixOf(origin, width, height));
        picture.SetImmutable();
        using var image = SKImage.FromBitmap(picture);
        canvas.DrawImage(image, SKRect.Create(width, height), new SKSamplingOptions(SKFilterMode.Linear, SKMipmapMode.Linear), null);
        return upright;
    }

    /// <summary>The transformation that applies an EXIF orientation to a picture of this size (CIPA DC-008 section 4.6.4).</summary>
    private static SKMatrix MatrixOf(SKEncodedOrigin origin, int width, int height) => origin switch
    {
        SKEncodedOrigin.TopRight => new SKMatrix(-1, 0, width, 0, 1, 0, 0, 0, 1),
        SKEncodedOrigin.BottomRight => new SKMatrix(-1, 0, width, 0, -1, height, 0, 0, 1),
        SKEncodedOrigin.BottomLeft => new SKMatrix(1, 0, 0, 0, -1, height, 0, 0, 1),
        SKEncodedOrigin.LeftTop => new SKMatrix(0, 1, 0, 1, 0, 0, 0, 0, 1),
        SKEncodedOrigin.RightTop => new SKMatrix(0, -1, height, 1, 0, 0, 0, 0, 1),
        SKEncodedOrigin.RightBottom => new SKMatrix(0, -1, height, -1, 0, width, 0, 0, 1),
        SKEncodedOrigin.LeftBottom => new SKMatrix(0, 1, 0, -1, 0, width, 0, 0, 1),
        _ => SKMatrix.Identity,
    };
}

/// <summary>A smaller picture of a photo.</summary>
/// <param name="ContentType">Its media type.</param>
/// <param name="Body">Its bytes.</param>
internal sealed record Thumbnail(string ContentType, byte[] Body);

/// <summary>The resource limits for one thumbnail. A photo that exceeds them is still stored and served, but has no thumbnail.</summary>
internal static class ThumbnailLimits
{
    /// <summary>The longest photo that is read for a thumbnail, in bytes.</summary>
    public const int PhotoBytes = 32 * 1024 * 1024;

    /// <summary>The pixel limit for a JPEG that is decoded row by row.</summary>
    public const long RowPixels = 100_000_000;

    /// <summary>The pixel limit for a picture that is completely in memory. It takes 50 MB, and admits the 12 megapixels of most phones.</summary>
    public const long WholePixels = 12_500_000;

    /// <summary>The pixel limit for a HEIC that is decoded tile by tile. It admits 50-megapixel photos. A quarter of the pixels is in memory.</summary>
    public const long TiledPixels = 51_000_000;

    /// <summary>The scan limit for a JPEG; a typical progressive one has 10. Even a short scan costs a pass over the whole picture.</summary>
    public const int Scans = 24;

    /// <summary>The processor time of the process that decodes a HEIC photo, in seconds. A photo of 48 megapixels and 8 MB takes 5.</summary>
    public const long DecoderSeconds = 20;

    /// <summary>The memory of that process, in bytes.</summary>
    public const long DecoderBytes = 384 * 1024 * 1024;

    /// <summary>How long the gateway waits for that process, which may get little processor time on a busy machine.</summary>
    public static TimeSpan DecoderTimeout => TimeSpan.FromMinutes(2);

    /// <summary>The lengths of the longer edge that may be asked for, in pixels.</summary>
    public static ReadOnlySpan<int> Sizes => [64, 128, 256, 512, 1024, 2048];

    /// <summary>How many thumbnails are made at once: as many as fit beside the heap, on at most half of the processors, and at least one.</summary>
    /// <remarks>Decoders use memory outside the heap. In a container, .NET leaves a quarter of the memory for that: a third of the heap limit.</remarks>
    public static int Decoders(long heapLimit, int processors) => (int)Math.Max(1, Math.Min(heapLimit / 3 / DecoderBytes, processors / 2));
}

/// <summary>Thrown if no thumbnail can be created: the format is unsupported, or the photo is damaged or exceeds the limits.</summary>
/// <param name="message">The reason, as a sentence.</param>
internal sealed class PictureException(string message) : Exception(message);
