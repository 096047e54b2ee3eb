using OrleansPim.Client.Sharing;
using OrleansPim.Contracts.Feeds;

namespace OrleansPim.Gateway.Feeds;

/// <summary>Presents a feed as a read-only calendar. An instance serves one request from one state of the feed.</summary>
/// <remarks>Its sync tokens carry the hash of that state instead of an epoch, so they mean the same to every gateway.</remarks>
/// <param name="subscriber">The feed's subscriber.</param>
/// <param name="id">The feed's collection id.</param>
/// <param name="feed">The feed; <see langword="null"/> if it does not exist or is disabled.</param>
/// <param name="make">Generates the feed's events; returns <see langword="null"/> if they are currently unavailable.</param>
internal sealed class FeedSource(SubscriberClient subscriber, CollectionId id, Feed? feed, Func<Feed, CancellationToken, Task<MadeCalendar?>> make) : ICollectionSource
{
    /// <summary>The property in which phones keep a calendar's colour.</summary>
    public const string Colour = "{http://apple.com/ns/ical/}calendar-color";

    private const string Transparency = "{urn:ietf:params:xml:ns:caldav}schedule-calendar-transp";
    private const string Transparent = """<schedule-calendar-transp xmlns="urn:ietf:params:xml:ns:caldav"><transparent/></schedule-calendar-transp>""";
    private const string Event = "VEVENT";
    private const long Sequence = 1;

    private MadeCalendar? _made;

    public CollectionId Id => id;

    public CollectionOrigin Origin => new() { IsReadOnly = true, Epoch = _made?.Tag };

    /// <summary>Describes a feed for the listing of the home. A feed whose events are unavailable has no sync token.</summary>
    public static CollectionInfo Describe(Feed feed, MadeCalendar? made)
    {
        var properties = new Dictionary<string, string>(feed.Properties, StringComparer.Ordinal);
        properties.TryAdd(Transparency, Transparent);
        return new CollectionInfo
        {
            Id = feed.Id,
            Components = [Event],
            Properties = properties,
            Sequence = Sequence,
            ItemCount = made?.Events.Count ?? 0,
            CreatedAt = feed.AddedAt,
            CreatedSequence = Sequence,
            Origin = new CollectionOrigin { IsReadOnly = true, Epoch = made?.Tag },
        };
    }

    public async Task<CollectionInfo?> DescribeAsync(ReadConsistency consistency, CancellationToken cancellationToken) =>
        await ReadAsync(cancellationToken) is { } made ? Describe(feed!, made) : null;

    public async Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken)
    {
        if (await ReadAsync(cancellationToken) is not { } made)
            return null;
        var names = made.Events.Keys.Where(name => request.After is not { } after || name.CompareTo(after) > 0).Take(request.Limit + 1).ToList();
        return new ItemPage
        {
            Items = [.. names.Take(request.Limit).Select(name => new Item { Info = InfoOf(made, name), Body = request.WithBodies ? made.Events[name].Body : null })],
            After = names.Count > request.Limit ? names[request.Limit - 1] : null,
            Collection = Describe(feed!, made),
        };
    }

    public async Task<IReadOnlyList<Item?>> GetItemsAsync(IReadOnlyList<ItemName> names, CancellationToken cancellationToken)
    {
        var made = await ReadAsync(cancellationToken);
        return [.. names.Select(name => made?.Events.GetValueOrDefault(name) is { } one ? new Item { Info = InfoOf(made, name), Body = one.Body } : null)];
    }

    // There is no position between two states of a feed, so all changes are returned in one page.
    public async Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        if (await ReadAsync(cancellationToken) is not { } made)
            return null;
        var page = new SyncPage { Token = SyncTokenState.TooOld, Changes = [], Sequence = Sequence, HasMore = false, Epoch = made.Tag };
        var seen = request.Epoch is { } tag ? made.TagsAt(tag) : new Dictionary<ItemName, ETag>();
        if (seen is null || request.IsUnproven)
            return page;
        var changed = made.Events.Keys.Where(name => seen.GetValueOrDefault(name) != made.Tags[name]).Select(name => new ItemChange(name, InfoOf(made, name), Sequence));
        var removed = seen.Keys.Where(name => !made.Tags.ContainsKey(name)).Select(name => new ItemChange(name, null, Sequence));
        return page with { Token = SyncTokenState.Valid, Changes = [.. changed, .. removed] };
    }

    // A DELETE from a device only disables the feed, because the history could not restore its URL.
    public async Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken)
    {
        var put = request.Changes switch
        {
            [DeleteCollection] => new PutFeed { Id = id, IsOn = false },
            [PutCollectionProperties set] when set.Properties.Keys.All(LinkProperties.IsAccepted) =>
                new PutFeed { Id = id, Properties = set.Properties.Where(property => LinkProperties.IsPersonal(property.Key)).ToDictionary() },
            _ => null,
        };
        var refusal = feed is null && request.Changes is not [CreateCollection] ? RefusalReason.CollectionMissing
            : put is null ? RefusalReason.NotAllowed
            : await subscriber.Feeds.ChangeAsync(request.RequestId, request.Device, put, cancellationToken);
        return refusal is { } reason ? new ChangeResult { Sequence = 0, Refusal = new ChangeRefusal(0, reason) } : new ChangeResult { Sequence = 0, Outcomes = [default] };
    }

    private async Task<MadeCalendar?> ReadAsync(CancellationToken cancellationToken) => feed is null ? null
        : _made ??= await make(feed, cancellationToken) ?? throw new UnavailableException("An external calendar is currently unavailable.");

    private ItemInfo InfoOf(MadeCalendar made, ItemName name) => new()
    {
        Collection = id,
        Name = name,
        Uid = made.Events[name].Uid,
        Component = Event,
        ContentType = CalendarObject.MediaType,
        Length = made.Events[name].Body.Length,
        ETag = made.Tags[name],
        Sequence = Sequence,
        CreatedAt = feed!.AddedAt,
        ModifiedAt = made.ChangedAt,
    };
}
