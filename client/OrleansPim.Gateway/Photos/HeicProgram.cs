using System.Globalization;
using System.Runtime.InteropServices;
using OrleansPim.Formats.Media;
using SkiaSharp;

namespace OrleansPim.Gateway.Photos;

/// <summary>
/// The child process that renders one thumbnail of a HEIC photo, so that a crash, an endless loop or a huge allocation in the decoder cannot harm the gateway.
/// </summary>
/// <remarks>See <see cref="GatewayServiceCollectionExtensions.AddPimHeicThumbnails"/>.</remarks>
public static partial class HeicProgram
{
    /// <summary>The first argument. The length of the photo and the size of the thumbnail follow.</summary>
    internal const string Argument = "--heic-thumbnail";

    /// <summary>The exit code of a refusal, whose reason is the output.</summary>
    internal const int Refused = 65;

    private const string Damaged = "The photo is damaged, truncated or in an unsupported variant of HEIF.";
    private const int MaximumProfileLength = 1024 * 1024;

    /// <summary>Determines whether a gateway started this process to render a thumbnail.</summary>
    /// <param name="arguments">The command line.</param>
    public static bool IsRequested(string[] arguments) => arguments is [Argument, _, _];

    /// <summary>Limits the resources of this process, reads a photo from the standard input, and writes its thumbnail to the standard output.</summary>
    /// <param name="arguments">The command line, for which <see cref="IsRequested"/> is true.</param>
    /// <returns>The exit code. The process must exit, because the decoder's memory is not freed.</returns>
    public static int Run(string[] arguments)
    {
        ArgumentNullException.ThrowIfNull(arguments);
        LimitResources();
        var photo = GC.AllocateUninitializedArray<byte>(int.Parse(arguments[1], CultureInfo.InvariantCulture), pinned: true);
        using var input = Console.OpenStandardInput();
        using var output = Console.OpenStandardOutput();
        input.ReadExactly(photo);
        try
        {
            output.Write(Make(photo, int.Parse(arguments[2], CultureInfo.InvariantCulture)).Body);
            return 0;
        }
        catch (PictureException refusal)
        {
            output.Write(System.Text.Encoding.UTF8.GetBytes(refusal.Message));
            return Refused;
        }
        finally
        {
            GC.KeepAlive(photo);
        }
    }

    private static Thumbnail Make(byte[] photo, int size)
    {
        if (!LibHeif.TryLoad())
            throw new PictureException(HeicDecoder.Missing);
        HeifItems.HideSharedReferences(photo);
        HeifItems.ShowHiddenItems(photo);
        var context = LibHeif.NewContext();
        LibHeif.SetThreads(context, 0);
        Check(LibHeif.Read(context, Marshal.UnsafeAddrOfPinnedArrayElement(photo, 0), photo.Length, 0));
        Check(LibHeif.GetPrimary(context, out var primary));
        using var colors = ColorsOf(primary);
        var preview = FindPreview(primary);
        using var picture = preview is { } small && Math.Max(SizeOf(small).Width, SizeOf(small).Height) >= size ? DecodeWhole(small, colors)
            : ThumbnailMaker.IsWithin(SizeOf(primary)) ? DecodeWhole(primary, colors)
            : DecodeLarge(context, HeifLayout.Of(photo) ?? throw new PictureException(Damaged), preview, colors, size);
        return ThumbnailMaker.Render(picture, SKEncodedOrigin.TopLeft, size);
    }

    /// <summary>Decodes a large photo tile by tile. If that is impossible, it falls back to the embedded preview, which may look blurred.</summary>
    private static SKBitmap DecodeLarge(nint context, HeifLayout layout, nint? preview, SKColorSpace colors, int size)
    {
        var isWithin = layout.Size.X * layout.Size.Y <= ThumbnailLimits.TiledPixels;
        return (isWithin ? HeicTiles.Decode(context, layout, colors, size) : null)
            ?? DecodeWhole(preview ?? throw new PictureException(isWithin ? Damaged : ThumbnailMaker.TooManyPixels), colors);
    }

    private static SKBitmap DecodeWhole(nint handle, SKColorSpace colors)
    {
        Check(LibHeif.Decode(handle, out var image, LibHeif.Rgb, LibHeif.InterleavedRgba, 0));

        // The size in the file's table may differ from that of its pixels.
        var decoded = new SKSizeI(LibHeif.WidthOf(image, LibHeif.InterleavedChannel), LibHeif.HeightOf(image, LibHeif.InterleavedChannel));
        if (!ThumbnailMaker.IsWithin(decoded))
            throw new PictureException(ThumbnailMaker.TooManyPixels);
        var alpha = LibHeif.HasAlpha(handle) == 0 ? SKAlphaType.Opaque : SKAlphaType.Unpremul;
        var pixels = LibHeif.PixelsOf(image, LibHeif.InterleavedChannel, out var stride);
        var picture = new SKBitmap();
        return pixels != 0 && picture.InstallPixels(new SKImageInfo(decoded.Width, decoded.Height, SKColorType.Rgba8888, alpha, colors), pixels, stride)
            ? picture
            : throw new PictureException(Damaged);
    }

    /// <summary>The preview that phones embed, if it shows the same as the photo.</summary>
    private static nint? FindPreview(nint primary)
    {
        if (LibHeif.ListPreviews(primary, out var id, 1) != 1 || LibHeif.GetPreview(primary, id, out var preview).Code != 0)
            return null;

        // Some programs rotate a photo but not its preview.
        var (small, whole) = (SizeOf(preview), SizeOf(primary));
        return small.Width.CompareTo(small.Height) == whole.Width.CompareTo(whole.Height) && ThumbnailMaker.IsWithin(small) ? preview : null;
    }

    private static SKSizeI SizeOf(nint handle) => new(LibHeif.WidthOf(handle), LibHeif.HeightOf(handle));

    /// <summary>iPhones record in Display P3, which looks pale if it is taken for sRGB.</summary>
    private static SKColorSpace ColorsOf(nint handle)
    {
        var profile = new byte[LibHeif.ProfileLengthOf(handle) is > 0 and <= MaximumProfileLength and var length ? length : 0];
        return (profile.Length > 0 && LibHeif.GetProfile(handle, profile).Code == 0 ? SKColorSpace.CreateIcc(profile) : null) ?? SKColorSpace.CreateSrgb();
    }

    private static void Check(HeifResult result)
    {
        if (result.Code != 0)
            throw new PictureException(Damaged);
    }

    private static void LimitResources()
    {
        // RLIMIT_CPU, RLIMIT_DATA and RLIMIT_CORE of Linux. A core dump would put a subscriber's photo on the disk.
        foreach (var (resource, limit) in ((int, long)[])[(0, ThumbnailLimits.DecoderSeconds), (2, ThumbnailLimits.DecoderBytes), (4, 0)])
        {
            // The call fails only if the limit would raise a lower one, which then stays.
            _ = SetLimit(resource, [limit, limit]);
        }
    }

    [LibraryImport("libc", EntryPoint = "setrlimit")]
    private static partial int SetLimit(int resource, ReadOnlySpan<long> softAndHard);
}
