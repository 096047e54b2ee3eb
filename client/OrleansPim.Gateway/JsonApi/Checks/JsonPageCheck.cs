using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Dav.Rfc6578Sync;
using OrleansPim.Gateway.Requests.Checks;

namespace OrleansPim.Gateway.JsonApi.Checks;

/// <summary>Checks that a JSON response says what one result of the grain says, and that a 404 is the grain's.</summary>
internal abstract class JsonPageCheck(CheckKind kind, CheckedRequest request, bool isList = false) : ResponseCheck(kind)
{
    protected CheckedRequest Request => request;

    protected JsonScanner Scanner { get; } = new(isList);

    /// <summary>The digest of the grain's result; <see langword="null"/> if there is none that could be shown.</summary>
    protected JsonDigest? Expected { get; set; }

    public override bool Begin(HttpResponse response)
    {
        if (response.StatusCode == StatusCodes.Status404NotFound)
            Require(request.IsMissing, "a 404 that the grain did not report");
        return response.StatusCode == StatusCodes.Status200OK;
    }

    public override int Scan(ReadOnlySpan<byte> bytes) => Scanner.Scan(bytes);

    public override void End(ReadOnlySpan<byte> rest) =>
        Require(Expected is not null && Scanner.EndsAs(Expected, rest), "a page differs from the one that the grain returned");
}

/// <summary>Checks the list of all collections.</summary>
internal sealed class CollectionsCheck(CheckedRequest request) : JsonPageCheck(CheckKind.Listing, request, isList: true)
{
    public override void Enumerated(IReadOnlyList<CollectionInfo> collections)
    {
        Expected = new JsonDigest();
        foreach (var collection in collections)
        {
            Expected.AddText(JsonField.Kind, (collection.Id with { Name = string.Empty }).ToPath());
            Expected.AddText(JsonField.Name, collection.Id.Name);
            Expected.EndMember();
        }
    }
}

/// <summary>Checks a page of items, and that it starts at the client's cursor.</summary>
internal sealed class ItemPageCheck(CheckedRequest request) : JsonPageCheck(CheckKind.Listing, request)
{
    public override void Listed(ListRequest request, ItemPage? page)
    {
        Require(request.After?.Value == (string?)Request.Http.Request.Query["after"], "a page was skipped");
        if (page is null)
            return;
        Expected = new JsonDigest();
        Expected.AddText(JsonField.After, page.After?.Value, isRoot: true);
        foreach (var item in page.Items)
        {
            Expected.AddText(JsonField.Name, item.Info.Name.Value);
            Expected.AddText(JsonField.ETag, item.Info.ETag.Value);
            if (request.WithBodies && item.Body is { } body)
                Expected.Add(JsonField.Body, body);
            Expected.EndMember();
        }
    }
}

/// <summary>Checks a page whose items are read by name. A body must be the one that the grain has under the ETag beside it.</summary>
/// <param name="kind">What it protects.</param>
/// <param name="request">The request.</param>
/// <param name="usuallyHasBodies">The default of the query parameter <c>bodies</c>.</param>
internal abstract class BodyPageCheck(CheckKind kind, CheckedRequest request, bool usuallyHasBodies) : JsonPageCheck(kind, request)
{
    private readonly bool _hasBodies = bool.TryParse(request.Http.Request.Query["bodies"], out var flag) ? flag : usuallyHasBodies;
    private readonly Dictionary<(ItemName, ETag), byte[]> _bodies = [];

    public override void Found(CollectionId collection, ItemName name, Item? item)
    {
        if (item?.Body is { } body)
            Downloaded(item.Info, body);
    }

    public override void Downloaded(ItemInfo item, byte[] body) => _bodies[(item.Name, item.ETag)] = body;

    protected void Expect(JsonDigest digest, string name, bool isGone, ItemInfo? item)
    {
        digest.AddText(JsonField.Name, name);
        digest.AddFlag(JsonField.Deleted, isGone);
        digest.AddText(JsonField.ETag, item?.ETag.Value);
        if (_hasBodies && item is not null && _bodies.TryGetValue((item.Name, item.ETag), out var body))
            digest.Add(JsonField.Body, body);
        digest.EndMember();
    }
}

/// <summary>Checks a page of changes, that it starts at the client's token, and that its own token is the page's.</summary>
internal sealed class ChangePageCheck(CheckedRequest request) : BodyPageCheck(CheckKind.Sync, request, usuallyHasBodies: false)
{
    private SyncPage? _page;

    public override void Synced(SyncRequest request, SyncPage? page)
    {
        Require(request.Since <= (ReadSequence(Request.Http.Request.Query["since"]) ?? 0), "a page was skipped");
        _page = page;
    }

    public override void End(ReadOnlySpan<byte> rest)
    {
        if (_page is { Token: SyncTokenState.Valid } page)
        {
            var expected = Expected = new JsonDigest();
            expected.AddFlag(JsonField.HasMore, page.HasMore, isRoot: true);
            foreach (var change in page.Changes)
                Expect(expected, change.Name.Value, change.Info is null, change.Info);
            foreach (var folder in page.Folders ?? [])
                Expect(expected, folder.Id.Name, folder.Info is null, item: null);
        }

        base.End(rest);
        Require(ReadSequence(Scanner.Next) == _page?.Sequence, "the sync token is not that of the last page");
    }

    private long? ReadSequence(string? token) => Request.Http.RequestServices.GetRequiredService<SyncTokenCodec>()
        .Read(Request.Target.Owner, Request.Target.Collection, token ?? string.Empty)?.Sequence;
}

/// <summary>Checks a multi-get: it answers the client's first names in order, says whether others are left, and misses only what the grain does.</summary>
internal sealed class FoundItemsCheck(CheckedRequest request) : BodyPageCheck(CheckKind.Listing, request, usuallyHasBodies: true)
{
    private readonly Dictionary<string, ItemInfo?> _found = new(StringComparer.Ordinal);

    public override void Found(CollectionId collection, ItemName name, Item? item)
    {
        base.Found(collection, name, item);
        _found[name.Value] = item?.Info;
    }

    public override void End(ReadOnlySpan<byte> rest)
    {
        var isWellFormed = Scanner.Finish(rest);
        var (names, expected) = (Request.Http.Request.Query["name"], new JsonDigest());
        expected.AddFlag(JsonField.HasMore, Scanner.Digest.Count < names.Count, isRoot: true);
        foreach (var name in names.Take(Math.Max(Scanner.Digest.Count, 1)))
        {
            Require(_found.TryGetValue(name!, out var item) && !Request.IsShareUnknown, "an item that the grain did not report");
            Expect(expected, name!, item is null, item);
        }

        Require(isWellFormed && Scanner.Digest.Matches(expected), "a page differs from the one that the grain returned");
    }
}
