using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Finds out in a preview which items are new, and whether they fit into the quota.</summary>
/// <remarks>For one import; not thread-safe.</remarks>
internal sealed class ImportRoom(ImportCall call)
{
    // The length of every item by its UID; of photos by their names.
    private readonly Dictionary<CollectionId, Dictionary<string, long>> _there = [];
    private readonly HashSet<(long, uint)> _photos = [];
    private long _photoBytes;
    private long _otherBytes;

    /// <summary>The bytes that the new items take.</summary>
    public long NeededBytes => _photoBytes + _otherBytes;

    /// <summary>How many of them do not fit, after <see cref="MeasureAsync"/>.</summary>
    public long MissingBytes { get; private set; }

    /// <summary>Counts an item if it is new.</summary>
    /// <param name="put">The item; a photo has no body.</param>
    /// <param name="photo">The file of a photo.</param>
    /// <param name="mayRename">Whether the photo is stored beside another one of its name, unless that is the same.</param>
    public async Task<bool> AddAsync(PutItem put, ArchiveFile? photo, bool mayRename)
    {
        var (there, key) = (await ReadAsync(put.Collection), put.Uid ?? put.Name.Value);
        if (!there.TryAdd(key, photo?.Length ?? 0) && !(mayRename && there[key] != photo?.Length))
            return false;

        // Equal content counts once.
        if (photo is null)
            _otherBytes += put.Body?.Length ?? 0;
        else if (photo.Length <= PutItem.MaximumInlineLength || _photos.Add(PhotoCopies.KeyOf(photo)))
            _photoBytes += Math.Clamp(photo.Length, 0, ImportLimits.UnpackedBytes);
        return true;
    }

    /// <summary>Photos are stored last, and get the room that the other items leave.</summary>
    public async Task MeasureAsync(long quota)
    {
        if (_otherBytes > 0)
            MissingBytes = Math.Max(0, _otherBytes - await FindFreeAsync(call.Subscriber, quota, CollectionId.Contacts, call.Cancellation));
        if (_photoBytes > 0)
            MissingBytes += Math.Clamp(NeededBytes - await FindFreeAsync(call.Subscriber, quota, CollectionId.Photos, call.Cancellation), 0, _photoBytes);
    }

    /// <summary>The bytes that items of a collection's kind may still take.</summary>
    public static async Task<long> FindFreeAsync(SubscriberClient subscriber, long quota, CollectionId kind, CancellationToken cancellationToken)
    {
        var room = await StorageRoom.FindAsync(subscriber, quota, kind, new ItemName("import"), 0, cancellationToken);
        return Math.Max(0, kind.Kind == CollectionKind.Photos ? room.Quota - room.Present : room.Length);
    }

    private async Task<Dictionary<string, long>> ReadAsync(CollectionId collection)
    {
        if (_there.TryGetValue(collection, out var there))
            return there;
        there = new(StringComparer.Ordinal);
        await foreach (var item in call.Subscriber.ListExistingAsync(new ListRequest { Collection = collection }, call.Cancellation))
            there[item.Info.Uid ?? item.Info.Name.Value] = item.Info.Length;
        return _there[collection] = there;
    }
}
