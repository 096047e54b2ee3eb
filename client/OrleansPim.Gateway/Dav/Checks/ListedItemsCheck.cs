using System.Text;
using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Dav.Rfc6578Sync;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Checks;

/// <summary>Expects the items of all pages of a collection, and those that arrived while a listing of several pages was read.</summary>
internal abstract class ListedItemsCheck(CheckedRequest request, DavElement? body, bool hasBodies)
    : MultistatusCheck(CheckKind.Listing, request, body, hasBodies)
{
    private readonly PageChain _pages = new(start: null);

    // An item that is renamed during a listing may be in none of its pages. So the handler asks for the changes, and reads the names that are new.
    private HashSet<ItemName>? _known;
    private HashSet<ItemName>? _arrivals;
    private SyncChain? _changes;

    /// <summary>Whether every page was read, and every item that arrived meanwhile.</summary>
    protected bool IsListed => _pages.IsComplete && (_known is null || (_changes is { IsBroken: false, Last.HasMore: false } && _arrivals is { Count: 0 }));

    public override void Listed(ListRequest request, ItemPage? page)
    {
        _pages.Add(request, page);
        if (page is null)
            return;
        if (page.After is not null && _known is null)
            (_known, _arrivals, _changes) = ([], [], new SyncChain(page.Collection.Sequence));
        foreach (var item in page.Items)
        {
            _known?.Add(item.Info.Name);
            Expect(item.Info, item.Body, IsRequired(item));
        }
    }

    public override void Synced(SyncRequest request, SyncPage? page)
    {
        _changes?.Add(request, page);
        _arrivals?.UnionWith((page?.Changes ?? []).Where(change => change.Info is not null && !_known!.Contains(change.Name)).Select(change => change.Name));
    }

    public override void Found(CollectionId collection, ItemName name, Item? item)
    {
        _arrivals?.Remove(name);
        if (item is null)
            return;
        _known?.Add(name);
        Expect(item.Info, item.Body, IsRequired(item));
    }

    /// <summary>Whether the response must show an item.</summary>
    protected abstract bool IsRequired(Item item);
}

/// <summary>Checks PROPFIND of an item, of a collection with its items and folders, and of a home with its collections, shares and feeds.</summary>
internal sealed class PropfindCheck(CheckedRequest request, DavElement? body) : ListedItemsCheck(request, body, hasBodies: false)
{
    private readonly Dictionary<ulong, CollectionInfo> _children = [];
    private SubscriberInfo? _info;

    protected override CollectionId Parent => Request.Item is null ? Request.Target.Listed : Request.Target.Collection;

    private bool IsListing => Request.Item is null && Request.Http.Request.Headers["Depth"].ToString().Trim() != "0";

    // The handler lists the first SubscriberInfo that it reads. Later reads, for feeds and long listings, are ignored.
    public override void Described(SubscriberInfo info) => _info ??= info;

    public override bool Begin(HttpResponse response)
    {
        if (!base.Begin(response))
            return false;
        if (Request is { Item: { } photo, Target.Folder: not null })
            Expect(photo.Info, body: null, isRequired: true);
        if (IsListing && _info is not null)
        {
            var own = _info.Collections.ToLookup(collection => collection.Id);
            foreach (var child in ChildrenIn(_info))
            {
                var key = ExpectedMembers.KeyOf(child);
                Members.Add(key, new ExpectedMember(MemberKind.Collection));
                if (own[child].FirstOrDefault() is { } collection)
                    _children[key] = collection;
            }
        }

        return true;
    }

    protected override bool IsRequired(Item item) => true;

    // A home also holds the scheduling boxes, and shares that ended a moment ago.
    protected override bool AllowsOther(ReadOnlySpan<byte> segment, int status) => Request.Target.IsHome && status == 0;

    // A stale ctag or sync token would hide changes, because a phone that finds the value which it already has does not sync.
    protected override void VerifyCollection(ScannedResponse response, ReadOnlySpan<byte> segment)
    {
        var collection = segment.IsEmpty
            ? _info?.Collections.FirstOrDefault(one => one.Id == Parent)
            : _children.GetValueOrDefault(ExpectedMembers.Hash(segment));
        if (!segment.IsEmpty || collection is { Origin: null })
            VerifyType(response);
        if (collection is null)
            return;
        Require(
            Request.Target.Root is null || !response.TryFind("<d:getetag>"u8, out var folderTag)
                || Encoding.ASCII.GetString(folderTag) == FormattableString.Invariant($"\"{_info!.Epoch:N}-{collection.Sequence}\""),
            "a folder's ETag is not its current one");
        var hasTag = response.TryFind("<s:getctag>"u8, out var tag);
        Require(
            (!hasTag || IsCurrent(tag, collection))
                && (!response.TryFind("<d:sync-token>"u8, out var token) || (hasTag && token.SequenceEqual(tag)) || IsCurrent(token, collection)),
            "a collection's tag is not its current one");
    }

    protected override void VerifyEnd(ReadOnlySpan<byte> tail) =>
        Require(!IsTruncated && (!IsListing || (_info is not null && (Request.Target.IsHome || IsListed))), SkippedPage);

    private bool IsCurrent(ReadOnlySpan<byte> token, CollectionInfo collection) => Request.Http.RequestServices.GetRequiredService<SyncTokenCodec>()
        .Read(Request.Target.Owner, collection.Id, Encoding.ASCII.GetString(token))?.Sequence == collection.Sequence;

    private IEnumerable<CollectionId> ChildrenIn(SubscriberInfo info)
    {
        var (parent, own) = (Parent, info.Collections.Select(collection => collection.Id));
        if (Request.Target.IsHome)
        {
            var shares = (info.Shares?.Links ?? []).Where(link => link.State == ShareState.Accepted && !Request.HasEnded(link.Id)).Select(link => link.Address);
            var feeds = (info.Feeds?.Calendars ?? []).Where(feed => feed.IsOn).Select(feed => feed.Id);
            return own.Union(shares).Union(feeds).Where(id => id.Kind == parent.Kind);
        }

        var prefix = parent.Name.Length == 0 ? string.Empty : $"{parent.Name}/";
        return own.Where(id => (parent.Kind, id.Kind) is (CollectionKind.Photos, CollectionKind.Photos) && id.Name.Length > prefix.Length
            && id.Name.StartsWith(prefix, StringComparison.Ordinal) && !id.Name.AsSpan(prefix.Length).Contains('/'));
    }
}
