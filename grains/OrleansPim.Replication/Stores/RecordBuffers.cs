using System.Buffers;

namespace OrleansPim.Replication.Stores;

/// <summary>The buffers in which records go to the stores.</summary>
/// <remarks>
/// Each of hundreds of commits needs one for every region at the same time. The shared pool keeps a few dozen, so most of them would be
/// allocated anew: almost a third of all that a busy node allocates.
/// </remarks>
internal static class RecordBuffers
{
    /// <summary>How many of one length are kept; what was in use at the same time beyond them is collected.</summary>
    private const int MaximumKept = 1_024;

    /// <summary>The longest that are kept, in bytes: a ledger's head with what the record adds. Longer ones are rare.</summary>
    public const int MaximumLength = 128 * 1024;

    private static readonly ArrayPool<byte> Pool = ArrayPool<byte>.Create(MaximumLength, MaximumKept);

    /// <summary>Takes a buffer of at least so many bytes.</summary>
    public static byte[] Take(int length) => Pool.Rent(length);

    /// <summary>Gives a buffer back that nobody reads any more.</summary>
    public static void Return(byte[] buffer) => Pool.Return(buffer);
}
