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

/// <summary>Checks a page of changes, that it starts at the client's token, and that its own token is the page's.</summary>
internal sealed class ChangePageCheck(CheckedRequest request) : JsonPageCheck(CheckKind.Sync, request)
{
    private long _sequence;

    public override void Synced(SyncRequest request, SyncPage? page)
    {
        Require(request.Since <= (ReadSequence(Request.Http.Request.Query["since"]) ?? 0), "a page was skipped");
        if (page is not { Token: SyncTokenState.Valid })
            return;
        (Expected, _sequence) = (new JsonDigest(), page.Sequence);
        Expected.AddFlag(JsonField.HasMore, page.HasMore, isRoot: true);
        foreach (var change in page.Changes)
            Expect(change.Name.Value, change.Info is null, change.Info?.ETag);
        foreach (var folder in page.Folders ?? [])
            Expect(folder.Id.Name, folder.Info is null, tag: null);
    }

    public override void End(ReadOnlySpan<byte> rest)
    {
        base.End(rest);
        Require(ReadSequence(Scanner.Next) == _sequence, "the sync token is not that of the last page");
    }

    private void Expect(string name, bool isDeleted, ETag? tag)
    {
        Expected!.AddText(JsonField.Name, name);
        Expected.AddFlag(JsonField.Deleted, isDeleted);
        Expected.AddText(JsonField.ETag, tag?.Value);
        Expected.EndMember();
    }

    private long? ReadSequence(string? token) => Request.Http.RequestServices.GetRequiredService<SyncTokenCodec>()
        .Read(Request.Target.Owner, Request.Target.Collection, token ?? string.Empty)?.Sequence;
}
