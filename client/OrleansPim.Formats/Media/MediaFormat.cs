namespace OrleansPim.Formats.Media;

/// <summary>Recognizes the formats of phones' photos and videos by their first bytes. Pure.</summary>
internal static class MediaFormat
{
    /// <summary>How many bytes identify a format.</summary>
    public const int HeadLength = 12;

    public const string Jpeg = "image/jpeg", Png = "image/png", Gif = "image/gif", Webp = "image/webp";
    public const string Heic = "image/heic", Heif = "image/heif", Avif = "image/avif";

    /// <returns>The media type; <see langword="null"/> for any other file.</returns>
    public static string? Of(ReadOnlySpan<byte> file) => file switch
    {
        [0xFF, 0xD8, 0xFF, _, ..] => Jpeg,
        { Length: < HeadLength } => null,
        [0x89, .. var rest] when rest.StartsWith("PNG"u8) => Png,
        _ when file.StartsWith("GIF87a"u8) || file.StartsWith("GIF89a"u8) => Gif,
        _ when file.StartsWith("RIFF"u8) && file[8..].StartsWith("WEBP"u8) => Webp,
        _ when file[4..].StartsWith("ftyp"u8) => OfBrand(System.Text.Encoding.Latin1.GetString(file[8..HeadLength])),
        _ => null,
    };

    /// <summary>Whether a file consists of <see cref="MediaBox"/>es. Old QuickTime movies begin without a file type box.</summary>
    public static bool HasBoxes(ReadOnlySpan<byte> file) =>
        file.Length >= HeadLength && System.Text.Encoding.Latin1.GetString(file[4..8]) is "ftyp" or "moov" or "mdat" or "wide" or "free" or "skip";

    /// <summary>Whether libheif decodes files of a media type.</summary>
    public static bool IsHeif(string? type) => type is Heic or Heif or Avif;

    /// <summary>Whether files of a media type can have a thumbnail.</summary>
    public static bool HasThumbnail(string? type) => type is Jpeg or Png or Gif or Webp || IsHeif(type);

    private static string? OfBrand(string brand) => brand switch
    {
        "heic" or "heix" or "heim" or "heis" => Heic,
        "mif1" => Heif,
        "avif" => Avif,
        "qt  " => "video/quicktime",
        "isom" or "iso2" or "iso4" or "iso5" or "iso6" or "mp41" or "mp42" or "avc1" or "M4V " => "video/mp4",
        "3gp4" or "3gp5" or "3gp6" => "video/3gpp",
        _ => null,
    };
}
