using System.Globalization;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Photos;
using OrleansPim.Formats.Media;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>What another service says about a photo. Pure.</summary>
/// <param name="Sidecar">What its JSON file or its row of a table says; <see langword="null"/> if it has neither.</param>
/// <param name="Hiding">Why the service keeps it out of its timeline, if it does.</param>
/// <param name="Albums">Its albums.</param>
internal sealed record PhotoFacts(Sidecar? Sidecar, SkipReason? Hiding, IReadOnlyList<SourceAlbum> Albums)
{
    /// <summary>Time zones explain a difference up to this between the camera's time and the service's. A greater one is the owner's correction.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromDays(1);

    /// <summary>The names of the properties that it has values for.</summary>
    public IEnumerable<string> Names => ToProperties(takenAt: null).Keys;

    /// <summary>The facts of equal files together. The first date and the first caption count.</summary>
    public static PhotoFacts Merge(IReadOnlyList<PhotoFacts> copies)
    {
        var sidecars = copies.Select(copy => copy.Sidecar).OfType<Sidecar>().ToList();
        var merged = sidecars.Count <= 1 ? sidecars.FirstOrDefault() : new Sidecar
        {
            TakenAt = sidecars.Find(one => one.TakenAt is not null)?.TakenAt,
            Caption = sidecars.Find(one => one.Caption is not null)?.Caption,
            IsFavorite = sidecars.Exists(one => one.IsFavorite),
        };
        return new PhotoFacts(merged, copies.Min(copy => copy.Hiding), [.. copies.SelectMany(copy => copy.Albums).Distinct()]);
    }

    /// <summary>The properties of a photo's record.</summary>
    /// <param name="takenAt">The date in the photo's file.</param>
    public IReadOnlyDictionary<string, string?> ToProperties(string? takenAt) => new PhotoEdit
    {
        SidecarDate = Sidecar?.TakenAt is { } date && PhotoRecord.IsDate(date) && !((Parse(date) - Parse(takenAt))?.Duration() <= Tolerance) ? date : null,
        Caption = PhotoText.Clean(Sidecar?.Caption ?? string.Empty, PhotoRecord.MaximumCaptionLength) is { Length: > 0 } caption ? caption : null,
        IsFavorite = Sidecar?.IsFavorite == true ? true : null,
        IsHidden = Hiding is null ? null : true,
        AddTo = [.. Albums.Select(album => album.Id).Distinct().Take(PhotoEdit.MaximumAlbums)],
    }.ToProperties();

    private static DateTimeOffset? Parse(string? date) => DateTimeOffset.TryParseExact(
        date, [TakenTime.Format, TakenTime.Format + "zzz"], CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;
}

/// <summary>An album of another service.</summary>
/// <param name="Service">The service.</param>
/// <param name="Name">The name of its folder or list, which is the same in all parts and downloads.</param>
/// <param name="Title">Its title, if the archive has it. A name lacks the characters that file systems refuse.</param>
internal sealed record SourceAlbum(string Service, string Name, string? Title)
{
    public AlbumId Id { get; } = AlbumId.Derive($"{Service} {Name}");
}

/// <summary>Reads the metadata of one service's photos.</summary>
internal interface IPhotoSource
{
    /// <summary>Whether a path of the archive belongs to the service's photos.</summary>
    bool Contains(string path);

    /// <summary>The path of a file in an <see cref="ArchivePart"/>.</summary>
    string PartPathOf(string path);

    /// <summary>Whether what another part has at such a path may concern this archive.</summary>
    bool IsRelated(string partPath);

    /// <summary>Reads the metadata, before any photo is stored.</summary>
    /// <param name="photos">The photos to describe.</param>
    /// <param name="earlier">What earlier parts say.</param>
    /// <param name="later">Gets what later parts may need.</param>
    Task ReadAsync(IReadOnlyList<ArchiveFile> photos, ArchivePart earlier, ArchivePart later);

    Task<PhotoFacts> DescribeAsync(ArchiveFile photo);

    /// <summary>Describes a photo of an earlier part.</summary>
    Task<PhotoFacts> DescribeAsync(PartPhoto photo);
}
