using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;
using OrleansPim.Silo.Settings.Certificates;
using OrleansPim.Silo.Settings.Validation;

namespace OrleansPim.Silo.Settings;

/// <summary>Where operators reach the node, section <c>Pim:Admin</c>.</summary>
internal sealed class AdministrationOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim:Admin";

    /// <summary>The shortest token, in characters.</summary>
    public const int MinimumTokenLength = 16;

    /// <summary>What to listen on, default <c>http://127.0.0.1:8081</c>; port 0 takes any free one. <c>https://</c> needs <see cref="Certificate"/>.</summary>
    [ListenUrl(ErrorMessage = "Pim:Admin:Url must look like http://127.0.0.1:8081: an IP address or localhost, and no path.")]
    public string Url { get; set; } = "http://127.0.0.1:8081";

    /// <summary>The server certificate, used if <see cref="Url"/> begins with <c>https://</c>.</summary>
    public CertificateOptions Certificate { get; set; } = new();

    /// <summary>The bearer token; when it is empty one is generated into <c>admin.token</c> in the data folder.</summary>
    [RegularExpression("[!-~]{16,512}", ErrorMessage = "Pim:Admin:Token must have 16 to 512 visible ASCII characters; leave it empty to have one generated.")]
    public string? Token { get; set; }

    /// <summary>The number of accounts that one operator may act on per hour without approval; default 20.</summary>
    [Between(1, 100_000, ErrorMessage = "Pim:Admin:AccountsPerHour must be 1 to 100000.")]
    public int AccountsPerHour { get; set; } = 20;
}

/// <summary>Checks <see cref="AdministrationOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class AdministrationOptionsValidator : IValidateOptions<AdministrationOptions>;
