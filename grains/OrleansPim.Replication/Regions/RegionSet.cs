using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;

namespace OrleansPim.Replication.Regions;

/// <summary>The configured regions, all of them: the N of every quorum.</summary>
/// <remarks>Thread-safe.</remarks>
public sealed class RegionSet
{
    /// <summary>The newest blob format that this release reads, and writes once <see cref="IsUpgradeFinalized"/>.</summary>
    internal const uint NewestBlobFormat = 3;

    private readonly Lock _learning = new();
    private long _version;
    private long _outranking;
    private volatile bool _isUpgradeFinalized;

    /// <summary>Makes the set.</summary>
    /// <param name="regions">Three or five regions with different names.</param>
    /// <exception cref="ArgumentException">Another number, or a name twice.</exception>
    public RegionSet(IReadOnlyList<Region> regions)
    {
        if (regions.Count is not (3 or 5))
            throw new ArgumentException($"Three or five regions are needed, not {regions.Count}.", nameof(regions));
        if (regions.DistinctBy(region => region.Name).Count() != regions.Count)
            throw new ArgumentException("Two regions have the same name.", nameof(regions));
        Regions = [.. regions];
        Seals = regions.Select(region => region.Seals).FirstOrDefault(seals => seals.KeyIds.Count > 0) ?? regions[0].Seals;
        foreach (var region in regions)
            region.Seals = Seals;
        Quorum = new Quorum(regions.Count);
    }

    /// <summary>The regions, in the order of the configuration.</summary>
    public IReadOnlyList<Region> Regions { get; }

    /// <summary>What this process knows of the deployment's seals; all regions that decide together share it.</summary>
    public RecordSeals Seals { get; }

    /// <summary>How many of them decide.</summary>
    public Quorum Quorum { get; }

    /// <summary>What this process knows of all of them together.</summary>
    public ReplicationFigures Figures => new(this);

    /// <summary>Contradictions in what is stored that are of no single region.</summary>
    public Tally<IntegrityViolation> Violations { get; } = new();

    /// <summary>Identifies which regions these are and how many decide; a record of another configuration is no vote.</summary>
    public long ConfigurationId { get; internal set; } = 1;

    /// <summary>The recovery for which subscribers are held, as this process knows it; <see langword="null"/> if there is none.</summary>
    /// <remarks>Known before any store gets a vote under the configuration that names it.</remarks>
    public ClusterRecovery? Recovery { get; private set; }

    /// <summary>Whether the deployment may write blob format 3, which releases before 0.3.0 cannot read. Reading never depends on it.</summary>
    /// <remarks>False until this process has read a configuration that says so. It can change at any time: read it once for each decision.</remarks>
    public bool IsUpgradeFinalized
    {
        get => _isUpgradeFinalized;
        internal set => _isUpgradeFinalized = value;
    }

    /// <summary>The newest version of the configuration that this process knows; 0 before the first.</summary>
    internal long Version => Volatile.Read(ref _version);

    /// <summary>The version above which leaders of this process begin (rule B6).</summary>
    internal long Outranking => Volatile.Read(ref _outranking);

    /// <summary>Whoever chooses a version because of a loss takes a turn.</summary>
    internal AsyncLock Losses { get; } = new();

    /// <summary>Takes over what the configuration says of a recovery.</summary>
    internal void Learn(ClusterRecovery? recovery) => Recovery = recovery is { IsUnderWay: true } ? recovery : null;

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
