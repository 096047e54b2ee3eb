using System.Net;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Silo.Hosting.Demo;

/// <summary>The console message that is printed once the node is serving.</summary>
/// <param name="Gateway">Where phones reach it.</param>
/// <param name="Administration">Where operators reach it.</param>
/// <param name="DataPath">The data folder.</param>
/// <param name="Vault">The vault's location; <see langword="null"/> if the node has none.</param>
/// <param name="TokenFile">The path of the admin token; <see langword="null"/> if the token is set in the configuration.</param>
/// <param name="DemoSubscriber">The demo subscriber; empty for none.</param>
/// <param name="Credential">Its password, on the start that made it.</param>
internal sealed record Welcome(
    Uri Gateway, Uri Administration, string DataPath, string? Vault, string? TokenFile, string DemoSubscriber, DeviceCredential? Credential)
{
    private const string Rule = "------------------------------------------------------------------------";

    // Clients cannot connect to a wildcard address, so the machine name is shown instead.
    private string PhoneAddress => IPAddress.TryParse(Gateway.Host, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
        ? $"{Gateway}".Replace(Gateway.Host, Environment.MachineName, StringComparison.Ordinal)
        : $"{Gateway}";

    /// <summary>Writes it.</summary>
    public void WriteTo(TextWriter console)
    {
        console.WriteLine(Rule);
        console.WriteLine("OrleansPim serves contacts, calendars, tasks and photos.");
        console.WriteLine();
        if (Credential is not null)
            WriteCredential(console, Credential);
        else if (DemoSubscriber.Length > 0)
            WriteHint(console);
        console.WriteLine($"  Admin API       {Administration}   (status page, metrics, health)");
        console.WriteLine($"  Admin token     {TokenFile ?? "as set by Pim:Admin:Token"}");
        console.WriteLine($"  Data            {Path.GetFullPath(DataPath)}");
        if (Vault is not null)
            console.WriteLine($"  Vault           {Vault}   (backup of all data, preferably on another disk)");
        console.WriteLine(Rule);
    }

    private void WriteCredential(TextWriter console, DeviceCredential credential)
    {
        console.WriteLine("Paste this into a phone or another CardDAV/CalDAV client:");
        console.WriteLine();
        console.WriteLine($"  URL       {PhoneAddress}");
        console.WriteLine($"  User      {DemoSubscriber}");
        console.WriteLine($"  Password  {credential.Password}");
        console.WriteLine();
        console.WriteLine("The password is shown only once; only its hash is stored.");
        console.WriteLine("Open the same URL in a browser to use the web portal.");
        console.WriteLine();
    }

    private void WriteHint(TextWriter console)
    {
        console.WriteLine($"  URL             {PhoneAddress}");
        console.WriteLine($"  User            {DemoSubscriber}");
        console.WriteLine("  Password        shown on the first start only; to add another device:");
        console.WriteLine($"                  pim device add {DemoSubscriber} NAME");
        console.WriteLine();
    }
}
