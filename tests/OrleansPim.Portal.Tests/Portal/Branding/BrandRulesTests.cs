using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Branding;
using OrleansPim.Outbound.Mail;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Portal.Branding;

/// <summary>Goal: any valid brand is readable, a wrong one is refused, and no text bypasses it. Method: call the pure parts, and search the sources.</summary>
public sealed partial class BrandRulesTests
{
    private static readonly string[] Projects = ["Pages", "Portal", "Outbound", "Gateway"];
    private static readonly string[] Extensions = [".cs", ".razor", ".restext", ".js", ".css"];

    [Fact]
    public void No_text_for_subscribers_has_the_product_name() => Assert.Equal(
        ["BrandOptions.cs"],
        Repository.Files()
            .Where(path => Projects.Any(project => path.StartsWith($"client/OrleansPim.{project}/", StringComparison.Ordinal)))
            .Where(path => Extensions.Contains(Path.GetExtension(path)) && NamesProduct(Repository.Read(path)))
            .Select(Path.GetFileName));

    [Theory]
    [InlineData("welcome=Welcome to OrleansPim."), InlineData("<h1>Orleans PIM</h1>"), InlineData("""var name = "orleanspim-export.zip";""")]
    public void Product_name_in_a_text_is_found(string text) => Assert.True(NamesProduct(text));

    [Fact]
    public void Every_colour_is_readable_on_every_background_of_the_stylesheet()
    {
        string[] grounds = ["page", "card", "sunk", "warn", "bad-tint"], inks = ["text", "soft", "bad"];
        var tokens = Token().Matches(Stylesheet.Text).ToLookup(match => match.Groups[1].Value, match => Rgb.Parse(match.Groups[2].Value)!.Value);

        var unreadable =
            from value in Enumerable.Range(0, 0x1000)
            let colour = Rgb.Parse($"#{value:x3}")!.Value
            from scheme in new[] { Palette.Light(colour), Palette.Dark(colour) }.Index()
            let palette = scheme.Item
            where grounds.Select(name => tokens[name].ElementAt(scheme.Index)).Concat([palette.Tint, palette.OnMain]).Min(palette.Main.ContrastWith) < 4.5
                || inks.Min(name => tokens[name].ElementAt(scheme.Index).ContrastWith(palette.Tint)) < 4.5
            select $"{colour}: {palette}";

        Assert.Empty(unreadable);
        Assert.Equal(4.54, Rgb.Parse("#767676")!.Value.ContrastWith(new Rgb(255, 255, 255)), precision: 2);
        Assert.Equal("#0b6070", Palette.Light(Rgb.Parse("#0B6070")!.Value).Main.ToString());
    }

    [Theory]
    [InlineData("Name", " "), InlineData("Name", "One\r\nBcc: two"), InlineData("Name", "=?utf-8?q?x?="), InlineData("Name", "a\u202Eb")]
    [InlineData("Name", "1234567890123456789012345678901234567890123456789012345678901")]
    [InlineData("Colour", "red"), InlineData("Colour", "#12345"), InlineData("Colour", "#ggg"), InlineData("Colour", "#fff;}a")]
    [InlineData("SupportUrl", "javascript:alert(1)"), InlineData("SupportUrl", "http://localhost"), InlineData("SupportUrl", "tel:")]
    [InlineData("SupportUrl", "/help"), InlineData("PrivacyUrl", "mailto:a@example.org"), InlineData("LegalUrl", "https://a:b@localhost")]
    public void Wrong_setting_is_named(string setting, string value)
    {
        var options = new BrandOptions();
        typeof(BrandOptions).GetProperty(setting)!.SetValue(options, value);

        Assert.StartsWith($"Pim:Brand:{setting} must", new BrandOptionsValidator().Validate(null, options).FailureMessage, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 0, "is not a PNG"), InlineData("<html></html>", 0, "is not a PNG"), InlineData("<svg/>", 0, "is not a PNG")]
    [InlineData("<svg xmlns='http://www.w3.org/2000/svg'><g>", 0, "is not a PNG"), InlineData(null, 0, "cannot be read")]
    [InlineData(BrandedHost.Logo, BrandFile.MaximumLength, "larger than 256 KiB")]
    [InlineData("\u0089PNG\r\n\u001a\n", 20, "image/png"), InlineData("\u00ff\u00d8\u00ff", 20, "image/jpeg"), InlineData("RIFF0000WEBP", 20, "image/webp")]
    public void Image_is_judged_by_its_content_and_size(string? content, int length, string expected)
    {
        var folder = Directory.CreateTempSubdirectory("pim-brand-");
        var path = Path.Combine(folder.FullName, "logo.png");
        if (content is not null)
            File.WriteAllText(path, content + new string(' ', length), Encoding.Latin1);
        string? type = null;

        var refusal = Record.Exception(() => type = BrandFile.ReadImage("LogoPath", path)!.ContentType) as OptionsValidationException;

        folder.Delete(recursive: true);
        Assert.Contains(expected, type ?? refusal?.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData("help@example.org", "Acme"), InlineData("Help desk <help@example.org>", "Help desk")]
    public void Sender_without_a_name_gets_that_of_the_brand(string from, string expected)
    {
        var options = Options.Create(new MailOptions { Server = "smtp://127.0.0.1", From = from });

        using var mail = new MailSender(options, TimeProvider.System) { Brand = new() { Name = "Acme" } }.Write("ann@example.org", "Hello", "Text");

        Assert.Equal(expected, mail.From.Mailboxes.Single().Name);
    }

    private static bool NamesProduct(string source) => ProductName().IsMatch(Identifier().Replace(source, string.Empty));

    [GeneratedRegex("orleans ?pim", RegexOptions.IgnoreCase)]
    private static partial Regex ProductName();

    // Comments and names in code; then what only programs read and compare: namespaces, PRODID and UID, the realm, the profile's identifier, the user agent,
    // the author id of the service's messages, and the title of the OpenAPI document.
    [GeneratedRegex("""
        (?m)^\s*//.*|OrleansPim\.[A-Z]|\wOrleansPim|OrleansPim\w
        |urn:orleanspim|-//OrleansPim//|@orleanspim\\r|realm=\\"OrleansPim|orleanspim\.\{part\}|537\.36\ OrleansPim
        |Author\ \{\ get;\ \}\ =\ new\("orleanspim|Info\.Title\ =\ "OrleansPim
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Identifier();

    [GeneratedRegex("--([a-z-]+): (#[0-9a-f]+);")]
    private static partial Regex Token();
}
