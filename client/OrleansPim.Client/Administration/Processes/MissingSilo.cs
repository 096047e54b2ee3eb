namespace OrleansPim.Client.Administration;

/// <summary>A silo that is expected but not serving.</summary>
/// <param name="Host">The name of the machine or pod.</param>
/// <param name="Address">The address at which other silos reached the silo.</param>
/// <param name="Since">The time the silo was last seen.</param>
public sealed record MissingSilo(string Host, string Address, DateTimeOffset Since);
