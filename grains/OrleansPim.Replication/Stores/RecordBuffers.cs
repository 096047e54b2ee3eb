using System.Buffers;

namespace OrleansPim.Replication.Stores;

/// <summary>A buffer pool for the records that are written to the stores.</summary>
/// <remarks>
/// Hundreds of concurrent commits each need one buffer per region. The shared pool keeps only a few dozen, so most buffers would be newly allocated: almost a
/// third of a busy node's allocations.
/// </remarks>
internal static class RecordBuffers
{
    /// <summary>The number of pooled buffers per size. Further ones are garbage collected.</summary>
    private const int MaximumKept = 1_024;

    /// <summary>The largest pooled buffer, in bytes: a ledger's head plus the record's overhead. Longer records are rare.</summary>
    public const int MaximumLength = 128 * 1024;

    private static readonly ArrayPool<byte> Pool = ArrayPool<byte>.Create(MaximumLength, MaximumKept);

    /// <summary>Rents a buffer of at least the given length.</summary>
    public static byte[] Take(int length) => Pool.Rent(length);

    /// <summary>Returns a buffer to the pool. It must no longer be in use.</summary>
    public static void Return(byte[] buffer) => Pool.Return(buffer);
}
