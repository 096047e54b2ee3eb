using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Photos;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Serves albums and the records of photos: their dates, captions, flags and album memberships.</summary>
internal static class PhotoRecordEndpoints
{
    private const string AlbumText = "The id of an album.";

    public static void Map(JsonRoutes routes)
    {
        const int Missing = StatusCodes.Status404NotFound, Full = StatusCodes.Status507InsufficientStorage;
        routes.Get("/photos", "getPhotos", FindAsync, "Returns one page of the photos in all folders, of an album, or of the favorites.", Missing);
        routes.Map(
                "PATCH", "/photos", "editPhotos", EditAsync, "Changes the date, caption, marks or albums of photos, but not their ETags. Safe to retry.",
                Missing, Full, StatusCodes.Status413PayloadTooLarge, StatusCodes.Status415UnsupportedMediaType)
            .Accepts<PhotoEditModel>("application/json").WithMetadata(new RouteLimits(JsonApiLimits.PhotoEditBytes));
        routes.Get("/albums", "getAlbums", ListAlbumsAsync, "Lists the albums, ordered by title.");
        routes.Map<NewAlbumModel>("POST", "/albums", "createAlbum", CreateAlbumAsync, "Creates an empty album. Safe to retry.", Full);
        routes.Map<AlbumChangeModel>(
            "PATCH", "/albums/{album}", "changeAlbum", ChangeAlbumAsync, "Renames an album or chooses its cover. Safe to retry.", Missing, Full);
        routes.Map("DELETE", "/albums/{album}", "deleteAlbum", DeleteAlbumAsync, "Deletes an album, if it exists, and none of its photos.");
    }

    public static async Task<Ok<PhotoPageModel>> FindAsync(
        HttpContext http, [TextParameter("Only the photos of the album with this id.")] string? album,
        [FlagParameter("Whether to return only favorites.")] string? favorites,
        [FlagParameter("Whether to return only hidden photos. Otherwise none of them is returned.")] string? hidden,
        [TextParameter("The \"after\" value of the previous page.")] string? after,
        [LimitParameter("The maximum page size.", PhotoQuery.MaximumLimit)] string? limit)
    {
        var call = JsonCall.Of(http);
        var query = new PhotoQuery
        {
            Album = album is null ? null : AlbumId.Parse(album),
            OnlyFavorites = JsonParameters.ReadFlag(favorites, nameof(favorites)),
            OnlyHidden = JsonParameters.ReadFlag(hidden, nameof(hidden)),
            After = after is null ? null : PhotoPlace.Parse(after),
            Limit = JsonParameters.ReadLimit(limit, PhotoQuery.MaximumLimit),
        };
        try
        {
            var page = await call.Subscriber.Photos.FindAsync(query, call.Cancellation);
            RequestBudget.Of(http).ReservePage([.. page.Photos.Select(photo => new Item { Info = photo })], withBodies: false);
            var photos = page.Photos.Select(photo => new FoundPhotoModel(PhotoPlace.Of(photo).ToString(), photo.Collection.Name, ItemModel.Of(photo)));
            return TypedResults.Ok(new PhotoPageModel([.. photos], page.After?.ToString()));
        }
        catch (InvalidException missing) when (missing.Reason == InvalidReason.CollectionMissing)
        {
            throw NoAlbum();
        }
    }

    public static async Task<Ok<PhotosEditedModel>> EditAsync(HttpContext http)
    {
        var (call, model) = (JsonCall.Of(http), await JsonBody.ReadAsync<PhotoEditModel>(http, JsonApiLimits.PhotoEditBytes, "edit"));
        var edit = new PhotoEdit
        {
            Date = model.Date,
            Caption = model.Caption,
            IsFavorite = model.IsFavorite,
            IsHidden = model.IsHidden,
            AddTo = [.. (model.AddTo ?? []).Select(AlbumId.Parse)],
            RemoveFrom = [.. (model.RemoveFrom ?? []).Select(AlbumId.Parse)],
        };

        // The reader checks nullability only of members, not of the elements of a list.
        List<PhotoPlace> photos = [.. model.Photos.Select(path => PhotoPlace.Parse(path ?? string.Empty))];
        var result = await call.Subscriber.Photos.EditAsync(JsonParameters.ReadRequestId(model.RequestId), call.Device, photos, edit, call.Cancellation);
        return result.Refusal is { } refusal ? throw Refuse(call, refusal) : TypedResults.Ok(new PhotosEditedModel(
            [.. result.Sequences.Select(entry => new SpanModel { First = entry, Last = entry })], [.. result.Missing.Select(photo => photo.ToString())]));
    }

    public static async Task<Ok<AlbumModel[]>> ListAlbumsAsync(HttpContext http)
    {
        var albums = await JsonCall.Of(http).Subscriber.Photos.GetAlbumsAsync(http.RequestAborted);
        return TypedResults.Ok(albums.Select(album => new AlbumModel(album.Id.Value, album.Title, album.Cover?.Value)).ToArray());
    }

    public static async Task<Ok<AlbumChangedModel>> CreateAlbumAsync(HttpContext http)
    {
        var (call, model) = (JsonCall.Of(http), await JsonBody.ReadAsync<NewAlbumModel>(http, JsonApiLimits.SettingBytes, "album"));
        var id = JsonParameters.ReadRequestId(model.RequestId);
        return Answer(call, SubscriberPhotos.AlbumIdOf(id), await call.Subscriber.Photos.CreateAlbumAsync(id, call.Device, model.Title, call.Cancellation));
    }

    public static async Task<Ok<AlbumChangedModel>> ChangeAlbumAsync(HttpContext http, [TextParameter(AlbumText)] string album)
    {
        var (call, model) = (JsonCall.Of(http), await JsonBody.ReadAsync<AlbumChangeModel>(http, JsonApiLimits.SettingBytes, "change"));
        var (id, request, changes) = (AlbumId.Parse(album), JsonParameters.ReadRequestId(model.RequestId), new List<Change>());
        if (model.Title is { } title)
            changes.Add(Album.SetTitle(id, title));
        if (model.Cover is { } cover)
            changes.Add(Album.SetCover(id, cover.Length == 0 ? null : ETag.Parse(cover)));
        return changes.Count == 0
            ? throw HttpRefusal.BadRequest("The change must have a title or a cover.")
            : Answer(call, id, await call.Subscriber.Photos.ChangeAlbumAsync(request, call.Device, id, changes, call.Cancellation));
    }

    public static async Task<Ok<AlbumChangedModel>> DeleteAlbumAsync(HttpContext http, [TextParameter(AlbumText)] string album)
    {
        var (call, id) = (JsonCall.Of(http), AlbumId.Parse(album));
        return Answer(call, id, await call.Subscriber.Photos.DeleteAlbumAsync(new RequestIdSource().Next(), call.Device, id, call.Cancellation));
    }

    private static Ok<AlbumChangedModel> Answer(JsonCall call, AlbumId album, ChangeResult result) =>
        result.Refusal is { } refusal ? throw Refuse(call, refusal) : TypedResults.Ok(new AlbumChangedModel(album.Value, result.Sequence));

    private static RefusedException Refuse(JsonCall call, ChangeRefusal refusal) => refusal switch
    {
        { Reason: RefusalReason.CollectionMissing } => NoAlbum(),
        { Limit.Kind: LimitKind.Properties } => RefusedException.Of(
            refusal.Reason,
            $"An account is limited to {PhotoPropertyNames.MaximumForAlbums} albums and chosen covers, "
            + $"and a photo's record to {PhotoPropertyNames.MaximumPerPhoto} albums and other values."),
        _ => RefusedException.Of(refusal, call.Subscriber.Id, CollectionId.Photos, index: null),
    };

    private static RefusedException NoAlbum() => RefusedException.Of(RefusalReason.CollectionMissing, "The album does not exist.");
}
