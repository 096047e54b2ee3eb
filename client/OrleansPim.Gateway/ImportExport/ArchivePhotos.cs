using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Stores the photos and videos of another service's archive, each once and with its date.</summary>
/// <remarks>For one import; not thread-safe.</remarks>
internal sealed class ArchivePhotos
{
    /// <summary>How many copies of a photo are searched for its date.</summary>
    private const int MaximumTwins = 4;

    private readonly ImportCall _call;
    private readonly ItemImport _items;
    private readonly ImportTally _tally;
    private readonly long _maximumLength;
    private readonly TakeoutDates _dates;
    private readonly PhotoCopies _copies;
    private readonly HashSet<string> _products = new(StringComparer.Ordinal);

    public ArchivePhotos(ImportCall call, ItemImport items, ImportTally tally, GatewayOptions options, IReadOnlyList<ArchiveFile> files)
    {
        (_call, _items, _tally, _maximumLength, _dates) = (call, items, tally, options.MaximumPhotoLength, new TakeoutDates(files));
        var photos = files.Where(file => UploadReader.IsPhoto(file.Path) && TakeoutLayout.FoldersOf(file.Path) is not null).ToList();
        _copies = new PhotoCopies(call, photos);

        // In a language that the layout does not know, Google Photos is the product with metadata files.
        foreach (var product in photos.GroupBy(photo => TakeoutLayout.FoldersOf(photo.Path)!.FirstOrDefault(string.Empty)))
        {
            if (product.Key.Length == 0 || TakeoutLayout.HasPhotos(product.Key) || product.Any(photo => _dates.IsDescribed(photo.Path)))
                _products.Add(product.Key);
        }
    }

    /// <summary>Whether a file describes a photo or an album.</summary>
    public bool IsMetadata(string path) => path.EndsWith(".json", StringComparison.OrdinalIgnoreCase) && IsOfGooglePhotos(path);

    /// <inheritdoc cref="UndatedPhotos"/>
    public Task CompleteDatesAsync(ImportBatch batch, IEnumerable<ArchiveFile> files) => new UndatedPhotos(_call, batch, _tally, _dates)
        .CompleteAsync(files.Select(file => file.Path).Where(path => IsOfGooglePhotos(path) && !TakeoutLayout.IsInTrash(path)));

    /// <summary>Stores one photo. Albums must come before year folders, which keep only the photos that are in no album.</summary>
    public async Task ImportAsync(ArchiveFile file)
    {
        var folders = TakeoutLayout.FoldersOf(file.Path);
        if (folders is [var product, ..] && !_products.Contains(product))
            _tally.Skip(file.Path, SkipReason.OtherProduct);
        else if (TakeoutLayout.IsInTrash(file.Path))
            _tally.Skip(file.Path, SkipReason.Deleted);
        else if (ForeignPhoto.Find(file.Path) is not var (folder, name))
            _tally.Skip(file.Path, SkipReason.InvalidName);
        else if (file.Length > _maximumLength)
            throw HttpRefusal.TooLarge(_maximumLength);
        else
            await ImportAsync(file, folder, name);
    }

    private bool IsOfGooglePhotos(string path) => TakeoutLayout.FoldersOf(path) is [var product, ..]
        && (_products.Contains(product) || TakeoutLayout.HasPhotos(product)) && !TakeoutLayout.IsDrive(product);

    private async Task ImportAsync(ArchiveFile file, CollectionId folder, ItemName name)
    {
        var (isRepeated, isInYear) = (await _copies.IsRepeatedAsync(file), TakeoutLayout.IsInYearFolder(file.Path));
        if (isInYear && isRepeated)
            _tally.Skip(file.Path, SkipReason.Duplicate);
        else if (isInYear && await _copies.IsStoredAsync(file))
            _tally.Keep(name);
        else
            await _items.ImportPhotoAsync(file, folder, name, isRepeated, () => FindDateAsync(file));
    }

    private async Task<string?> FindDateAsync(ArchiveFile file)
    {
        foreach (var copy in _copies.TwinsOf(file).Where(twin => twin != file).Take(MaximumTwins).Prepend(file))
        {
            if (await _dates.FindAsync(copy.Path, _call.Cancellation) is { } date)
                return date;
        }

        return null;
    }
}
