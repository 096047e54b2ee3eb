using NodaTime;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Photos;

/// <summary>The photos of a <see cref="PhotoScope"/>, equal content once, the newest first by the reader's clock.</summary>
/// <param name="Photos">The photos.</param>
/// <param name="Bytes">Their size.</param>
/// <param name="Months">The months that have photos, each with the number of photos before it.</param>
internal sealed record Timeline(List<PhotoDigest> Photos, long Bytes, List<(YearMonth Month, int Skip)> Months);

/// <summary>All photos of a subscriber, the newest first. Files with equal content share one record. Thread-safe.</summary>
internal sealed class PhotoList(IReadOnlyList<PhotoDigest> all) : IDigestList<PhotoList>
{
    /// <summary>Each takes 8 bytes for a photo, which the digests' size covers.</summary>
    private const int MaximumTimelines = 4;

    private readonly HashSet<ETag> _hidden = [.. all.Where(photo => photo.IsHidden).SelectMany(photo => photo.Files).Select(file => file.Version)];
    private readonly List<(PhotoScope Scope, DateTimeZone Zone, Timeline Timeline)> _timelines = [];
    private readonly Lock _lock = new();

    public static CollectionKind Kind => CollectionKind.Photos;

    /// <summary>With copies and hidden photos. Pages show a <see cref="TimelineOf"/> or <see cref="DistinctIn"/> instead.</summary>
    public IReadOnlyList<PhotoDigest> All => all;

    public static ItemDigest Digest(ItemInfo item, ReadOnlyMemory<byte> body) => PhotoDigest.Of(item);

    public static PhotoList Arrange(IEnumerable<ItemDigest> digests) => new(LivePhotos.Join(ShareRecords([.. digests.Cast<PhotoDigest>()])
        .OrderByDescending(photo => photo.Time.Value).ThenBy(photo => photo.Name).ThenBy(photo => photo.Collection.Name, StringComparer.Ordinal)));

    /// <summary>Whether a photo with this content is hidden.</summary>
    public bool Hides(ETag version) => _hidden.Contains(version);

    /// <summary>The photos in and below a folder that are not hidden, equal content once, the newest first.</summary>
    public IEnumerable<PhotoDigest> DistinctIn(CollectionId folder) => Select(new PhotoScope(folder));

    /// <summary>The timeline of a scope. The latest ones are kept, so that a page costs the same however many photos there are.</summary>
    public Timeline TimelineOf(PhotoScope scope, DateTimeZone zone)
    {
        scope = scope with { Into = null };
        lock (_lock)
        {
            var index = _timelines.FindIndex(known => known.Scope == scope && known.Zone.Id == zone.Id);
            var timeline = index < 0 ? Build(scope, zone) : _timelines[index].Timeline;
            if (index >= 0 || _timelines.Count == MaximumTimelines)
                _timelines.RemoveAt(Math.Max(index, 0));
            _timelines.Add((scope, zone, timeline));
            return timeline;
        }
    }

    /// <summary>The chosen photos that are still in their places.</summary>
    public List<PhotoDigest> Find(IReadOnlyList<ChosenPhoto> chosen)
    {
        var paths = chosen.Select(photo => photo.Path).ToHashSet();
        return [.. all.Where(photo => paths.Contains(photo.Path))];
    }

    /// <summary>The other photos in and below a folder that have the content of the chosen ones.</summary>
    public IEnumerable<PhotoDigest> CopiesOf(CollectionId folder, IReadOnlyList<ChosenPhoto> chosen)
    {
        var versions = chosen.Select(photo => photo.Version).ToHashSet();
        return all.Where(photo => versions.Contains(photo.Version) && PhotoPath.Contains(folder, photo.Collection)).ExceptBy(chosen, copy => copy.Choice);
    }

    /// <summary>All files whose records the chosen photos show: their copies in any folder, and the videos of Live Photos.</summary>
    public List<PhotoDigest> FilesOf(IReadOnlyList<ChosenPhoto> chosen)
    {
        var versions = chosen.Select(photo => photo.Version).ToHashSet();
        versions.UnionWith([.. all.Where(photo => versions.Contains(photo.Version)).Select(photo => photo.Motion?.Version).OfType<ETag>()]);
        return [.. all.SelectMany(photo => photo.Files).Where(file => versions.Contains(file.Version))];
    }

    private static IEnumerable<PhotoDigest> ShareRecords(List<PhotoDigest> photos)
    {
        var (seen, repeated) = (new HashSet<ETag>(photos.Count), new HashSet<ETag>());
        repeated.UnionWith(photos.Select(photo => photo.Version).Where(version => !seen.Add(version)));
        var shared = photos.Where(photo => repeated.Contains(photo.Version)).GroupBy(photo => photo.Version).ToDictionary(same => same.Key, Merge);
        return shared.Count == 0 ? photos : photos.Select(photo => shared.TryGetValue(photo.Version, out var one) ? photo.WithRecordOf(one) : photo);
    }

    // The oldest date of the best source counts, because an undated copy has the time of its upload.
    private static PhotoDigest Merge(IEnumerable<PhotoDigest> copies)
    {
        var ordered = copies.OrderBy(copy => copy.DateSource).ThenBy(copy => copy.Time.Value).ToList();
        return ordered[0] with
        {
            Caption = ordered.Select(copy => copy.Caption).OfType<string>().Min(StringComparer.Ordinal),
            IsFavorite = ordered.Exists(copy => copy.IsFavorite),
            IsHidden = ordered.Exists(copy => copy.IsHidden),
            Albums = [.. ordered.SelectMany(copy => copy.Albums).Distinct()],
        };
    }

    private IEnumerable<PhotoDigest> Select(PhotoScope scope)
    {
        var (matches, isOfHidden) = (scope.ToFilter(), scope.Kind == PhotoScopeKind.Hidden);
        return all.Where(photo => (_hidden.Count > 0 && Hides(photo.Version)) == isOfHidden && matches(photo)).DistinctBy(photo => photo.Version);
    }

    private Timeline Build(PhotoScope scope, DateTimeZone zone)
    {
        List<PhotoDigest> photos = [.. Select(scope).OrderByDescending(photo => photo.Time.In(zone))];
        return new Timeline(
            photos,
            photos.Sum(photo => photo.Length + (photo.Motion?.Length ?? 0)),
            [.. photos.Select((photo, index) => (Month: photo.DayIn(zone).ToYearMonth(), Skip: index)).DistinctBy(first => first.Month)]);
    }
}
