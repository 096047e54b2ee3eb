using System.Text.Json.Serialization;

namespace OrleansPim.Client.Administration;

/// <summary>The state of a cluster's gateways, as seen by a silo.</summary>
/// <param name="Serving">The number of gateways that report to the silo.</param>
/// <param name="Missing">The gateways that stopped reporting without a graceful shutdown and have not been replaced.</param>
public sealed record GatewaysReport(int Serving, IReadOnlyList<MissingGateway> Missing)
{
    /// <summary>The next step for a missing gateway.</summary>
    public const string Step = "Restart the gateway. If it is already running, it cannot reach a silo: check its log. "
        + "If it was removed on purpose, gracefully restart one of the other gateways.";

    /// <summary>Gets whether no gateway is missing.</summary>
    [JsonIgnore]
    public bool IsComplete => Missing.Count == 0;

    /// <summary>Returns a human-readable summary that lists each missing gateway and when it went missing.</summary>
    public string Describe() =>
        $"{Serving} of {Serving + Missing.Count} gateways are serving."
        + string.Concat(Missing.Select(one => $" {one.Host} ({one.Address}) has been missing since {one.Since.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC."));
}
