using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Azure;

namespace OrleansPim.Stores.Cloud;

/// <summary>A region store at a storage provider, which has a credential and settings that a node reports on.</summary>
internal interface ICloudRegionStore : IRegionStore
{
    /// <summary>The state of the credential. Only a SAS token states its expiry; a credential file of any provider can be unusable.</summary>
    AzureCredentialState Credential { get; }

    /// <summary>One warning, with its remedy, for each known setting that weakens the guarantees.</summary>
    IReadOnlyList<string> Warnings { get; }

    /// <summary>Runs the checks that precede the first write, so that the write does not have to wait for them.</summary>
    /// <exception cref="RegionUnavailableException">The store failed a check, or could not be checked.</exception>
    Task ProbeAsync(CancellationToken cancellationToken);
}
