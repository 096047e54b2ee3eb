using System.IO.Compression;
using Microsoft.Net.Http.Headers;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Photos;
using OrleansPim.Gateway.Requests;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Photos;

/// <summary>One page of a folder.</summary>
/// <param name="Folder">Which one.</param>
/// <param name="Photos">All that are in it.</param>
/// <param name="Skip">How many come before this page.</param>
internal sealed record FolderView(CollectionId Folder, IReadOnlyList<PhotoDigest> Photos, int Skip)
{
    /// <summary>No more than one commit moves or deletes, and than may wait for their thumbnails.</summary>
    public const int PageSize = 60;
}

/// <summary>A photo as a form names it: its tag, a slash, its name.</summary>
internal sealed record ChosenPhoto(ETag Version, ItemName Name)
{
    public override string ToString() => $"{Version}/{Name}";
}

/// <summary>The second look before photos are moved or deleted.</summary>
internal sealed record ChosenView(CollectionId Folder, IReadOnlyList<ChosenPhoto> Photos, bool IsMove, string? Error = null);

/// <summary>Shows, sends, moves and deletes photos.</summary>
internal sealed class PhotoEndpoints(DigestCache digests, ItemWriter writer, PhotoUpload upload, ItemAnswer files) : IPortalArea
{
    private const string Folder = "/photos/{**folder}";
    private const int MaximumNames = 1_000;

    public void Map(PortalRoutes routes)
    {
        routes.Get(Folder, visit => FindFolder(visit) is { } folder ? ShowAsync(visit, folder) : Task.FromResult(visit.NotFound()));
        routes.Post(Folder, visit => FindFolder(visit) is { } folder ? DoAsync(visit, folder) : Task.FromResult(visit.NotFound()));
        routes.Get("/photo/{**path}", SendAsync);
    }

    private static CollectionId? FindFolder(Visit visit) => FindFolder(visit, visit.Route("folder").TrimEnd('/'));

    private static CollectionId? FindFolder(Visit visit, string name) => visit.Info.Collections.FirstOrDefault(folder => folder.Id == new CollectionId(CollectionKind.Photos, name))?.Id;

    private async Task<IResult> ShowAsync(Visit visit, CollectionId folder)
    {
        if (visit.Query("photo") is { Length: > 0 } name)
            return await FindAsync(visit, folder, name) is { } photo ? visit.Show<PhotoPage>(PhotoDigest.Of(photo.Info)) : visit.NotFound();
        var photos = (await digests.ReadAsync<PhotoList>(visit)).All.Where(photo => photo.Collection == folder).ToList();
        return visit.Show<FolderPage>(new FolderView(folder, photos, visit.Skip(photos.Count, FolderView.PageSize)));
    }

    /// <summary>A thumbnail is a picture that we have drawn. What somebody has stored is only ever sent to be saved.</summary>
    private async Task<IResult> SendAsync(Visit visit)
    {
        var path = visit.Route("path");
        var slash = path.LastIndexOf('/');
        if (await FindAsync(visit, new CollectionId(CollectionKind.Photos, path[..Math.Max(slash, 0)]), path[(slash + 1)..]) is not { } photo)
            return visit.NotFound();
        if (!ThumbnailAnswer.IsAsked(visit.Http.Request, photo.Info.Collection))
            Attach(visit.Http.Response, photo.Info.Name.Value);
        await files.WriteAsync(visit.Http, visit.Subscriber, photo);
        return Results.Empty;
    }

    private async Task<IResult> DoAsync(Visit visit, CollectionId folder)
    {
        if (FileForm.IsSent(visit.Http.Request))
            return await upload.StoreAsync(visit, folder);
        if (visit.Field("do") == "folder")
            return await CreateFolderAsync(visit, folder);
        List<ChosenPhoto> chosen =
        [
            .. visit.Form["photo"].Select(text => text?.Split('/', 2)).Where(parts => parts is [_, var name] && ItemName.IsValid(name))
                .Select(parts => new ChosenPhoto(new ETag(parts![0]), new ItemName(parts[1]))).DistinctBy(photo => photo.Name),
        ];
        if (chosen.Count == 0)
            return Refuse(visit, folder, "photo.none-chosen");
        return visit.Field("do") switch
        {
            "download" when chosen is [var one] => new SeeOther(ItemAddress.OfFile(folder, one.Name)),
            "download" => await SendArchiveAsync(visit, folder, chosen),
            "move-now" => await MoveAsync(visit, folder, chosen),
            "delete-now" => await DeleteAsync(visit, folder, chosen),
            var other => visit.Show<ChosenPage>(new ChosenView(folder, chosen, other == "move")),
        };
    }

    private async Task<IResult> CreateFolderAsync(Visit visit, CollectionId parent)
    {
        if (NewFolder(parent, visit.Field("name")) is not { } folder)
            return Refuse(visit, parent, "photo.no-name");
        var result = await writer.CommitAsync(visit, ItemWriter.IntentionOf(visit), [new CreateCollection { Collection = folder }]);
        return result.IsCommitted ? visit.Done(ItemAddress.OfFolder(parent), visit.Words["photo.folder-made", visit.NameOf(folder)], Undo.Of(visit, result.Sequence))
            : Refuse(visit, parent, "photo.name-taken");
    }

    private async Task<IResult> DeleteAsync(Visit visit, CollectionId folder, List<ChosenPhoto> chosen)
    {
        var result = await writer.CommitAsync(
            visit, ItemWriter.IntentionOf(visit),
            [.. chosen.Select(photo => new DeleteItem { Collection = folder, Name = photo.Name, IfMatch = photo.Version })]);
        return result.IsCommitted ? visit.Done(ItemAddress.OfFolder(folder), visit.Words.Count("photo.deleted", chosen.Count), Undo.Of(visit, result.Sequence))
            : Refuse(visit, folder, "photo.changed");
    }

    /// <summary>Moves all or none. A photo whose name is taken there gets another one: none is replaced.</summary>
    private async Task<IResult> MoveAsync(Visit visit, CollectionId folder, List<ChosenPhoto> chosen)
    {
        var isNew = visit.Field("name").Trim().Length > 0;
        var into = FindFolder(visit, visit.Field("into"));
        if ((isNew && into is { } parent ? NewFolder(parent, visit.Field("name")) : into) is not { } destination || destination == folder)
            return visit.Show<ChosenPage>(new ChosenView(folder, chosen, IsMove: true, visit.Words[isNew ? "photo.no-name" : "photo.same-folder"]), StatusCodes.Status422UnprocessableEntity);
        var made = !isNew ? null
            : await writer.CommitAsync(visit, ItemWriter.IntentionOf(visit, "folder"), [new CreateCollection { Collection = destination }]);
        var moves = chosen.ConvertAll(photo => new MoveItem { Collection = folder, Name = photo.Name, Destination = destination, DestinationName = photo.Name });
        var numbers = new int[moves.Count];
        for (var attempt = 0; attempt < MaximumNames; attempt++)
        {
            var result = await writer.CommitAsync(visit, ItemWriter.IntentionOf(visit), [.. moves]);
            if (result.IsCommitted)
            {
                var first = made is { IsCommitted: true } ? made.Sequence : result.Sequence;
                var undo = Undo.Of(visit.Author, [(first, first), (result.Sequence, result.Sequence)]);
                return visit.Done(ItemAddress.OfFolder(destination), visit.Words.Count("photo.moved", chosen.Count, visit.NameOf(destination)), undo);
            }

            if (result.Refusal is not { Reason: RefusalReason.PreconditionFailed or RefusalReason.CollectionExists, Index: var index })
                break;
            moves[index] = moves[index] with { DestinationName = ForeignPhoto.Rename(moves[index].Name, ++numbers[index] + 1) };
        }

        return Refuse(visit, folder, "photo.changed");
    }

    /// <summary>If a photo cannot be read the connection is cut, so that nobody keeps a part of the archive for all of it.</summary>
    private static async Task<IResult> SendArchiveAsync(Visit visit, CollectionId folder, List<ChosenPhoto> chosen)
    {
        var photos = await visit.Subscriber.GetItemsAsync(folder, [.. chosen.Select(photo => photo.Name)], visit.Cancellation);
        if (photos.OfType<Item>().Count() < chosen.Count)
            return Refuse(visit, folder, "photo.changed");
        var response = visit.Http.Response;
        PageResult.Protect(response);
        response.ContentType = "application/zip";
        Attach(response, $"{visit.NameOf(folder)}.zip");
        await using (var output = new ArchiveOutput(response.Body))
        {
            await response.StartAsync(visit.Cancellation);
            var archive = await ZipArchive.CreateAsync(output, ZipArchiveMode.Create, leaveOpen: true, entryNameEncoding: null, visit.Cancellation);
            foreach (var photo in photos)
                await AddAsync(visit, archive, photo!);

            // Closing it completes it, so that is not done after a failure.
            await archive.DisposeAsync();
            await output.FlushAsync(visit.Cancellation);
        }

        return Results.Empty;
    }

    private static async Task AddAsync(Visit visit, ZipArchive archive, Item photo)
    {
        var entry = await archive.CreateEntry(photo.Info.Name.Value.Replace('\\', '_'), CompressionLevel.NoCompression).OpenAsync(visit.Cancellation);
        await using (entry)
        {
            var output = System.IO.Pipelines.PipeWriter.Create(entry);
            await ItemBody.CopyAsync(output, visit.Subscriber, photo, 0, photo.Info.Length, visit.Cancellation);
        }
    }

    private static async Task<Item?> FindAsync(Visit visit, CollectionId folder, string name) =>
        folder.IsValid && ItemName.IsValid(name) ? await visit.Subscriber.GetItemAsync(folder, new ItemName(name), visit.Cancellation) : null;

    private static CollectionId? NewFolder(CollectionId parent, string name) =>
        ItemName.IsValidForNew(name.Trim()) && parent with { Name = $"{parent.Name}/{name.Trim()}".TrimStart('/') } is { IsValid: true } folder ? folder : null;

    private static void Attach(HttpResponse response, string name)
    {
        var disposition = new ContentDispositionHeaderValue("attachment");
        disposition.SetHttpFileName(name);
        response.Headers.ContentDisposition = disposition.ToString();
    }

    private static IResult Refuse(Visit visit, CollectionId folder, string key) =>
        visit.Tell(ItemAddress.OfFolder(folder), new Notice(visit.Words["photo.nothing-done"], visit.Words[key], null) { Kind = "wrong" });
}
