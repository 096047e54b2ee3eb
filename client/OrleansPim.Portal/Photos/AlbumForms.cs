using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Photos;
using OrleansPim.Gateway.Requests;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Photos;

/// <summary>Creates, renames and deletes albums.</summary>
internal static class AlbumForms
{
    /// <returns><see langword="null"/> if the form asks for something else.</returns>
    public static Task<IResult>? TryAnswerAsync(Visit visit, PhotoScope scope) => (visit.Field("do"), scope.Album) switch
    {
        ("new-album", _) or ("rename-album", not null) => NameAsync(visit, scope),
        ("delete-album", _) => DeleteAsync(visit),
        _ => null,
    };

    /// <returns><see langword="null"/> if it is empty or too long.</returns>
    public static string? ReadTitle(Visit visit) =>
        PhotoText.Clean(visit.Field("title"), int.MaxValue) is { Length: > 0 and <= Album.MaximumTitleLength } title ? title : null;

    public static async Task<(Album Album, long Sequence)> CreateAsync(Visit visit, string title)
    {
        var request = ItemWriter.RequestIdOf(visit, "album");
        var result = await visit.Subscriber.Photos.CreateAlbumAsync(request, visit.Author, title, visit.Cancellation);
        return (new Album(SubscriberPhotos.AlbumIdOf(request), title), SequenceOf(visit, result));
    }

    /// <summary>The entry of a committed change.</summary>
    /// <exception cref="HttpRefusal">The change was refused.</exception>
    public static long SequenceOf(Visit visit, ChangeResult result) => result.Refusal switch
    {
        null => result.Sequence,
        { Reason: RefusalReason.CollectionMissing } => throw HttpRefusal.NotFound(),
        var refusal => throw Refusals.Translate(refusal, visit.Subscriber.Id, CollectionId.Photos),
    };

    private static async Task<IResult> NameAsync(Visit visit, PhotoScope scope)
    {
        if (ReadTitle(visit) is not { } title)
            return ChosenView.Refuse(visit, scope, "photo.album.no-title");
        if (scope.Album is not { } album)
        {
            var (created, sequence) = await CreateAsync(visit, title);
            return visit.Done(PhotoScope.Of(created).Address, visit.Words["photo.album.created", title], Undo.Of(visit, sequence));
        }

        var result = await visit.Subscriber.Photos.RenameAlbumAsync(ItemWriter.RequestIdOf(visit), visit.Author, album.Id, title, visit.Cancellation);
        return visit.Done(scope.Address, visit.Words["photo.album.renamed", title], Undo.Of(visit, SequenceOf(visit, result)));
    }

    // The form names the album itself, because a second click finds it deleted.
    private static async Task<IResult> DeleteAsync(Visit visit)
    {
        var album = AlbumId.Parse(visit.Field("album"));
        var result = await visit.Subscriber.Photos.DeleteAlbumAsync(ItemWriter.RequestIdOf(visit), visit.Author, album, visit.Cancellation);
        return visit.Done(PhotoScope.Albums.Address, visit.Words["photo.album.deleted", visit.Field("title")], Undo.Of(visit, SequenceOf(visit, result)));
    }
}
