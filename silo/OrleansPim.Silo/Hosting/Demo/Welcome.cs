using System.Net;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Silo.Hosting.Demo;

/// <summary>What a person reads on the console once the node serves.</summary>
/// <param name="Gateway">Where phones reach it.</param>
/// <param name="Administration">Where operators reach it.</param>
/// <param name="DataPath">The data folder.</param>
/// <param name="Vault">Where the vault lies; <see langword="null"/> if the node keeps none.</param>
/// <param name="TokenFile">Where the administration's token lies; <see langword="null"/> if the configuration has it.</param>
/// <param name="DemoSubscriber">The demo subscriber; empty for none.</param>
/// <param name="Credential">Its password, on the start that made it.</param>
internal sealed record Welcome(
    Uri Gateway, Uri Administration, string DataPath, string? Vault, string? TokenFile, string DemoSubscriber, DeviceCredential? Credential)
{
    private const string Rule = "------------------------------------------------------------------------";

    // Nobody can connect to the address that stands for all addresses of a machine.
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
