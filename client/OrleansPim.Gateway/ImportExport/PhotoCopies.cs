namespace OrleansPim.Gateway.ImportExport;

/// <summary>Recognises the photos that are also elsewhere in the archive or in the account.</summary>
/// <remarks>A photo is hashed only if another has its length. For one import; not thread-safe.</remarks>
/// <param name="call">Whose account.</param>
/// <param name="memory">Is charged for the account's photos.</param>
/// <param name="photos">The photos of the archive that are stored only once.</param>
internal sealed class PhotoCopies(ImportCall call, ImportMemory memory, IEnumerable<ArchiveFile> photos)
{
    private const int StoredBytes = 256;

    private readonly ILookup<(long Length, uint Crc32), ArchiveFile> _twins = photos.ToLookup(KeyOf);
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<(CollectionId Folder, ItemName Name)>> _stored = new(StringComparer.Ordinal);
    private readonly HashSet<long> _lengths = [];
    private bool _isRead;

    /// <summary>What equal files have in common, and others almost never.</summary>
    public static (long Length, uint Crc32) KeyOf(ArchiveFile photo) => (photo.Length, photo.Crc32);

    /// <summary>The files that have a photo's length and checksum, itself included.</summary>
    public IEnumerable<ArchiveFile> TwinsOf(ArchiveFile photo) => _twins[KeyOf(photo)];

    /// <summary>Whether an earlier call was for a photo with the same content.</summary>
    public async Task<bool> IsRepeatedAsync(ArchiveFile photo) => TwinsOf(photo).Skip(1).Any() && !_seen.Add(await photo.TagAsync(call.Cancellation));

    /// <summary>Whether the account has a photo of the same length.</summary>
    public async Task<bool> MayBeStoredAsync(ArchiveFile photo)
    {
        await ReadAsync();
        return _lengths.Contains(photo.Length);
    }

    /// <summary>The folders and names of the account's photos that have an ETag.</summary>
    public async Task<IReadOnlyList<(CollectionId Folder, ItemName Name)>> FindStoredAsync(string tag)
    {
        await ReadAsync();
        return _stored.GetValueOrDefault(tag) ?? [];
    }

    /// <summary>Adds a photo that the import stores.</summary>
    public void Add(CollectionId folder, ItemName name, string tag, long length)
    {
        memory.Keep(StoredBytes + (sizeof(char) * name.Value.Length));
        _lengths.Add(length);
        if (!_stored.TryAdd(tag, [(folder, name)]))
            _stored[tag].Add((folder, name));
    }

    private async Task ReadAsync()
    {
        if (_isRead)
            return;
        foreach (var folder in (await call.Subscriber.GetCollectionsAsync(call.Cancellation)).Where(folder => folder.Id.Kind == CollectionKind.Photos))
        {
            await foreach (var item in call.Subscriber.ListExistingAsync(new ListRequest { Collection = folder.Id }, call.Cancellation))
                Add(folder.Id, item.Info.Name, item.Info.ETag.Value, item.Info.Length);
        }

        _isRead = true;
    }
}
