namespace OrleansPim.Replication.Stores;

/// <summary>Represents a region store that may have to test its server before the first write.</summary>
/// <remarks>The test can take longer than the replica timeout, so a host that writes runs it at startup.</remarks>
public interface IProbedRegionStore : IRegionStore
{
    /// <summary>Gets one warning, with its remedy, for each condition seen so far that weakens the guarantees.</summary>
    IReadOnlyList<string> Warnings { get; }

    /// <summary>Tests the server, unless the result is already known.</summary>
    /// <exception cref="RegionUnavailableException">The store failed the test, or could not be tested.</exception>
    Task ProbeAsync(CancellationToken cancellationToken);
}
