using OrleansPim.Client.Checks;

namespace OrleansPim.Gateway.Requests.Checks;

/// <summary>Observes the grain calls of one request. It records their results for the request's target, and passes them on to the response check.</summary>
/// <remarks>
/// Calls on other collections are dropped without touching any state, because they may run in parallel or outlive the request: a home asks all owners of its
/// shares at once, and the birthday calendar reads the address books. Everything else is not thread-safe.
/// </remarks>
internal sealed class CheckedRequest(HttpContext http, CheckedTarget? target, FailedChecks failures) : CallObserver
{
    private readonly (string Method, Endpoint? Endpoint) _route = (http.Request.Method, http.GetEndpoint());
    private readonly Lock _lock = new();
    private Dictionary<ShareId, ShareStanding>? _standings;
    private SubscriberInfo? _info;
    private IReadOnlyList<CollectionInfo>? _collections;
    private bool _isPageMissing;
    private UnavailableException? _failure;

    public HttpContext Http => http;

    /// <summary>What the request addresses. A request without a target has no check.</summary>
    public CheckedTarget Target => target!;

    public ResponseCheck? Check { get; set; }

    public override string Route => $"{_route.Method} {(_route.Endpoint as RouteEndpoint)?.RoutePattern.RawText}";

    /// <summary>Whether one of the library's own checks failed. It was reported there.</summary>
    public bool HasLibraryFailed { get; private set; }

    /// <summary>Whether the addressed item was read.</summary>
    public bool IsItemRead { get; private set; }

    /// <summary>The addressed item as it was read last; <see langword="null"/> if it was missing or not read.</summary>
    public Item? Item { get; private set; }

    /// <summary>Whether the target is in a share whose owner has not answered, so that nothing is known about its items.</summary>
    public bool IsShareUnknown => Share is { } share && StandingOf(share) is null or ShareStanding.Paused;

    /// <summary>Whether the grain said that the target does not exist, which alone allows a 404.</summary>
    public bool IsMissing => Target switch
    {
        { IsHome: true } => false,
        { Item: null } => IsCollectionMissing,
        { Folder: null } => IsItemMissing || IsCollectionMissing,

        // A photo URL may name an item or a folder, so both must be missing. A REPORT addresses only the folder.
        _ => IsCollectionMissing && (IsItemMissing || _route.Method == "REPORT"),
    };

    private bool IsItemMissing => IsItemRead && Item is null && !IsShareUnknown;

    private bool IsCollectionMissing => Share is { } share
        ? HasEnded(share)
        : !IsFeed && (_isPageMissing || !Target.Listed.IsValid || _collections?.All(collection => collection.Id != Target.Listed) == true);

    // An own collection takes precedence over a share or a feed.
    private SubscriberInfo? Mounts => _info?.Collections.Any(one => one.Id == Target.Collection && one.Origin is null) == false ? _info : null;

    private ShareId? Share => Mounts?.Shares?.Links.FirstOrDefault(link => link.State == ShareState.Accepted && link.Address == Target.Collection)?.Id;

    private bool IsFeed => Mounts?.Feeds?.Calendars.Any(feed => feed.IsOn && feed.Id == Target.Collection) == true;

    /// <summary>The observer of a request; <see langword="null"/> outside <see cref="ResponseChecks"/>.</summary>
    public static CheckedRequest? Of(HttpContext http) => http.Features.Get<CheckedRequest>();

    /// <summary>Sets the owner of a target that the URL names by an e-mail address.</summary>
    public void SetOwner(SubscriberId owner) => target = target is null ? null : target with { Owner = owner };

    /// <summary>Whether the owner of a share said that it is revoked, or that its collection is deleted.</summary>
    public bool HasEnded(ShareId share) => StandingOf(share) is ShareStanding.Ended or ShareStanding.Gone;

    /// <summary>Counts and logs the check's finding, once.</summary>
    /// <returns><see langword="null"/> if there is none.</returns>
    public UnavailableException? Report() => _failure ??= Check?.Finding is { } finding ? failures.Report(Check.Kind, Target.Owner, Route, finding) : null;

    public override void Described(SubscriberInfo info)
    {
        (_info, _collections) = (info, info.Collections);
        Check?.Described(info);
    }

    public override void Enumerated(IReadOnlyList<CollectionInfo> collections)
    {
        _collections = collections;
        Check?.Enumerated(collections);
    }

    public override void Listed(ListRequest request, ItemPage? page)
    {
        if (request.Collection != target?.Listed)
            return;
        _isPageMissing = page is null;
        Check?.Listed(request, page);
    }

    public override void Found(CollectionId collection, ItemName name, Item? item)
    {
        if (collection == target?.Collection && name == target.Item)
            (IsItemRead, Item) = (true, item);
        if (collection == target?.Listed)
            Check?.Found(collection, name, item);
    }

    public override void Downloaded(ItemInfo item, byte[] body)
    {
        if (item.Collection == target?.Collection)
            Check?.Downloaded(item, body);
    }

    public override void Synced(SyncRequest request, SyncPage? page)
    {
        if (request.Collection != target?.Listed)
            return;
        _isPageMissing = page is null;
        Check?.Synced(request, page);
    }

    public override void ReadShare(ShareId share, ShareStanding standing)
    {
        lock (_lock)
            (_standings ??= [])[share] = standing;
    }

    public override void Changing(ChangeRequest request, bool isAtOwner)
    {
        Check?.Changing(request, isAtOwner);
        if (Report() is { } failure)
            throw failure;
    }

    public override void Changed(ChangeResult result, bool isAtOwner) => Check?.Changed(result, isAtOwner);

    public override void Failed() => HasLibraryFailed = true;

    private ShareStanding? StandingOf(ShareId share)
    {
        lock (_lock)
            return _standings is not null && _standings.TryGetValue(share, out var standing) ? standing : null;
    }
}
