using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Listing;

/// <summary>Which keys a store holds.</summary>
internal sealed class BlobInventory(RepairContext context)
{
    private const int PageSize = 1_000;

    /// <summary>Every key that one store holds.</summary>
    /// <exception cref="RegionUnavailableException">The store could not tell.</exception>
    public async Task<List<BlobKey>> ListAsync(Region region, CancellationToken cancellationToken) =>
        [.. (await ListBlobsAsync(region, KeyStretch.Everything, pace: null, cancellationToken)).Select(blob => blob.Key)];

    /// <summary>Every blob that one store holds within a stretch, with its version and length.</summary>
    /// <param name="region">Which store.</param>
    /// <param name="stretch">From where to where.</param>
    /// <param name="pace">How to list beside commits; all as quickly as it comes if there is none.</param>
    /// <param name="cancellationToken">Stops the listing.</param>
    /// <exception cref="RegionUnavailableException">The store could not tell.</exception>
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

/// <summary>How many lines of a listing repair asks for at a time, and how long the store is left alone after that.</summary>
/// <remarks>
/// A stretch of keys from one store takes a processor for 3 ms, and the next stores follow at once: of a rebuild's time that was a tenth, and of the slowest percent
/// of commits beside it a half. So it comes in pieces, with rests in between. A store that is far away is asked for all at once: there a piece is on its
/// way for most of the time, and takes nobody's processor. One caller at a time.
/// </remarks>
/// <param name="whole">Lines that are asked for at once of a store that is far away.</param>
internal sealed class ListingPace(int whole = ListingPace.Whole)
{
    /// <summary>Lines of a piece.</summary>
    public const int Piece = 64;

    /// <summary>The default number of lines for a store that is far away.</summary>
    public const int Whole = KeyWalk.Length;

    /// <summary>What takes longer than this is on its way, and not in the store.</summary>
    private static readonly TimeSpan FarAway = TimeSpan.FromMilliseconds(5);

    /// <summary>How many times as long as it worked the store rests.</summary>
    /// <remarks>A piece takes a fraction of a millisecond, and a timer rests for whole ones and a little more, so what is owed adds up.</remarks>
    private const double RestShare = 0.5;

    private TimeSpan _owed;

    /// <summary>How many lines to ask for next.</summary>
    public int Size { get; private set; } = Piece;

    /// <summary>A piece is over.</summary>
    /// <param name="took">How long it took.</param>
    /// <returns>How long to wait before the next one; whole milliseconds, since a timer knows no shorter rest.</returns>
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
