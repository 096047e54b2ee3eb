using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>What one import may still read: a short archive can unpack to far more than anybody could store, and hold it many times.</summary>
/// <remarks>For one import; not thread-safe.</remarks>
internal sealed class ImportAllowance
{
    private long _bytes = ImportLimits.UnpackedBytes;
    private int _objects = ImportLimits.ForeignObjects;

    /// <summary>Takes so many unpacked bytes off.</summary>
    /// <exception cref="HttpRefusal">That is more than is left.</exception>
    public void TakeBytes(int count)
    {
        _bytes -= count;
        if (_bytes < 0)
            throw HttpRefusal.BadRequest($"An import is limited to {ImportLimits.UnpackedBytes} bytes after decompression.");
    }

    /// <summary>Takes one contact, event or task of a foreign file off.</summary>
    /// <exception cref="HttpRefusal">There is none left.</exception>
    public void TakeObject()
    {
        if (--_objects < 0)
            throw HttpRefusal.BadRequest($"An import is limited to {ImportLimits.ForeignObjects} contacts, events and tasks.");
    }
}
