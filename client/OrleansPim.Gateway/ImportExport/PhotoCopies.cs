namespace OrleansPim.Gateway.ImportExport;

/// <summary>Recognises the photos of a Takeout that are also elsewhere in the archive or in the account.</summary>
/// <remarks>A photo is hashed only if another has its length. For one import; not thread-safe.</remarks>
internal sealed class PhotoCopies(ImportCall call, IEnumerable<ArchiveFile> photos)
{
    private readonly ILookup<(long Length, uint Crc32), ArchiveFile> _twins = photos.ToLookup(KeyOf);
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private readonly HashSet<string> _storedTags = new(StringComparer.Ordinal);
    private HashSet<long>? _storedLengths;

    /// <summary>What equal files have in common, and others almost never.</summary>
    public static (long Length, uint Crc32) KeyOf(ArchiveFile photo) => (photo.Length, photo.Crc32);

    /// <summary>The files that have a photo's length and checksum, itself included.</summary>
    public IEnumerable<ArchiveFile> TwinsOf(ArchiveFile photo) => _twins[KeyOf(photo)];

    /// <summary>Whether an earlier call was for a photo with the same content.</summary>
    public async Task<bool> IsRepeatedAsync(ArchiveFile photo) => TwinsOf(photo).Skip(1).Any() && !_seen.Add(await photo.TagAsync(call.Cancellation));

    /// <summary>Whether any folder of the account has the same content.</summary>
    public async Task<bool> IsStoredAsync(ArchiveFile photo) =>
        (_storedLengths ??= await ReadAsync()).Contains(photo.Length) && _storedTags.Contains(await photo.TagAsync(call.Cancellation));

    private async Task<HashSet<long>> ReadAsync()
    {
        var lengths = new HashSet<long>();
        foreach (var folder in (await call.Subscriber.GetCollectionsAsync(call.Cancellation)).Where(folder => folder.Id.Kind == CollectionKind.Photos))
        {
            await foreach (var item in call.Subscriber.ListExistingAsync(new ListRequest { Collection = folder.Id }, call.Cancellation))
            {
                lengths.Add(item.Info.Length);
                _storedTags.Add(item.Info.ETag.Value);
            }
        }

        return lengths;
    }
}
