using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Photos;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Photos;

namespace OrleansPim.Portal.History;

/// <summary>Names the edits of photos' records, and the changes of albums.</summary>
internal static class PhotoChanges
{
    /// <returns><see langword="null"/> unless the change is about albums.</returns>
    public static NamedChange? OfAlbums(Visit visit, ChangeDetail change)
    {
        if (change.Albums is not [_, ..] albums)
            return null;
        var fields = albums.Select(album => album.Before?.Title == album.After?.Title
            ? (visit.Words["photo.cover.field"], string.Empty, visit.Words["photo.cover.other"])
            : (visit.Words["photo.album"], album.Before?.Title ?? string.Empty, album.After?.Title ?? string.Empty));
        return new NamedChange(change, visit.Words.List([.. albums.Select(album => (album.After ?? album.Before)!.Title)]), [.. fields])
        {
            Action = albums switch
            {
                [{ Before: null }] => "album-created",
                [{ After: null }] => "album-deleted",
                [{ Before: { } before, After: { } after }] when before.Title == after.Title => "album-cover",
                [{ Before: { } before, After: { } after }] when before.Cover == after.Cover => "album-renamed",
                _ => null,
            },
        };
    }

    /// <summary>The differences between two versions of a photo's record, each with its action. A new body may explain them, and then has none.</summary>
    public static List<(string Action, string Album, (string Label, string Before, string After) Field)> Compare(Visit visit, ChangeDetail change)
    {
        if (change is not { What: { Kind: ItemKind.Photo, Change: ChangeKind.Changed }, Before.Info: { } then, After.Info: { } now } || then.ETag != now.ETag)
            return [];
        var (before, after, words) = (PhotoDigest.Of(then), PhotoDigest.Of(now), visit.Words);
        List<(string Action, string Album, (string Label, string Before, string After) Field)> all =
        [
            ("photo-date", string.Empty, (words["photo.date"], DateOf(before), DateOf(after))),
            ("photo-caption", string.Empty, (words["photo.caption"], before.Caption ?? string.Empty, after.Caption ?? string.Empty)),
            (after.IsFavorite ? "photo-favorite" : "photo-unfavorite", string.Empty, Flag("photo.favorite", before.IsFavorite, after.IsFavorite)),
            (after.IsHidden ? "photo-hide" : "photo-unhide", string.Empty, Flag("photo.view.Hidden", before.IsHidden, after.IsHidden)),
            .. after.Albums.Except(before.Albums).Select(TitleOf).Select(title => ("photo-add", title, (words["photo.album"], string.Empty, title))),
            .. before.Albums.Except(after.Albums).Select(TitleOf).Select(title => ("photo-remove", title, (words["photo.album"], title, string.Empty))),
        ];
        return all.FindAll(one => one.Field.Before != one.Field.After);

        string DateOf(PhotoDigest photo) => $"{words.Date(photo.DayIn(words.Zone))}, {words.Time(photo.Time.In(words.Zone).TimeOfDay)}";

        string TitleOf(AlbumId album) => PhotoScope.FindAlbum(visit, album.Value)?.Title ?? words["photo.album.unknown"];

        (string, string, string) Flag(string label, bool was, bool isNow) =>
            (words[label], words[was ? "photo.yes" : "photo.no"], words[isNow ? "photo.yes" : "photo.no"]);
    }
}
