using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Listing;

/// <summary>Visits every key of the voting stores once, in consecutive ranges (<i>stretches</i>).</summary>
/// <param name="regions">All regions.</param>
/// <param name="context">The clock and the retry options.</param>
/// <param name="farPageLength">The page size for a distant store.</param>
/// <remarks>
/// Listing everything at once would delay commits by its use of processors and memory. So the stores are listed in turn, and only one stretch is kept. The next
/// walk finds keys that are created behind this one. Strays (unknown blobs) are separated here, so no repair sees them. One call at a time.
/// </remarks>
internal sealed class KeyWalk(RegionSet regions, RepairContext context, int farPageLength = KeyWalk.Length)
{
    /// <summary>The most keys of each store in one stretch.</summary>
    public const int Length = 512;

    /// <summary>The pause after a stretch that needed no other wait.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    private readonly ListingPace _pace = new(farPageLength);
    private readonly StraySearch _strays = new(regions.Quorum, context);

    // This walk skips regions that have failed, or each stretch would take another replica timeout.
    private readonly HashSet<Region> _silent = [];
    private BlobKey? _after;
    private bool _isOver;

    /// <summary>The regions to list, by default all. They are enumerated again for each stretch, and only voters count.</summary>
    public IEnumerable<Region> Stores { get; init; } = regions.Regions;

    /// <summary>The keys to walk over. The default is all of them.</summary>
    public KeyRange Range { get; init => (field, _after) = (value, value.After); }

    /// <summary>The strays that have been found in a region so far.</summary>
    public BlobSample StraysIn(Region region) => _strays.FoundIn(region);

    /// <summary>The next stretch.</summary>
    /// <param name="cancellationToken">Stops the listing.</param>
    /// <returns><see langword="null"/> after the last one.</returns>
    /// <exception cref="QuorumUnavailableException">
    /// Fewer stores than a quorum can be listed. With a quorum of N no key of the stretch is missed: whatever was acknowledged lies on a quorum,
    /// and two quorums share a store.
    /// </exception>
    public async Task<KeyStretch?> NextAsync(CancellationToken cancellationToken)
    {
        if (_isOver)
            return null;
        var pages = await ListAsync(cancellationToken);
        if (pages.Count < regions.Quorum.Size)
        {
            throw new QuorumUnavailableException(
                $"{regions.Quorum.Size} of {regions.Regions.Count} region stores must be listed, but only {pages.Count} could be.");
        }

        // Keys beyond the end of the shortest page have not been listed in every store yet.
        var ends = pages.Values.Where(page => !Range.EndsAt(page.After)).Select(page => page.After!.Value).ToList();
        var stretch = new KeyStretch(_after, [], ends.Count == 0 ? Range.Last : ends.Min());
        var listings = pages.ToDictionary(page => page.Key, page => page.Value.Blobs);
        var holders = listings.Values.SelectMany(blobs => blobs).Select(blob => blob.Key).Where(stretch.Reaches).CountBy(key => key).ToList();
        var strays = await _strays.FindAsync(holders, listings, cancellationToken);
        (_after, _isOver) = (stretch.Last, ends.Count == 0);
        return stretch with { Keys = [.. holders.Select(holder => holder.Key).Where(key => !strays.Contains(key)).Order()], Strays = strays, Listings = listings };
    }

    /// <summary>Pauses, so that other work can run.</summary>
    public Task RestAsync(CancellationToken cancellationToken) => context.Clock.DelayAsync(Pause, cancellationToken);

    private async Task<Dictionary<Region, BlobPage>> ListAsync(CancellationToken cancellationToken)
    {
        var pages = new Dictionary<Region, BlobPage>();
        foreach (var region in Stores.Where(region => region.Standing.HasVote && !_silent.Contains(region)))
        {
            if (await TryListAsync(region, cancellationToken) is { } page)
                pages.Add(region, page);
            else
                _silent.Add(region);
        }

        return pages;
    }

    private async Task<BlobPage?> TryListAsync(Region region, CancellationToken cancellationToken)
    {
        try
        {
            return await ListInPiecesAsync(region, cancellationToken);
        }
        catch (RegionUnavailableException)
        {
            // The caller checks that a quorum remains.
            return null;
        }
    }

    private async Task<BlobPage> ListInPiecesAsync(Region region, CancellationToken cancellationToken)
    {
        var store = new RetryingRegionStore(region, context);
        var blobs = new List<BlobInfo>();
        var after = _after;
        do
        {
            var beganAt = context.Clock.Timestamp;
            var page = await store.ListAsync(string.Empty, after, _pace.Size, cancellationToken);
            blobs.AddRange(page.Blobs);
            after = page.After;
            var rest = _pace.Learn(context.Clock.ElapsedSince(beganAt));
            if (after is not null && rest > TimeSpan.Zero)
                await context.Clock.DelayAsync(rest, cancellationToken);
        }
        while (!Range.EndsAt(after) && blobs.Count < Length);
        return new BlobPage(blobs, after);
    }
}

/// <summary>A range of consecutive keys.</summary>
/// <param name="After">Where it begins (exclusive); <see langword="null"/> for the first key.</param>
/// <param name="Keys">The keys that any listed store has in the range, in order and without <see cref="Strays"/>.</param>
/// <param name="Last">Where it ends (inclusive); <see langword="null"/> if nothing follows.</param>
internal sealed record KeyStretch(BlobKey? After, IReadOnlyList<BlobKey> Keys, BlobKey? Last)
{
    /// <summary>The range of all possible keys, without a listing.</summary>
    public static KeyStretch Everything { get; } = new(null, [], null);

    /// <summary>The keys of unknown blobs, which are left alone.</summary>
    public IReadOnlySet<BlobKey> Strays { get; init; } = new HashSet<BlobKey>();

    /// <summary>The listing of each store, which may reach beyond the end.</summary>
    /// <remarks>A store whose listing failed is left out, because its missing keys are unknown.</remarks>
    public IReadOnlyDictionary<Region, IReadOnlyList<BlobInfo>> Listings { get; init; } = new Dictionary<Region, IReadOnlyList<BlobInfo>>();

    /// <summary>Returns the keys of the stretch that each listed store has.</summary>
    public Dictionary<Region, HashSet<BlobKey>> KeysByRegion() =>
        Listings.ToDictionary(listing => listing.Key, listing => listing.Value.Select(blob => blob.Key).Where(Reaches).ToHashSet());

    /// <summary>Whether a key after the start is within the range.</summary>
    public bool Reaches(BlobKey key) => Last is not { } last || key.CompareTo(last) <= 0;
}
