using Microsoft.Extensions.Options;
using OrleansPim.Silo.Settings.Certificates;
using OrleansPim.Silo.Settings.Validation;

namespace OrleansPim.Silo.Settings;

/// <summary>Where phones and other clients reach the node, section <c>Pim:Gateway</c>.</summary>
internal sealed class GatewayEndpointOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim:Gateway";

    /// <summary>What to listen on, default <c>http://127.0.0.1:8080</c>; port 0 takes any free one. <c>https://</c> needs <see cref="Certificate"/>.</summary>
    [ListenUrl(ErrorMessage = "Pim:Gateway:Url must look like http://127.0.0.1:8080: an IP address or localhost, and no path.")]
    public string Url { get; set; } = "http://127.0.0.1:8080";

    /// <summary>The server certificate, used if <see cref="Url"/> begins with <c>https://</c>.</summary>
    public CertificateOptions Certificate { get; set; } = new();

    /// <summary>
    /// Trusted proxies, <c>Pim:Gateway:Proxies:N</c>: addresses, or networks such as <c>10.0.0.0/8</c>. The headers <c>X-Forwarded-For</c>,
    /// <c>X-Forwarded-Proto</c> and <c>X-Forwarded-Host</c> are accepted only from them. None by default.
    /// </summary>
    [Networks(ErrorMessage = "Pim:Gateway:Proxies:N must be an IP address, or a network such as 10.0.0.0/8.")]
    public IList<string> Proxies { get; } = [];

    /// <summary>
    /// Where a gateway finds silos, <c>Pim:Gateway:Silos:N</c>, so that it needs neither regions nor their credentials: host names or addresses, each with the
    /// silos' gateway port. None by default: then it finds them through the regions.
    /// </summary>
    [SiloPlaces(ErrorMessage = "Pim:Gateway:Silos:N must look like silos.example:30000: a host name or an IP address, and the silos' Pim:Silo:GatewayPort.")]
    public IList<string> Silos { get; } = [];

    /// <summary>The gateways' key for signing sync tokens. It is bound here for the vault process, which backs it up.</summary>
    public string? SyncTokenKey { get; set; }
}

/// <summary>Checks <see cref="GatewayEndpointOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class GatewayEndpointOptionsValidator : IValidateOptions<GatewayEndpointOptions>;
