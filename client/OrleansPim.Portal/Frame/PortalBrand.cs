using System.Text;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Branding;
using OrleansPim.Pages;

namespace OrleansPim.Portal.Frame;

/// <summary>Turns the operator's <see cref="BrandOptions"/> into what the pages show, and serves its files. Immutable.</summary>
/// <remarks>The colours are a stylesheet of their own, because the Content-Security-Policy allows no inline style.</remarks>
internal sealed class PortalBrand : IPortalArea
{
    // An SVG image that is opened by itself is a document of our origin, so it must run no script and load nothing.
    private const string FilePolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; sandbox";

    private readonly Dictionary<string, BrandFile> _files = [];

    /// <exception cref="OptionsValidationException">An image cannot be used.</exception>
    public PortalBrand(IOptions<BrandOptions> options)
    {
        var brand = options.Value;
        var colour = Rgb.Parse(brand.Colour);
        (string Key, string? Url)[] links = [("page.support", brand.SupportUrl), ("page.privacy", brand.PrivacyUrl), ("page.legal", brand.LegalUrl)];
        Page = new PageBrand(brand.ProductName)
        {
            Logo = Add("logo", BrandFile.ReadImage(nameof(brand.LogoPath), brand.LogoPath)),
            Icon = Add("icon", BrandFile.ReadImage(nameof(brand.IconPath), brand.IconPath)),
            IconColour = colour is null ? null : Palette.Light(colour.Value).Main.ToString(),
            Style = Add("colours.css", colour is null ? null : WriteStylesheet(colour.Value)),
            Links = [.. links.Where(link => !string.IsNullOrEmpty(link.Url)).Select(link => (link.Key, link.Url!))],
        };
    }

    public PageBrand Page { get; }

    public void Map(PortalRoutes routes) => routes.GetOpen("/brand/{name}", guest => Task.FromResult(Send(guest)));

    // Only the stripe at the top of the page has the exact colour. Text uses the palette, because the exact colour may be unreadable.
    private static BrandFile WriteStylesheet(Rgb colour) => new(
        Encoding.UTF8.GetBytes($$"""
            :root { {{Declare(Palette.Light(colour))}} }
            @media (prefers-color-scheme: dark) { :root { {{Declare(Palette.Dark(colour))}} } }
            body::before { content: ""; position: absolute; z-index: 1; inset: 0 0 auto; height: .25rem; background: {{colour}}; }
            """),
        "text/css; charset=utf-8");

    private static string Declare(Palette palette) => $"--main: {palette.Main}; --on-main: {palette.OnMain}; --tint: {palette.Tint};";

    private string? Add(string name, BrandFile? file)
    {
        if (file is null)
            return null;
        _files.Add(name, file);
        return $"/brand/{name}?v={file.Version}";
    }

    private IResult Send(Guest guest)
    {
        if (!_files.TryGetValue(guest.Route("name"), out var file))
            return Results.NotFound();

        // While the settings change, the URL may come from a gateway with another version of the file. That response must not be cached.
        var headers = guest.Http.Response.Headers;
        headers.CacheControl = guest.Query("v") == file.Version ? "public, max-age=31536000, immutable" : "no-cache";
        (headers.XContentTypeOptions, headers.ContentSecurityPolicy) = ("nosniff", FilePolicy);
        return Results.Bytes(file.Bytes, file.ContentType);
    }
}
