namespace OrleansPim.Outbound.Network;

/// <summary>
/// Options that restrict connections to URLs supplied by subscribers, in the section <c>Pim:Outbound</c>. By default, only HTTPS to the public internet
/// is allowed.
/// </summary>
public sealed class OutboundOptions
{
    /// <summary>The name of the configuration section.</summary>
    public const string Section = "Pim:Outbound";

    /// <summary>
    /// Gets or sets a comma-separated list of host names or IP addresses that every subscriber may reach even if they are internal, on any port and also
    /// over HTTP. Empty by default.
    /// </summary>
    public string? AllowedHosts { get; set; }

    /// <summary>Gets or sets whether public hosts may also be reached without TLS. The default is <see langword="false"/>.</summary>
    public bool AllowsHttp { get; set; }
}
