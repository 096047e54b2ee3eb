using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Regions;

/// <summary>Represents this process's view of one region: its store, and whether the store has a vote.</summary>
/// <remarks>This type is thread-safe. <see cref="Standing"/> is replaced atomically.</remarks>
public sealed class Region
{
    private readonly DistrustedIncarnations _distrusted;
    private RegionStanding _standing = RegionStanding.Unknown;

    /// <summary>Initializes a new region whose store has no vote yet.</summary>
    /// <param name="name">The name of the region.</param>
    /// <param name="store">The region's store.</param>
    public Region(RegionName name, IRegionStore store)
        : this(name, store, new RecordSeals([]))
    {
    }

    /// <summary>Initializes a new region whose records this process can authenticate (seal). Its store has no vote yet.</summary>
    /// <param name="name">The name of the region.</param>
    /// <param name="store">The region's store.</param>
    /// <param name="seals">The authentication state, shared by all regions of the process.</param>
    public Region(RegionName name, IRegionStore store, RecordSeals seals)
        : this(name, region => new EncryptedRegionStore(store, region), seals, new DistrustedIncarnations(), new RegionFigures(), new Silence())
    {
    }

    private Region(
        RegionName name, Func<Region, IRegionStore> store, RecordSeals seals, DistrustedIncarnations distrusted, RegionFigures figures, Silence silence)
    {
        Seals = seals;
        Name = name;
        Store = store(this);
        MarkerReads = new MarkerReads(Store);
        Figures = figures;
        Silence = silence;
        _distrusted = distrusted;
        distrusted.Join(this);
    }

    /// <summary>Gets the name of the region.</summary>
    public RegionName Name { get; }

    /// <summary>Gets the region's store. In an encrypted deployment, it encrypts what is written and decrypts what is read.</summary>
    public IRegionStore Store { get; }

    /// <summary>Gets the object that verifies the MACs of stored records and adds MACs to new ones.</summary>
    public RecordSeals Seals { get; internal set; }

    /// <summary>Gets whether the store has a vote, and under which incarnation.</summary>
    public RegionStanding Standing => Volatile.Read(ref _standing);

    /// <summary>Gets this process's statistics for the region, shared by all views of it.</summary>
    public RegionFigures Figures { get; }

    /// <summary>The reads of the store's marker that confirm an absence or a first write.</summary>
    internal MarkerReads MarkerReads { get; }

    /// <summary>Tracks since when all requests to the store have failed, across all views.</summary>
    internal Silence Silence { get; }

    /// <summary>Whether this region may lack a write that a quorum of others has, and the scrubber has yet to check it.</summary>
    internal bool HasMissedWrites => !Repairs.IsEmpty;

    /// <summary>Whether the store votes after a rebuild that has not copied all content yet.</summary>
    internal bool LacksContent { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The work that waits for the scrubber.</summary>
    internal RepairQueue Repairs { get; } = new();

    /// <summary>Removes the store's vote immediately (rule V3). Only a rebuild restores it.</summary>
    /// <param name="incarnation">
    /// The incarnation to distrust, in this and every other view of the region, including when its admission only becomes known later. A store that has since
    /// been readmitted keeps its vote.
    /// </param>
    /// <param name="reason">A description of the finding, for operators.</param>
    public void Quarantine(StoreIncarnation incarnation, string reason) => _distrusted.Add(incarnation, reason);

    /// <summary>
    /// Quarantines an incarnation whose rollback is proven. The rollback is also recorded in the other stores, so that all running and future processes learn
    /// of it.
    /// </summary>
    internal void QuarantineForGoingBack(StoreIncarnation incarnation, string reason) => _distrusted.AddGoneBack(incarnation, reason);

    /// <summary>Whether this process knows that an incarnation was rolled back.</summary>
    internal bool HasGoneBack(StoreIncarnation incarnation) => _distrusted.HasGoneBack(incarnation);

    /// <summary>Another view of the same store, with a standing of its own, that never trusts an incarnation which this one distrusts.</summary>
    internal Region NewView() => new(Name, _ => Store, Seals, _distrusted, Figures, Silence);

    /// <summary>Creates a view for code that starts a new incarnation of the store. It does not share the distrusted incarnations.</summary>
    internal Region NewIncarnation(IRegionStore store) => new(Name, _ => store, Seals, new DistrustedIncarnations(), Figures, Silence);

    /// <summary>Creates a view with its own statistics, for a store that wraps <see cref="Store"/>.</summary>
    internal Region NewDetachedView(IRegionStore store) => new(Name, _ => store, Seals, new DistrustedIncarnations(), new RegionFigures(), new Silence());

    /// <summary>Whether an incarnation lost its vote for good.</summary>
    internal bool Distrusts(StoreIncarnation incarnation) => _distrusted.Contains(incarnation);

    /// <summary>Records a write that missed this region and is no longer retried, and queues its repair.</summary>
    /// <param name="key">The key of the missing blob.</param>
    /// <param name="now">The timestamp.</param>
    internal void MissWrite(BlobKey key, long now)
    {
        Figures.Missed.Add(key, now);
        Repairs.Add(key);
    }

    /// <summary>Queues every key that is known to be missing here, including those that a lane is still trying to deliver.</summary>
    internal void QueueMissedWrites()
    {
        foreach (var key in Figures.Missed.Keys)
            Repairs.Add(key);
    }

    /// <summary>Sets the standing that follows from the configuration and the marker.</summary>
    internal void Judge(RegionStanding standing)
    {
        lock (_distrusted.Gate)
        {
            // A later inspection never lifts a quarantine, in any view. Only an operator's suspension can be lifted.
            if (standing is { IsQuarantined: true, IsWithheld: false })
                _distrusted.Add(standing.Incarnation, standing.Reason);
            Volatile.Write(ref _standing, _distrusted.Correct(standing));
        }
    }

    /// <summary>Removes the vote if its incarnation is now distrusted. The caller holds the lock of the distrusted incarnations.</summary>
    internal void Correct() => Volatile.Write(ref _standing, _distrusted.Correct(_standing));

    /// <summary>Sets the standing, unless it has changed since the caller read it.</summary>
    internal bool TryJudge(RegionStanding seen, RegionStanding standing)
    {
        lock (_distrusted.Gate)
        {
            if (!ReferenceEquals(_standing, seen))
                return false;
            Judge(standing);
            return true;
        }
    }
}

/// <summary>Tracks since when all requests to one target have failed. All callers of that target share it.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class Silence
{
    // 0 while requests succeed.
    private long _since;

    /// <summary>Records a successful request.</summary>
    public void End() => Interlocked.Exchange(ref _since, 0);

    /// <summary>Records a failed request with its start timestamp.</summary>
    /// <returns>The start of the first request that failed since the last success.</returns>
    public long Extend(long beganAt) => Interlocked.CompareExchange(ref _since, Math.Max(beganAt, 1), 0) is not 0 and var since ? since : beganAt;
}
