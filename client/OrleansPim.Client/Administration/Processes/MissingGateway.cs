namespace OrleansPim.Client.Administration;

/// <summary>A gateway that is expected but not serving.</summary>
/// <param name="Host">The name of the machine or pod.</param>
/// <param name="Address">The address at which phones reached the gateway.</param>
/// <param name="Since">The time the gateway was last seen.</param>
public sealed record MissingGateway(string Host, string Address, DateTimeOffset Since);
