using OrleansPim.Client.Photos;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>The record of a photo or video.</summary>
/// <param name="Date">Such as 2026-07-01T12:00:00, with an offset only if it is known. The offset -00:00 marks a time in UTC.</param>
/// <param name="DateSource">Where the date comes from.</param>
/// <param name="Caption">The caption, if there is one.</param>
/// <param name="IsFavorite">Whether it is a favorite.</param>
/// <param name="IsHidden">Whether to show it only among the hidden photos.</param>
/// <param name="Albums">The ids of its albums. Ignore those that /albums does not list: they are deleted.</param>
internal sealed record PhotoModel(
    string Date, [property: OneOf<PhotoDateSource>] string DateSource, string? Caption, bool IsFavorite, bool IsHidden, IReadOnlyList<string> Albums)
{
    public static PhotoModel Of(PhotoRecord record) => new(
        record.Date, JsonWords.Of(record.DateSource), record.Caption, record.IsFavorite, record.IsHidden, [.. record.Albums.Select(album => album.Value)]);
}

/// <summary>One page of photos, ordered by folder and name.</summary>
/// <param name="Photos">A page may be short or empty although more pages follow.</param>
/// <param name="After">The "after" parameter for the next page; null on the last page.</param>
internal sealed record PhotoPageModel(IReadOnlyList<FoundPhotoModel> Photos, string? After);

/// <summary>A photo with its place.</summary>
/// <param name="Path">Its folders and its name, such as 2026/july/lake.jpg.</param>
/// <param name="Collection">Its folder.</param>
/// <param name="Item">The photo, without its body.</param>
internal sealed record FoundPhotoModel(string Path, string Collection, ItemModel Item);

/// <summary>One edit of the records of several photos. An absent member stays as it is, and an empty text removes the value.</summary>
internal sealed record PhotoEditModel
{
    /// <summary>A random UUID. A retry with the same id and body takes effect once.</summary>
    public required Guid RequestId { get; init; }

    /// <summary>The paths of 1 to 10,000 photos.</summary>
    public required IReadOnlyList<string> Photos { get; init; }

    /// <summary>The date, such as 1979-06-16T12:00:00, with or without an offset.</summary>
    public string? Date { get; init; }

    /// <summary>The caption, at most 2,000 characters.</summary>
    public string? Caption { get; init; }

    /// <summary>Whether the photos are favorites.</summary>
    public bool? IsFavorite { get; init; }

    /// <summary>Whether the photos are hidden.</summary>
    public bool? IsHidden { get; init; }

    /// <summary>The ids of the albums to add the photos to.</summary>
    public IReadOnlyList<string>? AddTo { get; init; }

    /// <summary>The ids of the albums to remove the photos from.</summary>
    public IReadOnlyList<string>? RemoveFrom { get; init; }
}

/// <summary>An edit that is committed.</summary>
/// <param name="Spans">Its entries. Pass them to the undo operation.</param>
/// <param name="Missing">The paths of the photos that do not exist. The others were edited.</param>
internal sealed record PhotosEditedModel(IReadOnlyList<SpanModel> Spans, IReadOnlyList<string> Missing);

/// <summary>An album.</summary>
/// <param name="Id">It stays the same when the album is renamed.</param>
/// <param name="Title">The title.</param>
/// <param name="Cover">The ETag of the chosen cover, if there is one. Show another photo if this one is hidden or no longer in the album.</param>
internal sealed record AlbumModel(string Id, string Title, string? Cover);

/// <summary>An album to create.</summary>
/// <param name="RequestId">A random UUID. A retry with the same id and body takes effect once.</param>
/// <param name="Title">1 to 255 characters.</param>
internal sealed record NewAlbumModel(Guid RequestId, string Title);

/// <summary>A change of an album. An absent member stays as it is.</summary>
/// <param name="RequestId">A random UUID. A retry with the same id and body takes effect once.</param>
/// <param name="Title">1 to 255 characters.</param>
/// <param name="Cover">The ETag of one of its photos, or an empty text for no choice.</param>
internal sealed record AlbumChangeModel(Guid RequestId, string? Title = null, string? Cover = null);

/// <summary>A change of an album that is committed.</summary>
/// <param name="Id">The album.</param>
/// <param name="Sequence">The entry that holds the change.</param>
internal sealed record AlbumChangedModel(string Id, long Sequence);
