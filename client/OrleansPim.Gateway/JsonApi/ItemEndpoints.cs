using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Gateway.Dav.Rfc6578Sync;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Reads collections and items.</summary>
internal sealed class ItemEndpoints(SyncTokenCodec tokens, ItemAnswer answers, CollectionDirectory directory)
{
    public static async Task<Ok<CollectionModel[]>> CollectionsAsync(HttpContext http)
    {
        var call = JsonCall.Of(http);
        var collections = await call.Subscriber.ListCollectionsAsync(call.Cancellation);
        return TypedResults.Ok(collections.Select(CollectionLabels.ModelOf).ToArray());
    }

    public async Task<Ok<ItemPageModel>> ItemsAsync(
        HttpContext http, [KindParameter] string? kind, [CollectionParameter] string? collection,
        [TextParameter("The \"after\" value of the previous page.")] string? after,
        [LimitParameter("The maximum page size.", ListRequest.MaximumLimit)] string? limit,
        [FlagParameter("Whether to include bodies of up to 8 KiB, at most 4 MiB per page. Larger bodies are null; get them from /content.")] string? bodies)
    {
        var call = await JsonCall.Of(http).OpenAsync(directory, CollectionAddress.Read(kind, collection));
        var request = new ListRequest
        {
            Collection = CollectionAddress.Read(kind, collection),
            After = after is null ? null : CollectionAddress.ReadItem(after),
            Limit = JsonParameters.ReadLimit(limit, ListRequest.MaximumLimit),
            WithBodies = JsonParameters.ReadFlag(bodies, nameof(bodies)),
        };
        var page = await call.Subscriber.ListAsync(request, call.Cancellation) ?? throw HttpRefusal.NotFound();
        RequestBudget.Of(http).ReservePage(page.Items, withBodies: false);
        var items = page.Items.Select(item => ItemModel.Of(item, request.WithBodies));
        return TypedResults.Ok(new ItemPageModel([.. items], page.After?.Value));
    }

    /// <summary>The body of one item, byte for byte, whole or in parts; of a photo a thumbnail, if a size is given.</summary>
    [SizeParameter]
    [TextParameter("With size, returns the square in the middle of the photo.", "square", Name = "crop")]
    [HeaderParameter("Range", "The bytes to return, such as bytes=0-1023.")]
    [HeaderParameter("If-Range", "An ETag, with or without quotes. If the item has another one, the whole body is returned.")]
    [HeaderParameter("If-Match", "An ETag, with or without quotes. If the item has another one, the response is 412.")]
    [HeaderParameter("If-None-Match", "An ETag, with or without quotes. If the item has this one, the response is 304.")]
    public async Task<IResult> ContentAsync(
        HttpContext http, [KindParameter] string? kind, [CollectionParameter] string? collection,
        [TextParameter("The name of the item.", IsRequired = true)] string? name)
    {
        var call = await JsonCall.Of(http).OpenAsync(directory, CollectionAddress.Read(kind, collection));
        var item = await call.Subscriber.GetItemAsync(
            CollectionAddress.Read(kind, collection), CollectionAddress.ReadItem(name), call.Cancellation)
            ?? throw HttpRefusal.NotFound();
        return await SendAsync(answers, http, call.Subscriber, item);
    }

    /// <summary>Answers with one version of an item, from the client that has its chunks.</summary>
    public static async Task<IResult> SendAsync(ItemAnswer answers, HttpContext http, SubscriberClient subscriber, Item item)
    {
        TagText.Quote(http.Request.Headers);
        await answers.WriteAsync(http, subscriber, item);
        return http.Response switch
        {
            { HasStarted: false, StatusCode: StatusCodes.Status412PreconditionFailed } => throw HttpRefusal.PreconditionFailed(),
            { HasStarted: false, StatusCode: StatusCodes.Status416RangeNotSatisfiable } =>
                throw new HttpRefusal(StatusCodes.Status416RangeNotSatisfiable, "The requested range is outside the item."),
            _ => Results.Empty,
        };
    }

    public async Task<Ok<SyncPageModel>> ChangesAsync(
        HttpContext http, [KindParameter] string? kind, [CollectionParameter] string? collection,
        [TextParameter("The \"next\" value of an earlier response. Omit it to get all items.")] string? since,
        [LimitParameter("The maximum page size. A page of changes can exceed it by up to 99.", SyncRequest.MaximumLimit)] string? limit,
        [FlagParameter(ItemParts.BodiesText)] string? bodies, [FlagParameter(ItemParts.FieldsText)] string? fields)
    {
        var parts = new ItemParts(http, bodies, fields);
        var call = await JsonCall.Of(http).OpenAsync(directory, CollectionAddress.Read(kind, collection));
        var id = CollectionAddress.Read(kind, collection);
        var token = string.IsNullOrEmpty(since)
            ? (SyncToken?)null
            : tokens.ReadAny(call.Subscriber.Id, id, since) ?? throw HttpRefusal.BadRequest("The sync token is not valid for this collection.");
        var request = tokens.ToRequest(id, token, call.Device, JsonParameters.ReadLimit(limit, SyncRequest.MaximumLimit));
        var (page, read) = parts.NeedsBodies
            ? await call.Queries.SyncAsync(request, call.Cancellation)
            : (await call.Subscriber.SyncAsync(request, call.Cancellation), null);
        return page?.Token switch
        {
            null => throw HttpRefusal.NotFound(),
            SyncTokenState.Valid => TypedResults.Ok(new SyncPageModel(
                [.. page.Changes.Select(change => new ChangedItemModel(
                    change.Name.Value, change.Info is null, change.Info is { } info ? parts.ModelOf(info, read?.GetValueOrDefault(change.Name)) : null))],
                tokens.Write(call.Subscriber.Id, id, SyncToken.After(page)),
                page.HasMore,
                [.. (page.Folders ?? []).Select(change =>
                    new ChangedFolderModel(change.Id.Name, change.Info is null, change.Info is { } info ? CollectionLabels.ModelOf(info) : null))])),
            SyncTokenState.TooOld => throw new HttpRefusal(StatusCodes.Status410Gone, $"The sync token is too old. {SyncPositions.AfterExpiry}"),
            _ => throw new UnavailableException("A sync token is ahead of the ledger: acknowledged changes were lost. The subscriber is on hold."),
        };
    }
}
