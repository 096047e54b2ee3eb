using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Metering;

/// <summary>The most recent failure of one kind in a region store.</summary>
/// <param name="Failure">The kind of failure.</param>
/// <param name="Message">The store's human-readable error message.</param>
/// <param name="At">The time of the failure, as a timestamp of the process's <see cref="TimeProvider"/>.</param>
public sealed record StoreTrouble(RegionFailure Failure, string Message, long At)
{
    /// <inheritdoc cref="RegionUnavailableException.IsClockSkew"/>
    public bool IsClockSkew { get; init; }
}
