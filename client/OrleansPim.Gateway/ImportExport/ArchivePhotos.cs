using OrleansPim.Client.Archive;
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
    private readonly TakeoutSidecars _sidecars;
    private readonly TakeoutProducts _products;
    private readonly PhotoCopies _copies;
    private readonly HiddenPhotos _hidden;

    private ArchivePhotos(
        ImportCall call, ItemImport items, ImportTally tally, long maximumLength, TakeoutSidecars sidecars, TakeoutProducts products, List<ArchiveFile> photos)
    {
        (_call, _items, _tally, _maximumLength, _sidecars, _products) = (call, items, tally, maximumLength, sidecars, products);
        _copies = new PhotoCopies(call, photos.Where(photo => TakeoutLayout.FoldersOf(photo.Path) is not null));
        _hidden = new HiddenPhotos(sidecars, call.Cancellation);
    }

    /// <summary>Finds the hidden photos, before any photo is stored.</summary>
    public static async Task<ArchivePhotos> ReadAsync(
        ImportCall call, ItemImport items, ImportTally tally, GatewayOptions options, TakeoutSidecars sidecars, TakeoutProducts products,
        IEnumerable<ArchiveFile> files)
    {
        var photos = files.Where(file => UploadReader.IsPhoto(file.Path) && !ArchivePath.IsOfExport(file.Path) && products.MaySupplyPhoto(file.Path)).ToList();
        var result = new ArchivePhotos(call, items, tally, options.LargestFile, sidecars, products, photos);
        await result._hidden.ReadAsync(photos, products.IsOfGooglePhotos);
        return result;
    }

    /// <summary>Whether a file describes a photo or an album.</summary>
    public bool IsMetadata(string path) => path.EndsWith(".json", StringComparison.OrdinalIgnoreCase) && _products.IsOfGooglePhotos(path);

    /// <inheritdoc cref="StoredPhotos"/>
    public Task CompleteAsync(ImportBatch batch, IEnumerable<ArchiveFile> files) =>
        new StoredPhotos(_call, batch, _tally, _sidecars, _hidden).CompleteAsync(files.Select(file => file.Path).Where(_products.IsOfGooglePhotos));

    /// <summary>Stores one photo. Albums must come before year folders, which keep only the photos that are in no album.</summary>
    public async Task ImportAsync(ArchiveFile file)
    {
        if (!_products.MaySupplyPhoto(file.Path))
            _tally.Skip(file.Path, SkipReason.OtherProduct);
        else if (_hidden.Find(file) is { } reason)
            _tally.Skip(file.Path, reason);
        else if (ForeignPhoto.Find(file.Path) is not var (folder, name))
            _tally.Skip(file.Path, SkipReason.InvalidName);
        else if (await StorageRoom.FindLargestFileAsync(_call.Subscriber, _maximumLength, file.Length, _call.Cancellation) is var limit && file.Length > limit)
            throw HttpRefusal.TooLarge(limit);
        else
            await ImportAsync(file, folder, name);
    }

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
            if ((await _sidecars.FindAsync(copy.Path, _call.Cancellation))?.TakenAt is { } date)
                return date;
        }

        return null;
    }
}
