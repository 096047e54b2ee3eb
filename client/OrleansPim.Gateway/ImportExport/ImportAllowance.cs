using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>The remaining bytes and objects that one import may read. It protects against small archives that expand hugely (zip bombs).</summary>
/// <remarks>For one import; not thread-safe.</remarks>
/// <param name="archiveLength">The length of the imported file, in bytes.</param>
internal sealed class ImportAllowance(long archiveLength)
{
    private readonly long _maximumBytes = Math.Min(
        ImportLimits.SmallUnpackedBytes + (ImportLimits.Expansion * archiveLength), Math.Max(ImportLimits.UnpackedBytes, 3 * archiveLength));

    private long _text = ImportLimits.SmallTextBytes + (ImportLimits.Expansion * archiveLength);
    private long _bytes;
    private int _objects = ImportLimits.ForeignObjects;

    /// <summary>How many more contacts, events and tasks may be read.</summary>
    public int Objects => Math.Max(0, _objects);

    /// <summary>Deducts decompressed bytes.</summary>
    /// <exception cref="HttpRefusal">The byte limit is exceeded.</exception>
    public void TakeBytes(int count)
    {
        _bytes += count;
        if (_bytes > _maximumBytes)
            throw HttpRefusal.BadRequest($"An import is limited to {_maximumBytes} bytes after decompression.");
    }

    /// <summary>Deducts a file that is parsed, before it is unpacked.</summary>
    /// <exception cref="HttpRefusal">The file is too long for its archive. Shorter ones can still be read.</exception>
    public void TakeText(long length)
    {
        if (length > _text)
            throw HttpRefusal.BadRequest($"The file unpacks to over {ImportLimits.Expansion} times the size of its archive. Unpack it, and import it alone.");
        _text -= Math.Max(0, length);
    }

    /// <summary>Deducts one contact, event or task of a third-party file.</summary>
    /// <exception cref="HttpRefusal">The object limit is exceeded.</exception>
    public void TakeObject()
    {
        if (--_objects < 0)
            throw HttpRefusal.BadRequest($"An import is limited to {ImportLimits.ForeignObjects} contacts, events and tasks.");
    }
}
