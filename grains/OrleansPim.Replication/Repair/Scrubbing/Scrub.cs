using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>One comparison of a key range across the voting stores. It copies data to the stores that lack it.</summary>
/// <remarks>
/// A killed process, or a store that briefly accepts no writes, leaves blobs on a quorum but not in every region. Nothing is lost, but one more loss would be
/// too many. Keys are processed one stretch at a time. Immutable blobs are verified against their hash and copied; <see cref="LaggardSearch"/> handles
/// registers. A store that fails is excluded from then on, and the others are compared to the end. That store counts as incomplete, even if no blob is known to
/// be missing there.
/// </remarks>
/// <param name="regions">All regions.</param>
/// <param name="voters">The stores to compare: they answer and have a vote.</param>
/// <param name="context">The clock and the limits.</param>
internal sealed class Scrub(RegionSet regions, IReadOnlyList<Region> voters, RepairContext context)
{
    /// <summary>The page size when most registers are skipped, so that the listings are the main cost.</summary>
    public const int LongPage = 4 * KeyWalk.Length;

    private readonly ComparedStores _stores = new(voters, context);
    private readonly LeftoverGarbage _leftovers = new(regions, context);
    private IReadOnlyDictionary<Region, BlobKey> _lastCopies = new Dictionary<Region, BlobKey>();
    private readonly Dictionary<Region, long> _held = voters.ToDictionary(region => region, _ => 0L);
    private long _listed;

    /// <summary>The keys to compare. The default is all of them.</summary>
    public KeyRange Range { get; init; }

    /// <summary>The time after which no further stretch is started.</summary>
    public TimeSpan TimeLimit { get; init; } = TimeSpan.MaxValue;

    /// <summary>Skips unchanged registers; <see langword="null"/> to read all.</summary>
    public EqualRegisters? Equal { get; init; }

    /// <summary>The part of <see cref="Range"/> that <see cref="RunAsync"/> has compared.</summary>
    public KeyRange Done { get; private set; }

    /// <summary>The unknown blobs and undecided registers of each store that responded to the end.</summary>
    public Dictionary<Region, (BlobSample Strays, BlobSample Undecided)> Findings { get; } = [];

    /// <summary>The highest number of blobs listed in any one store.</summary>
    public long Blobs => _held.Values.Max();

    /// <summary>The replicas that have been listed so far, in all stores together. Any thread may read it.</summary>
    public long Replicas => Interlocked.Read(ref _listed);

    /// <summary>How many registers were listed.</summary>
    public long Registers { get; private set; }

    /// <summary>Whether a region was compared to the end, and no repair in it failed.</summary>
    public bool HasCompleted(Region region) => _stores.HasCompleted(region);

    /// <summary>Finds an undecided register whose only record is in this region; <see langword="null"/> if there is none.</summary>
    public BlobKey? FindLastCopy(Region region) => _lastCopies.TryGetValue(region, out var key) ? key : null;

    /// <summary>Compares the stores, and repairs the differences.</summary>
    /// <param name="cancellationToken">Cancels the comparison; finished repairs remain.</param>
    /// <returns>How many blobs were missing or old somewhere.</returns>
    /// <exception cref="QuorumUnavailableException">Fewer stores than a quorum answered to the end: compare again when they do.</exception>
    public async Task<long> RunAsync(CancellationToken cancellationToken)
    {
        var (holes, began) = (0L, context.Clock.Timestamp);
        var laggards = new LaggardSearch(regions, _stores, context);
        var walk = new KeyWalk(regions, context, Equal is null ? KeyWalk.Length : LongPage) { Stores = _stores.Answering, Range = Range };
        while (await walk.NextAsync(cancellationToken) is { } stretch)
        {
            var held = Take(stretch);
            var keys = stretch.Keys.ToLookup(BlobCatalog.MethodOf);
            holes += await CompleteAsync([.. keys[RepairMethod.Immutable]], held, cancellationToken);
            Registers += keys[RepairMethod.Register].Count();
            await laggards.CompareAsync(Equal?.Add(stretch, keys[RepairMethod.Register]) ?? [.. keys[RepairMethod.Register]], cancellationToken);
            await CompareChangedAsync(laggards, isLast: false, cancellationToken);
            Done = Range with { Last = stretch.Last };
            if (context.Clock.ElapsedSince(began) >= TimeLimit)
                break;
            await walk.RestAsync(cancellationToken);
        }

        await CompareChangedAsync(laggards, isLast: true, cancellationToken);
        await laggards.SettleAsync(cancellationToken);
        _lastCopies = laggards.LastCopies;
        foreach (var region in _stores.Answering)
            Findings[region] = (walk.StraysIn(region).With(_stores.StraysIn(region)), _stores.UndecidedIn(region));
        var answering = _stores.Answering.Count();
        return answering >= regions.Quorum.Size
            ? holes + laggards.Found
            : throw new QuorumUnavailableException(
                $"{regions.Quorum.Size} of {regions.Regions.Count} region stores must be compared, but only {answering} could be.");
    }

    private Dictionary<Region, HashSet<BlobKey>> Take(KeyStretch stretch)
    {
        foreach (var region in _stores.Answering.Where(region => !stretch.Listings.ContainsKey(region)).ToList())
            _stores.LeaveOut(region, "Its blobs could not be listed completely.");
        var held = stretch.KeysByRegion();
        foreach (var (region, keys) in held)
            _held[region] += keys.Count;
        Interlocked.Exchange(ref _listed, _held.Values.Sum());
        return held;
    }

    private async Task CompareChangedAsync(LaggardSearch laggards, bool isLast, CancellationToken cancellationToken)
    {
        if (Equal is null)
            return;
        var unchanged = await Equal.CompareAsync(isLast, async changed =>
        {
            var equal = await laggards.CompareAsync(changed, cancellationToken);
            return _stores.Answering.Count() == regions.Regions.Count ? equal : [];
        });
        foreach (var region in _stores.Answering)
            region.Figures.Scrubbed.Add(ScrubOutcome.Present, unchanged);
    }

    private async Task<int> CompleteAsync(List<BlobKey> keys, Dictionary<Region, HashSet<BlobKey>> held, CancellationToken cancellationToken)
    {
        var holes = keys.FindAll(key => held.Keys.Any(region => Lacks(region, key)));
        holes.RemoveAll((await _leftovers.FindAsync(holes, held.Values, cancellationToken)).Contains);
        foreach (var (region, there) in held)
            region.Figures.Scrubbed.Add(ScrubOutcome.Present, keys.Count(there.Contains));
        await _stores.ForEachAsync(holes, async key =>
        {
            foreach (var region in _stores.Answering.Where(region => Lacks(region, key)))
                await _stores.CompleteAsync(regions, region, key, cancellationToken);
        }, cancellationToken);
        return holes.Count;

        // The rebuild copies that content. Here it would keep the comparison from the registers for days.
        bool Lacks(Region region, BlobKey key) => !held[region].Contains(key) && !BlobCatalog.IsAwaitedBy(region, key);
    }
}
