using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>The memory that one import has reserved: what it keeps until its end, and what its current file takes.</summary>
/// <remarks>Not thread-safe. A refusal is an <see cref="HttpRefusal"/> with 429 or 503. It ends the import, because the file is not at fault.</remarks>
internal sealed class ImportMemory(GatewayLimits limits, SubscriberId subscriber) : IDisposable
{
    /// <summary>The bytes of memory for each byte of a ZIP directory, which is parsed into entries, paths and lookup tables.</summary>
    public const int PerDirectoryByte = 8;

    /// <summary>The kept data and the current file may each take this many bytes unreserved, so a large import does not block small ones.</summary>
    private const int UnreservedBytes = 1024 * 1024;

    /// <summary>The copies of an item in memory: as read, converted, merged and sent.</summary>
    private const int ItemCopies = 4;

    private const int PieceLength = 16 * 1024;

    private readonly SharedLimit.Reservation _reservation = limits.ImportMemory.Reserve(LimitHolder.Of(subscriber), 0);
    private long _kept;
    private long _file;
    private long _item;

    private long Amount => (_kept > UnreservedBytes ? _kept : 0) + (_file + _item > UnreservedBytes ? _file + _item : 0);

    public static bool IsRefusal(Exception failure) => failure is HttpRefusal { Limit: GatewayLimits.ImportMemoryName };

    /// <summary>Reserves more bytes until the import ends.</summary>
    public void Keep(long bytes)
    {
        _kept += bytes;
        _reservation.GrowTo(Amount);
    }

    /// <summary>Raises the memory for the current file to an amount.</summary>
    public void ReserveFile(long bytes)
    {
        _file = Math.Max(_file, bytes);
        _reservation.GrowTo(Amount);
    }

    /// <summary>Reserves memory for parsing and storing an item. Only the largest of a file counts, because they are stored one after another.</summary>
    public void ReserveItem(ReadOnlySpan<byte> body)
    {
        _item = Math.Max(_item, ((long)ItemCopies * body.Length) + ParseCost.Of(body));
        _reservation.GrowTo(Amount);
    }

    /// <summary>Reads a file of unknown length, and reserves memory as it arrives: once for its pieces, and once for the whole.</summary>
    public async Task<byte[]> ReadAllAsync(Stream file, CancellationToken cancellationToken)
    {
        var (pieces, length) = (new List<ReadOnlyMemory<byte>>(), 0);
        do
        {
            var piece = new byte[PieceLength];
            pieces.Add(piece.AsMemory(0, await file.ReadAtLeastAsync(piece, PieceLength, throwOnEndOfStream: false, cancellationToken)));
            ReserveFile(2L * (length += pieces[^1].Length));
        }
        while (pieces[^1].Length == PieceLength);

        var whole = new byte[length];
        foreach (var (index, piece) in pieces.Index())
            piece.CopyTo(whole.AsMemory(index * PieceLength));
        return whole;
    }

    /// <summary>Releases the memory of the current file and its items.</summary>
    public void EndFile()
    {
        (_file, _item) = (0, 0);
        _reservation.ShrinkTo(Amount);
    }

    public void Dispose() => _reservation.Dispose();
}
