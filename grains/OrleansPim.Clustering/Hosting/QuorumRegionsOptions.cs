using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Clustering.Hosting;

/// <summary>Configures the regions of an application that uses only the quorum register of OrleansPim.</summary>
public sealed class QuorumRegionsOptions
{
    private readonly List<(RegionName Name, Func<IServiceProvider, IRegionStore> Store)> _regions = [];

    /// <summary>
    /// Gets or sets a value indicating whether empty stores are initialized at startup. The default is false. Set it for the very first start only: lost stores
    /// look like new ones.
    /// </summary>
    public bool MayForm { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether this process scrubs the stores and rebuilds one that lost data. The default is true. Set it to false on cluster
    /// clients: repair is the silos' job, and a repair by a client would hide that no silo performs it.
    /// </summary>
    public bool MayRepair { get; set; } = true;

    /// <summary>
    /// Gets the integrity keys that authenticate (seal) the records in the regions. All keys verify, and the one that the regions use signs. In new regions,
    /// and after a run of <see cref="Replication.Repair.RegionSealer"/>, that is the first. Without keys, new regions are unauthenticated, and
    /// authenticated regions are read-only.
    /// </summary>
    public IList<RecordKey> RecordKeys { get; } = [];

    /// <summary>The regions, in order.</summary>
    internal IReadOnlyList<(RegionName Name, Func<IServiceProvider, IRegionStore> Store)> Regions => _regions;

    /// <summary>Adds a region. Add three or five, always in the same order.</summary>
    /// <param name="name">1 to 32 characters from <c>a-z 0-9 -</c>.</param>
    /// <param name="store">Creates the region's store, which is disposed at shutdown if it is disposable.</param>
    /// <exception cref="ArgumentException">The name is not a valid region name.</exception>
    public QuorumRegionsOptions Add(string name, Func<IServiceProvider, IRegionStore> store)
    {
        if (!RegionName.IsValid(name))
            throw new ArgumentException($"'{name}' is not a valid region name. Use 1 to {RegionName.MaximumLength} characters from a-z 0-9 -.", nameof(name));
        _regions.Add((new RegionName(name), store));
        return this;
    }
}
