using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>One comparison of a key range of the voting stores, which completes what lies on a quorum only.</summary>
/// <remarks>
/// A process that is killed, or a store that takes no writes for a while, leaves blobs on a quorum and not everywhere: nothing is
/// lost, but one more loss would be one too many. The keys are gone over a stretch at a time. Immutable blobs are copied after they were
/// verified against their name; registers are the <see cref="LaggardSearch"/>'s. A store that fails in the middle is left out from there on, and
/// the others are compared to the end: it lacks nothing that is known of, and is not complete either.
/// </remarks>
/// <param name="regions">All regions.</param>
/// <param name="voters">Those to compare: they answer and have a vote.</param>
/// <param name="context">The clock and the limits.</param>
internal sealed class Scrub(RegionSet regions, IReadOnlyList<Region> voters, RepairContext context)
{
    /// <summary>The lines of a page where most registers are skipped, so that the listings are the main cost.</summary>
    public const int LongPage = 4 * KeyWalk.Length;

    private readonly ComparedStores _stores = new(voters, context);
    private readonly LeftoverGarbage _leftovers = new(regions, context);
    private IReadOnlyDictionary<Region, BlobKey> _lastCopies = new Dictionary<Region, BlobKey>();
    private readonly Dictionary<Region, long> _held = voters.ToDictionary(region => region, _ => 0L);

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

    /// <summary>How many blobs there are in the store that holds most, of those that were listed.</summary>
    public long Blobs => _held.Values.Max();

    /// <summary>How many registers were listed.</summary>
    public long Registers { get; private set; }

    /// <summary>Whether one region was compared to the end, and nothing is missing in it any more that was missing.</summary>
    public bool HasCompleted(Region region) => _stores.HasCompleted(region);

    /// <summary>A register that is left in one region alone and cannot be decided; <see langword="null"/> if that region has no such.</summary>
    public BlobKey? FindLastCopy(Region region) => _lastCopies.TryGetValue(region, out var key) ? key : null;

    /// <summary>Compares and completes.</summary>
    /// <param name="cancellationToken">Stops it; what was completed stays.</param>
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
