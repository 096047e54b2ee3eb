namespace OrleansPim.Client.Administration;

/// <summary>The busiest subscribers of a cluster in the last minute. Gateways report only their busiest, so low counts may be incomplete.</summary>
/// <param name="Gateways">The number of gateways that reported.</param>
/// <param name="Devices">The subscribers' devices. The busiest subscriber, and its busiest device, come first.</param>
public sealed record TopReport(int Gateways, IReadOnlyList<DeviceRequests> Devices)
{
    /// <summary>The number of subscribers, unless the request gives one.</summary>
    public const int DefaultLimit = 10;

    /// <summary>The most subscribers.</summary>
    public const int MaximumLimit = 100;
}
