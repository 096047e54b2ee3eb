using System.Globalization;
using NodaTime;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Photos;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Import;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Photos;

/// <summary>One page of the timeline of a folder.</summary>
/// <param name="Folder">Which one.</param>
/// <param name="Photos">All that are in and below it.</param>
/// <param name="Skip">How many come before this page.</param>
internal sealed record FolderView(CollectionId Folder, IReadOnlyList<PhotoDigest> Photos, int Skip)
{
    /// <summary>One commit can move or delete a whole page, even of Live Photos, which have two files each.</summary>
    public const int PageSize = ChangeRequest.MaximumChanges / 2;

    /// <summary>The address of the page that begins after some photos.</summary>
    public static string AddressOf(CollectionId folder, int skip) => skip > 0 ? $"{ItemAddress.OfFolder(folder)}?skip={skip}" : ItemAddress.OfFolder(folder);

    /// <summary>The id of a day on its page.</summary>
    public static string IdOf(LocalDate day) => day.ToString("'d'uuuu-MM-dd", CultureInfo.InvariantCulture);

    /// <summary>The months that have photos, the newest first, each with the number of photos before it.</summary>
    public List<(YearMonth Month, int Skip)> MonthsIn(DateTimeZone zone) =>
        [.. Photos.Select((photo, index) => (Month: photo.DayIn(zone).ToYearMonth(), Skip: index)).DistinctBy(first => first.Month)];
}

/// <summary>One photo of the timeline of a folder, by its index.</summary>
internal sealed record PhotoView(CollectionId Folder, IReadOnlyList<PhotoDigest> Photos, int Index)
{
    /// <summary>Whether the video of a Live Photo is shown instead of its picture.</summary>
    public bool ShowsMotion { get; init; }

    /// <summary>Whether the server has libheif.</summary>
    public bool DecodesHeif { get; init; }
}

/// <summary>The second look before photos are moved or deleted.</summary>
/// <param name="Folder">The folder of the page on which they were ticked.</param>
/// <param name="Photos">What was ticked.</param>
/// <param name="Shown">Those of them that still exist.</param>
/// <param name="IsMove">Whether they are to be moved.</param>
/// <param name="Error">Why they were not.</param>
internal sealed record ChosenView(CollectionId Folder, IReadOnlyList<ChosenPhoto> Photos, IReadOnlyList<PhotoDigest> Shown, bool IsMove, string? Error)
{
    /// <summary>Form fields from the viewer: its own address, and the address that it continues with after a deletion.</summary>
    public const string ViewedField = "viewed", NeighbourField = "neighbour";

    /// <summary>The most copies that one form names. Further ones stay, and the timeline then shows them.</summary>
    public const int MaximumCopies = 500;

    /// <summary>The form field for <see cref="Copies"/> and their videos. A second click can no longer find them in the account.</summary>
    public const string CopyField = "copy";

    /// <summary>The copies of the photos that the timeline hides, which a deletion includes.</summary>
    public IReadOnlyList<PhotoDigest> Copies { get; init; } = [];

    /// <summary>The form field for the videos of the selected Live Photos, which are moved or deleted with their pictures.</summary>
    public const string MotionField = "motion";

    /// <summary>The page on which photos were ticked, which a form's address names.</summary>
    public static string BackOf(Visit visit, CollectionId folder) => FolderView.AddressOf(folder, visit.Skip(int.MaxValue, FolderView.PageSize));
}

/// <summary>Shows, moves and deletes photos.</summary>
internal sealed class PhotoEndpoints(DigestCache digests, ItemWriter writer, PhotoUpload upload, PhotoFiles files, HeicDecoder? heic = null) : IPortalArea
{
    private const string Folder = "/photos/{**folder}";
    private const int MaximumNames = 1_000;

    public void Map(PortalRoutes routes)
    {
        routes.Get(Folder, visit => FindFolder(visit) is { } folder ? ShowAsync(visit, folder) : Task.FromResult(visit.NotFound()));
        routes.PostFiles(Folder, ScriptedUpload.Wrap(visit => FindFolder(visit) is { } folder ? DoAsync(visit, folder) : Task.FromResult(visit.NotFound())));
        routes.Get("/photo/{**path}", files.SendAsync);
    }

    private static CollectionId? FindFolder(Visit visit) => FindFolder(visit, visit.Route("folder").TrimEnd('/'));

    private static CollectionId? FindFolder(Visit visit, string name) => visit.Info.Collections.FirstOrDefault(folder => folder.Id == new CollectionId(CollectionKind.Photos, name))?.Id;

    private async Task<IResult> ShowAsync(Visit visit, CollectionId folder)
    {
        var list = await digests.ReadAsync<PhotoList>(visit);
        var photos = list.TimelineOf(folder, visit.Words.Zone);
        if (visit.Query("photo") is not { Length: > 0 } relative)
            return visit.Show<FolderPage>(new FolderView(folder, photos, visit.Skip(photos.Count, FolderView.PageSize)));
        var path = PhotoPath.Read(folder, relative);
        var named = path is null ? null : list.All.FirstOrDefault(photo => photo.Path == path || photo.Motion?.Path == path);
        var index = photos.FindIndex(photo => photo.Version == named?.Version);
        return index < 0 ? visit.NotFound() : visit.Show<PhotoPage>(new PhotoView(folder, photos, index)
        {
            ShowsMotion = named!.Path != path && photos[index].Motion is not null,
            DecodesHeif = heic is { IsInstalled: true },
        });
    }

    private async Task<List<PhotoDigest>> FindAsync(Visit visit, List<ChosenPhoto> chosen)
    {
        var paths = chosen.Select(photo => photo.Path).ToHashSet();
        return [.. (await digests.ReadAsync<PhotoList>(visit)).All.Where(photo => paths.Contains(photo.Path))];
    }

    private async Task<IResult> DownloadAsync(Visit visit, CollectionId folder, List<ChosenPhoto> chosen)
    {
        List<ChosenPhoto> all = [.. chosen, .. (await FindAsync(visit, chosen)).Select(photo => photo.Motion?.Choice).OfType<ChosenPhoto>()];
        return all is [var one] ? new SeeOther(ItemAddress.OfFile(one.Path.Folder, one.Path.Name))
            : await PhotoFiles.TrySendArchiveAsync(visit, folder, all) ? Results.Empty
            : Refuse(visit, folder, "photo.changed");
    }

    /// <summary>The photos that some fields of the form name.</summary>
    private static List<ChosenPhoto> Read(Visit visit, CollectionId folder, params string[] fields) =>
    [
        .. fields.SelectMany(field => visit.Form[field]).Select(value => ChosenPhoto.Read(folder, value)).OfType<ChosenPhoto>().DistinctBy(photo => photo.Path),
    ];

    private async Task<IResult> ShowChosenAsync(Visit visit, CollectionId folder, List<ChosenPhoto> chosen, bool isMove, string? error = null)
    {
        var (list, shown) = (await digests.ReadAsync<PhotoList>(visit), await FindAsync(visit, chosen));
        var status = error is null ? StatusCodes.Status200OK : StatusCodes.Status422UnprocessableEntity;
        List<PhotoDigest> copies = isMove ? [] : [.. list.HiddenCopiesOf(folder, chosen).Take(ChosenView.MaximumCopies)];
        return visit.Show<ChosenPage>(new ChosenView(folder, chosen, shown, isMove, error) { Copies = copies }, status);
    }

    private async Task<IResult> DoAsync(Visit visit, CollectionId folder)
    {
        if (FileForm.IsSent(visit.Http.Request))
            return await upload.StoreAsync(visit, folder);
        if (visit.Field("do") == "folder")
            return await CreateFolderAsync(visit, folder);
        var chosen = Read(visit, folder, "photo");
        if (chosen.Count == 0)
            return Refuse(visit, folder, "photo.none-chosen");
        return visit.Field("do") switch
        {
            "download" => await DownloadAsync(visit, folder, chosen),
            "move-now" => await MoveAsync(visit, folder, chosen),
            "delete-now" => await DeleteAsync(visit, folder, chosen),
            var other => await ShowChosenAsync(visit, folder, chosen, other == "move"),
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
        var all = Read(visit, folder, "photo", ChosenView.MotionField);
        var result = await writer.CommitAsync(visit, ItemWriter.IntentionOf(visit), [.. all.Select(DeletionOf)]);
        if (!result.IsCommitted)
            return Refuse(visit, folder, "photo.changed");

        // Otherwise a hidden copy would take the place of the deleted photo. One that has changed meanwhile stays, and is shown.
        var entries = new List<long> { result.Sequence };
        foreach (var part in Read(visit, folder, ChosenView.CopyField).Chunk(FolderView.PageSize))
        {
            var request = ItemWriter.IntentionOf(visit, string.Join('\0', part.Select(copy => copy.ValueIn(folder))));
            if (await writer.CommitAsync(visit, request, [.. part.Select(DeletionOf)]) is { IsCommitted: true } more)
                entries.Add(more.Sequence);
        }

        var next = SeeOther.Local(visit.Field(ChosenView.NeighbourField), ChosenView.BackOf(visit, folder));
        return visit.Done(next, visit.Words.Count("photo.deleted", chosen.Count), Undo.Of(visit.Author, entries.Select(entry => (entry, entry))));

        static DeleteItem DeletionOf(ChosenPhoto photo) => new() { Collection = photo.Path.Folder, Name = photo.Path.Name, IfMatch = photo.Version };
    }

    /// <summary>Moves all or none. A photo whose name is taken there gets another one: none is replaced.</summary>
    private async Task<IResult> MoveAsync(Visit visit, CollectionId folder, List<ChosenPhoto> chosen)
    {
        var isNew = visit.Field("name").Trim().Length > 0;
        var into = FindFolder(visit, visit.Field("into"));
        if ((isNew && into is { } parent ? NewFolder(parent, visit.Field("name")) : into) is not { } destination
            || chosen.TrueForAll(photo => photo.Path.Folder == destination))
        {
            return await ShowChosenAsync(visit, folder, chosen, isMove: true, visit.Words[isNew ? "photo.no-name" : "photo.same-folder"]);
        }

        var made = !isNew ? null
            : await writer.CommitAsync(visit, ItemWriter.IntentionOf(visit, "folder"), [new CreateCollection { Collection = destination }]);
        var moves = Read(visit, folder, "photo", ChosenView.MotionField).Select(photo => photo.Path).Where(path => path.Folder != destination)
            .Select(path => new MoveItem { Collection = path.Folder, Name = path.Name, Destination = destination, DestinationName = path.Name }).ToList();
        var numbers = new Dictionary<(CollectionId, string), int>();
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

            // The files of a Live Photo stay a pair only if both get the same number.
            var key = LivePhotos.KeyOf(moves[index].Collection, moves[index].Name);
            var number = numbers[key] = numbers.GetValueOrDefault(key, 1) + 1;
            moves = moves.ConvertAll(move =>
                LivePhotos.KeyOf(move.Collection, move.Name) == key ? move with { DestinationName = ForeignPhoto.Rename(move.Name, number) } : move);
        }

        return Refuse(visit, folder, "photo.changed");
    }

    private static CollectionId? NewFolder(CollectionId parent, string name) =>
        ItemName.IsValidForNew(name.Trim()) && parent with { Name = $"{parent.Name}/{name.Trim()}".TrimStart('/') } is { IsValid: true } folder ? folder : null;

    private static IResult Refuse(Visit visit, CollectionId folder, string key) =>
        visit.Tell(ChosenView.BackOf(visit, folder), new Notice(visit.Words["photo.nothing-done"], visit.Words[key], null) { Kind = "wrong" });
}
