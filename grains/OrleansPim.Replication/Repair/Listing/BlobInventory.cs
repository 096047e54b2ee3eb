using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Listing;

/// <summary>Lists the keys of a store.</summary>
internal sealed class BlobInventory(RepairContext context)
{
    private const int PageSize = 1_000;

    /// <summary>Every key that one store holds.</summary>
    /// <exception cref="RegionUnavailableException">The listing failed.</exception>
    public async Task<List<BlobKey>> ListAsync(Region region, CancellationToken cancellationToken) =>
        [.. (await ListBlobsAsync(region, KeyStretch.Everything, pace: null, cancellationToken)).Select(blob => blob.Key)];

    /// <summary>Every blob that one store holds within a stretch, with its version and length.</summary>
    /// <param name="region">The region to list.</param>
    /// <param name="stretch">The range of keys.</param>
    /// <param name="pace">Throttles the listing to protect commits; <see langword="null"/> for full speed.</param>
    /// <param name="cancellationToken">Stops the listing.</param>
    /// <exception cref="RegionUnavailableException">The listing failed.</exception>
    public async Task<List<BlobInfo>> ListBlobsAsync(
        Region region, KeyStretch stretch, ListingPace? pace, CancellationToken cancellationToken)
    {
        var store = new RetryingRegionStore(region, context);
        var blobs = new List<BlobInfo>();
        var after = stretch.After;
        do
        {
            var beganAt = context.Clock.Timestamp;
            var page = await store.ListAsync(string.Empty, after, pace?.Size ?? PageSize, cancellationToken);
            blobs.AddRange(page.Blobs.Where(blob => stretch.Reaches(blob.Key)));
            after = page.After;
            if (pace?.Learn(context.Clock.ElapsedSince(beganAt)) is { } rest && rest > TimeSpan.Zero && after is not null)
                await context.Clock.DelayAsync(rest, cancellationToken);
        }
        while (after is { } next && stretch.Reaches(next));
        return blobs;
    }
}

/// <summary>Chooses the page size of a repair's listing, and the pause after each page.</summary>
/// <remarks>
/// Listing 512 keys of a local store occupies a processor for about 3 ms, which delays commits. So local stores are listed in small pages with pauses. A
/// distant store gets large pages, because its time is spent on the network. One caller at a time.
/// </remarks>
/// <param name="whole">The page size for a distant store.</param>
internal sealed class ListingPace(int whole = ListingPace.Whole)
{
    /// <summary>The page size for a local store.</summary>
    public const int Piece = 64;

    /// <summary>The default page size for a distant store.</summary>
    public const int Whole = KeyWalk.Length;

    /// <summary>A store whose page takes longer than this counts as distant.</summary>
    private static readonly TimeSpan FarAway = TimeSpan.FromMilliseconds(5);

    /// <summary>The ratio of pause to work.</summary>
    /// <remarks>A page takes a fraction of a millisecond, and a timer waits whole milliseconds, so the pauses are accumulated.</remarks>
    private const double RestShare = 0.5;

    private TimeSpan _owed;

    /// <summary>The size of the next page.</summary>
    public int Size { get; private set; } = Piece;

    /// <summary>Records a finished page.</summary>
    /// <param name="took">How long it took.</param>
    /// <returns>The pause before the next page, in whole milliseconds.</returns>
    public TimeSpan Learn(TimeSpan took)
    {
        Size = took > FarAway ? whole : Piece;
        if (took > FarAway)
            return TimeSpan.Zero;
        _owed += took * RestShare;
        var rest = TimeSpan.FromMilliseconds(Math.Floor(_owed.TotalMilliseconds));
        _owed -= rest;
        return rest;
    }
}
