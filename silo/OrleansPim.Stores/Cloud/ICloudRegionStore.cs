using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Azure;

namespace OrleansPim.Stores.Cloud;

/// <summary>A region store at a storage provider, which has a credential and settings that a node reports on.</summary>
internal interface ICloudRegionStore : IProbedRegionStore
{
    /// <summary>The state of the credential. Only a SAS token states its expiry; a credential file of any provider can be unusable.</summary>
    AzureCredentialState Credential { get; }

    /// <summary>Tells whether the location has no data at all, including objects of other programs, which listings omit.</summary>
    /// <exception cref="RegionUnavailableException">The location could not be listed.</exception>
    Task<bool> IsEmptyAsync(CancellationToken cancellationToken);

    /// <summary>Removes the blobs under a prefix and the probe's objects from a scratch location that no process uses, even if the store is refused.</summary>
    /// <exception cref="RegionUnavailableException">Some objects may remain.</exception>
    Task RemoveScratchAsync(string prefix, CancellationToken cancellationToken);
}
