namespace OrleansPim.Contracts.Subscribers;

/// <summary>One device deleted more than <see cref="MinimumItems"/> items within <see cref="Window"/>. There is one record for each collection.</summary>
/// <param name="Device">The device.</param>
/// <param name="Collection">What it deleted from.</param>
/// <param name="Before">The newest entry before the first deletion.</param>
/// <param name="At">When the first deletion was.</param>
/// <param name="Items">How many items were deleted, those among them that came while it went on.</param>
/// <param name="OutOf">How many there were when it began.</param>
[GenerateSerializer, Immutable, Alias("pim.MassDeletion")]
public sealed record MassDeletion(
    [property: Id(0)] DeviceId Device,
    [property: Id(1)] CollectionId Collection,
    [property: Id(2)] long Before,
    [property: Id(3)] DateTimeOffset At,
    [property: Id(4)] int Items,
    [property: Id(5)] int OutOf)
{
    /// <summary>This many deletions or fewer are not a mass deletion.</summary>
    public const int MinimumItems = 20;

    /// <summary>A mass deletion of more than this percentage of a collection also sends a message and counts for alerts.</summary>
    public const int MinimumPercent = 25;

    /// <summary>Deletions of one device count together for so long after the first.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(15);

    /// <summary>How long the portal and the desk offer to undo a mass deletion.</summary>
    public static readonly TimeSpan OfferPeriod = TimeSpan.FromDays(30);

    /// <summary>Whether nobody has to look any more: what it took is back, or the subscriber said that it was on purpose.</summary>
    [Id(6)]
    public bool IsSettled { get; init; }

    /// <summary>Which deletions one command undoes: the newest and whatever else its device wiped at that time, or all since a time.</summary>
    /// <param name="all">All that are known, oldest first.</param>
    /// <param name="since">From when on; <see langword="null"/> for the newest incident only.</param>
    /// <returns>Oldest first.</returns>
    public static IReadOnlyList<MassDeletion> ToUndo(IReadOnlyList<MassDeletion> all, DateTimeOffset? since)
    {
        if (since is { } earliest)
            return [.. all.Where(deletion => deletion.At >= earliest)];
        var newest = all.MaxBy(deletion => deletion.At);
        return [.. all.Where(deletion => deletion.Device == newest!.Device && newest.At - deletion.At <= Window)];
    }

    /// <summary>The mass deletions that are offered for undo: not settled, and younger than <see cref="OfferPeriod"/>.</summary>
    /// <param name="all">All that are known, oldest first.</param>
    /// <param name="now">The current time.</param>
    /// <returns>Newest first, grouped as <see cref="ToUndo"/> does.</returns>
    public static IReadOnlyList<IReadOnlyList<MassDeletion>> Open(IEnumerable<MassDeletion> all, DateTimeOffset now)
    {
        var open = all.Where(deletion => !deletion.IsSettled && now - deletion.At < OfferPeriod).ToList();
        var incidents = new List<IReadOnlyList<MassDeletion>>();
        while (open.Count > 0)
        {
            incidents.Add(ToUndo(open, since: null));
            open.RemoveAll(incidents[^1].Contains);
        }

        return incidents;
    }

    /// <summary>Whether a deletion is above both <see cref="MinimumItems"/> and <see cref="MinimumPercent"/>.</summary>
    public static bool IsMass(long items, long outOf) => items > MinimumItems && items * 100 > outOf * MinimumPercent;
}
