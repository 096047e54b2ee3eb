using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;

namespace OrleansPim.Replication.Regions;

/// <summary>Represents all configured regions. Their number is the N of every quorum.</summary>
/// <remarks>This type is thread-safe.</remarks>
public sealed class RegionSet
{
    /// <summary>The newest blob format that this release reads, and writes once <see cref="IsUpgradeFinalized"/>.</summary>
    internal const uint NewestBlobFormat = 3;

    private readonly Lock _learning = new();
    private long _version;
    private long _outranking;
    private volatile bool _isUpgradeFinalized;
    private volatile Recoveries _recoveries = new(Latest: null);

    /// <summary>Initializes a new set of regions.</summary>
    /// <param name="regions">Three or five regions with distinct names.</param>
    /// <exception cref="ArgumentException">There are not three or five regions, or two have the same name.</exception>
    public RegionSet(IReadOnlyList<Region> regions)
    {
        if (regions.Count is not (3 or 5))
            throw new ArgumentException($"Three or five regions are required, not {regions.Count}.", nameof(regions));
        if (regions.DistinctBy(region => region.Name).Count() != regions.Count)
            throw new ArgumentException("Two regions have the same name.", nameof(regions));
        Regions = [.. regions];
        Seals = regions.Select(region => region.Seals).FirstOrDefault(seals => seals.KeyIds.Count > 0) ?? regions[0].Seals;
        foreach (var region in regions)
            region.Seals = Seals;
        Quorum = new Quorum(regions.Count);
    }

    /// <summary>Gets the regions, in configuration order.</summary>
    public IReadOnlyList<Region> Regions { get; }

    /// <summary>Gets this process's record authentication state, shared by all regions that vote together.</summary>
    public RecordSeals Seals { get; }

    /// <summary>Gets the quorum of these regions.</summary>
    public Quorum Quorum { get; }

    /// <summary>Gets this process's statistics across all regions.</summary>
    public ReplicationFigures Figures => new(this);

    /// <summary>Gets the integrity violations that cannot be attributed to a single region.</summary>
    public Tally<IntegrityViolation> Violations { get; } = new();

    /// <summary>Gets the id of this set of regions and its quorum. A record from another configuration does not count as a vote.</summary>
    public long ConfigurationId { get; internal set; } = 1;

    /// <summary>Gets the recovery that keeps subscribers on hold, as known to this process, or <see langword="null"/> if there is none.</summary>
    /// <remarks>The value is set before any store gets a vote under the configuration that contains the recovery.</remarks>
    public ClusterRecovery? Recovery => _recoveries.Holding;

    /// <summary>
    /// Gets a value indicating whether the deployment may write blob format 3, which versions before 0.3.0 cannot read. Reading never depends on it.
    /// </summary>
    /// <remarks>
    /// The value is false until this process has read a finalized configuration. It can change at any time, so read it once for each decision.
    /// </remarks>
    public bool IsUpgradeFinalized
    {
        get => _isUpgradeFinalized;
        internal set => _isUpgradeFinalized = value;
    }

    /// <summary>Whether every region has a vote. Every commit reads this, so it allocates nothing.</summary>
    internal bool AllVote
    {
        get
        {
            for (var index = 0; index < Regions.Count; index++)
            {
                if (!Regions[index].Standing.HasVote)
                    return false;
            }

            return true;
        }
    }

    /// <summary>A digest of the incarnations that vote. A blob that was seen on a quorum under another digest may have lost copies since.</summary>
    internal int VoteDigest =>
        Regions.Select(region => region.Standing).Aggregate(0, (all, one) => all ^ (one.HasVote ? one.Incarnation.Value.GetHashCode() : 0));

    /// <summary>The newest version of the configuration that this process knows; 0 before the first.</summary>
    internal long Version => Volatile.Read(ref _version);

    /// <summary>The version above which leaders of this process begin (rule B6).</summary>
    internal long Outranking => Volatile.Read(ref _outranking);

    /// <summary>The recoveries and full restores that this process knows of.</summary>
    internal Recoveries Recoveries => _recoveries;

    /// <inheritdoc cref="Recoveries.Restore"/>
    internal ClusterRecovery? Restore => _recoveries.Restore;

    /// <summary>The ledgers whose requests wait for the first phase of a full restore.</summary>
    internal WaitingLedgers Waiting { get; } = new();

    /// <summary>The ledgers whose requests wait for a pending photo.</summary>
    internal WaitingLedgers WaitingForContent { get; } = new();

    /// <summary>Finds the blobs that the ledger with an id references, so that a scrub leaves garbage alone; <see langword="null"/> in any doubt.</summary>
    internal Func<string, CancellationToken, Task<IReadOnlySet<Stores.BlobKey>?>>? FindLiveBlobsAsync { get; set; }

    /// <summary>Whoever chooses a version because of a loss takes a turn.</summary>
    internal AsyncLock Losses { get; } = new();

    /// <summary>Takes over what the configuration says of recoveries. The parameters are those of <see cref="Replication.Regions.Recoveries"/>.</summary>
    internal void Learn(ClusterRecovery? latest, ClusterRecovery? displaced = null) => _recoveries = new Recoveries(latest, displaced);

    /// <summary>Takes over which version of the configuration there is. Only one that follows a loss becomes <see cref="Outranking"/>, or every change would end all leaderships.</summary>
    internal void Learn(long version)
    {
        lock (_learning)
        {
            if (version <= _version)
                return;
            if (_version == 0 || version >= _version + ClusterRecovery.VersionMargin)
                Volatile.Write(ref _outranking, version);
            Volatile.Write(ref _version, version);
        }
    }
}
