using System.Text;
using Microsoft.Extensions.Options;

namespace OrleansPim.Outbound.Branding;

/// <summary>Options for the name and look that subscribers see, in the section <c>Pim:Brand</c>. They are validated at startup.</summary>
public sealed class BrandOptions
{
    /// <summary>The name of the configuration section.</summary>
    public const string Section = "Pim:Brand";

    /// <summary>The product's name unless <see cref="Name"/> is set.</summary>
    public const string DefaultName = "OrleansPim";

    /// <summary>Gets or sets the product's name, as plain text of at most 60 characters.</summary>
    public string? Name { get; set; }

    /// <summary>Gets or sets the path of the logo: a PNG, JPEG, WebP or SVG file of at most 256 KiB.</summary>
    public string? LogoPath { get; set; }

    /// <summary>Gets or sets the path of a square image for the browser's tab, with the same limits as the logo.</summary>
    public string? IconPath { get; set; }

    /// <summary>Gets or sets the main colour, as <c>#rrggbb</c> or <c>#rgb</c>. Readable shades are derived from it.</summary>
    public string? Colour { get; set; }

    /// <summary>Gets or sets where subscribers get help: an <c>https:</c>, <c>mailto:</c> or <c>tel:</c> URI.</summary>
    public string? SupportUrl { get; set; }

    /// <summary>Gets or sets the <c>https:</c> URL of the privacy policy.</summary>
    public string? PrivacyUrl { get; set; }

    /// <summary>Gets or sets the <c>https:</c> URL of the terms or the legal notice.</summary>
    public string? LegalUrl { get; set; }

    /// <summary>The operator's name for the product; <see langword="null"/> if there is none.</summary>
    internal string? OwnName => string.IsNullOrEmpty(Name) ? null : Name.Trim();

    /// <summary>The name to show.</summary>
    internal string ProductName => OwnName ?? DefaultName;

    /// <summary>The name as the start of a file name, in lowercase ASCII; empty if it has no such letter or digit.</summary>
    internal string FileStem => string.Join('-', string.Concat(ProductName.Select(one => char.IsAsciiLetterOrDigit(one) ? char.ToLowerInvariant(one) : ' '))
        .Split(' ', StringSplitOptions.RemoveEmptyEntries));

    /// <summary><see cref="SupportUrl"/> as a reader of plain text needs it: a URL, a mail address or a phone number.</summary>
    internal string? SupportText => string.IsNullOrEmpty(SupportUrl) ? null
        : SupportUrl.StartsWith("https:", StringComparison.Ordinal) ? SupportUrl
        : SupportUrl.Split(':', 2)[1].Split('?')[0];

    /// <summary>The lines that end a mail. They have no words of ours, so they suit every language.</summary>
    internal IReadOnlyList<string> Signature => [.. new[] { OwnName, SupportText }.OfType<string>()];

    /// <summary>Appends the <see cref="Signature"/>, after the usual separator (RFC 3676 section 4.3).</summary>
    internal string Sign(string text) => Signature is { Count: > 0 } lines ? $"{text.TrimEnd()}\r\n\r\n-- \r\n{string.Join("\r\n", lines)}\r\n" : text;
}

/// <summary>Checks <see cref="BrandOptions"/> at start. The portal checks the image files, because no other part needs them.</summary>
internal sealed class BrandOptionsValidator : IValidateOptions<BrandOptions>
{
    private const int MaximumNameLength = 60, MaximumUrlLength = 500;

    public ValidateOptionsResult Validate(string? name, BrandOptions options) => FindFaults(options).ToList() is { Count: > 0 } faults
        ? ValidateOptionsResult.Fail(faults.Select(fault => $"{BrandOptions.Section}:{fault}"))
        : ValidateOptionsResult.Success;

    private static IEnumerable<string> FindFaults(BrandOptions options)
    {
        // Mail programs decode "=?" in a header as the start of an encoded word (RFC 2047).
        if (options.OwnName is { } own && (own.Length is 0 or > MaximumNameLength || !IsOneLine(own) || own.Contains("=?", StringComparison.Ordinal)))
            yield return $"Name must be one line of 1 to {MaximumNameLength} characters, without control characters or \"=?\".";
        if (!string.IsNullOrEmpty(options.Colour) && Rgb.Parse(options.Colour) is null)
            yield return "Colour must look like #e20074 or #fc0. In a shell or a YAML file, put it in quotes.";
        if (!IsLink(options.SupportUrl, "https://", "mailto:", "tel:"))
            yield return "SupportUrl must look like https://help.example.org, mailto:help@example.org or tel:+15550100.";
        if (!IsLink(options.PrivacyUrl, "https://"))
            yield return "PrivacyUrl must look like https://example.org/privacy.";
        if (!IsLink(options.LegalUrl, "https://"))
            yield return "LegalUrl must look like https://example.org/legal.";
    }

    // Also refuses overrides of the writing direction, and what XML cannot hold.
    private static bool IsOneLine(string text) =>
        !text.EnumerateRunes().Any(rune => Rune.IsControl(rune) || rune.Value is (>= 0x2028 and <= 0x202E) or (>= 0xFFFD and <= 0xFFFF));

    private static bool IsLink(string? text, params string[] starts) => string.IsNullOrEmpty(text)
        || (starts.Any(start => text.Length > start.Length && text.StartsWith(start, StringComparison.Ordinal))
            && text.Length <= MaximumUrlLength && IsOneLine(text) && !text.Any(char.IsWhiteSpace)
            && Uri.TryCreate(text, UriKind.Absolute, out var url) && url is not { Scheme: "https", UserInfo.Length: > 0 });
}
