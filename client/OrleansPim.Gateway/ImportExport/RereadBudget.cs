namespace OrleansPim.Gateway.ImportExport;

/// <summary>Limits how often an import reads the same stored item: a thousand short cards may all match one contact of megabytes.</summary>
/// <remarks>The first read of an item is free. Further reads use a budget that grows with the imported bytes. For one import; not thread-safe.</remarks>
internal sealed class RereadBudget
{
    private const long InitialBytes = 1024 * 1024;
    private const int BytesPerImportedByte = 10;

    private readonly HashSet<(CollectionId, ItemName)> _read = [];
    private long _bytes = InitialBytes;

    /// <summary>Whether an item was read before.</summary>
    public bool WasRead(CollectionId collection, ItemName name) => _read.Contains((collection, name));

    /// <summary>Whether a stored item may be read, to compare it with an imported one of some length.</summary>
    public bool TryRead(ItemInfo item, int importedLength)
    {
        _bytes += (long)importedLength * BytesPerImportedByte;
        if (_read.Add((item.Collection, item.Name)))
            return true;
        if (item.Length > _bytes)
            return false;
        _bytes -= item.Length;
        return true;
    }
}
