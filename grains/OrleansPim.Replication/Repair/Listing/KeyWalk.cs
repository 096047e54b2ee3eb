using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Listing;

/// <summary>Goes over every key that any voting store holds, a stretch at a time and once.</summary>
/// <param name="regions">All regions.</param>
/// <param name="context">The clock, and how often a page is asked for.</param>
/// <param name="farPageLength">How many lines are requested at once from a store that is far away.</param>
/// <remarks>
/// Listing everything at once takes all processors for as long as it lasts, and what it holds makes the collections of memory long: commits beside it took
/// ten times their time. A stretch is little of either, the stores are listed one after the other, and what was listed is forgotten. What is
/// made behind the walk is found by the next one. Strays are told apart here, so that nobody who repairs meets them. One call at a time.
/// </remarks>
internal sealed class KeyWalk(RegionSet regions, RepairContext context, int farPageLength = KeyWalk.Length)
{
    /// <summary>How many lines of each store are looked at together.</summary>
    public const int Length = 512;

    /// <summary>The rest after a stretch in which there was nothing else to wait for.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    private readonly ListingPace _pace = new(farPageLength);
    private readonly StraySearch _strays = new(regions.Quorum, context);

    // Not asked again by this walk, or each stretch would take another replica timeout.
    private readonly HashSet<Region> _silent = [];
    private BlobKey? _after;
    private bool _isOver;

    /// <summary>Those to list, gone through anew for each stretch; without a vote none counts. By default all.</summary>
    public IEnumerable<Region> Stores { get; init; } = regions.Regions;

    /// <summary>The keys to walk over. The default is all of them.</summary>
    public KeyRange Range { get; init => (field, _after) = (value, value.After); }

    /// <summary>What was met in a region so far that is left alone.</summary>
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

        // Beyond the end of the shortest page nothing is known of that store yet.
        var ends = pages.Values.Where(page => !Range.EndsAt(page.After)).Select(page => page.After!.Value).ToList();
        var stretch = new KeyStretch(_after, [], ends.Count == 0 ? Range.Last : ends.Min());
        var listings = pages.ToDictionary(page => page.Key, page => page.Value.Blobs);
        var holders = listings.Values.SelectMany(blobs => blobs).Select(blob => blob.Key).Where(stretch.Reaches).CountBy(key => key).ToList();
        var strays = await _strays.FindAsync(holders, listings, cancellationToken);
        (_after, _isOver) = (stretch.Last, ends.Count == 0);
        return stretch with { Keys = [.. holders.Select(holder => holder.Key).Where(key => !strays.Contains(key)).Order()], Strays = strays, Listings = listings };
    }

    /// <summary>Lets others have their turn.</summary>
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
            // Whether that is too many is judged by the quorum.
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

/// <summary>A stretch of all keys, in their order.</summary>
/// <param name="After">Where it begins (exclusive); <see langword="null"/> for the first key.</param>
/// <param name="Keys">Every key in it that any of the stores holds that were listed, in order, but for <see cref="Strays"/>.</param>
/// <param name="Last">Where it ends (inclusive); <see langword="null"/> if nothing follows.</param>
internal sealed record KeyStretch(BlobKey? After, IReadOnlyList<BlobKey> Keys, BlobKey? Last)
{
    /// <summary>All keys that there can be; nothing was listed.</summary>
    public static KeyStretch Everything { get; } = new(null, [], null);

    /// <summary>What else they hold: nobody's, and left alone.</summary>
    public IReadOnlySet<BlobKey> Strays { get; init; } = new HashSet<BlobKey>();

    /// <summary>What each store holds that was listed, which may reach beyond the end.</summary>
    /// <remarks>A store whose listing broke off is not in here: nobody knows what it lacks.</remarks>
    public IReadOnlyDictionary<Region, IReadOnlyList<BlobInfo>> Listings { get; init; } = new Dictionary<Region, IReadOnlyList<BlobInfo>>();

    /// <summary>Returns the keys of the stretch that each listed store has.</summary>
    public Dictionary<Region, HashSet<BlobKey>> KeysByRegion() =>
        Listings.ToDictionary(listing => listing.Key, listing => listing.Value.Select(blob => blob.Key).Where(Reaches).ToHashSet());

    /// <summary>Whether a key above the beginning lies in it.</summary>
    public bool Reaches(BlobKey key) => Last is not { } last || key.CompareTo(last) <= 0;
}
