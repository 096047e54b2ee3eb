namespace OrleansPim.Tests.Portal.Branding;

/// <summary>A whole gateway with a difficult brand: a long name with markup in it, a wide logo and a light colour.</summary>
public sealed class BrandedHost : IAsyncLifetime
{
    public const string Name = "Nörd & Süd <b>Mobilfunk</b> Cloud for Contacts and Calendars";
    public const string Support = "tel:+15550100";

    public const string Logo = """
        <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 600 80"><circle cx="40" cy="40" r="36" fill="#fc0"/>
        <text x="92" y="62" font-family="sans-serif" font-size="60" font-weight="700" textLength="500">NÖRD+SÜD MOBIL</text></svg>
        """;

    private readonly string _logo = Path.GetTempFileName();

    public BrandedHost() => Account = new AccountHost
    {
        Schedules = true,
        Brand = brand =>
        {
            (brand.Name, brand.Colour, brand.LogoPath, brand.IconPath) = (Name, "#fc0", _logo, _logo);
            (brand.SupportUrl, brand.PrivacyUrl, brand.LegalUrl) = (Support, "https://localhost/privacy", "https://localhost/legal");
        },
    };

    public AccountHost Account { get; }

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(_logo, Logo);
        await Account.InitializeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Account.DisposeAsync();
        File.Delete(_logo);
    }
}
