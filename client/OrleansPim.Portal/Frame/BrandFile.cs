using System.Security.Cryptography;
using System.Xml;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Branding;

namespace OrleansPim.Portal.Frame;

/// <summary>A logo, an icon or a stylesheet of the operator's brand.</summary>
internal sealed record BrandFile(byte[] Bytes, string ContentType)
{
    /// <summary>The largest image, in bytes.</summary>
    public const int MaximumLength = 256 * 1024;

    /// <summary>Changes with the content, so that browsers may cache a URL that has it.</summary>
    public string Version { get; } = Convert.ToHexStringLower(SHA256.HashData(Bytes), 0, 4);

    /// <summary>Reads the image that a setting names. Its content decides its type, not its name.</summary>
    /// <returns><see langword="null"/> if the setting is empty.</returns>
    /// <exception cref="OptionsValidationException">The file cannot be read, is too large, or is no supported image.</exception>
    public static BrandFile? ReadImage(string setting, string? path)
    {
        if (string.IsNullOrEmpty(path))
            return null;
        try
        {
            using var file = File.OpenRead(path);
            var buffer = new byte[MaximumLength + 1];
            var bytes = buffer[..file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)];
            return bytes.Length > MaximumLength
                ? throw Refuse(setting, $"{path} is larger than {MaximumLength / 1024} KiB.")
                : new BrandFile(bytes, FindType(bytes) ?? throw Refuse(setting, $"{path} is not a PNG, JPEG, WebP or SVG image."));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Refuse(setting, $"The file cannot be read. {exception.Message}");
        }
    }

    private static OptionsValidationException Refuse(string setting, string reason) =>
        new(Options.DefaultName, typeof(BrandOptions), [$"{BrandOptions.Section}:{setting}: {reason}"]);

    private static string? FindType(byte[] bytes) => bytes switch
    {
        [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, _, ..] => "image/png",
        [0xff, 0xd8, 0xff, _, ..] => "image/jpeg",
        [0x52, 0x49, 0x46, 0x46, _, _, _, _, 0x57, 0x45, 0x42, 0x50, _, ..] => "image/webp",
        _ => IsSvg(bytes) ? "image/svg+xml" : null,
    };

    private static bool IsSvg(byte[] bytes)
    {
        try
        {
            using var reader = XmlReader.Create(new MemoryStream(bytes), new XmlReaderSettings { DtdProcessing = DtdProcessing.Ignore });
            reader.MoveToContent();
            var isSvg = reader is { LocalName: "svg", NamespaceURI: "http://www.w3.org/2000/svg" };

            // Reads the rest, which throws if it is not well-formed. Browsers show nothing of such an image.
            reader.Skip();
            return isSvg;
        }
        catch (XmlException)
        {
            return false;
        }
    }
}
