namespace OrleansPim.Gateway.Outbound;

/// <summary>Where the gateway may go when a subscriber gives it an address, section <c>Pim:Outbound</c>. By default: by HTTPS, to the public internet.</summary>
public sealed class OutboundOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim:Outbound";

    /// <summary>Hosts that every subscriber may reach though they are inside, on any port and also by HTTP: names or addresses, with commas between. None by default.</summary>
    public string? AllowedHosts { get; set; }

    /// <summary>Whether public hosts are also reached without TLS; default <see langword="false"/>.</summary>
    public bool AllowsHttp { get; set; }
}
