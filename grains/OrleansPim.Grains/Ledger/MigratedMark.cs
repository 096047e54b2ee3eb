using System.Buffers;
using System.Buffers.Binary;
using OrleansPim.Grains.Subscribers;

namespace OrleansPim.Grains.Ledger;

/// <summary>Passes the local high-water mark from a migrating activation to its successor.</summary>
/// <remarks>
/// Neither the state nor the leadership migrates: two activations with one ballot could send two values under it (rule B1). The successor reads the ledger
/// from a quorum, and checks it against the mark. Format: epoch (16 bytes), sequence (8 bytes, little-endian). A value of another length is ignored.
/// </remarks>
internal static class MigratedMark
{
    private const string Key = "pim.seen";
    private const int EpochLength = 16;
    private const int Length = EpochLength + sizeof(long);

    /// <summary>Adds the mark to the context, if there is one.</summary>
    public static void Write(IDehydrationContext context, LedgerSighting? localMark)
    {
        if (localMark is not { } mark)
            return;
        Span<byte> bytes = stackalloc byte[Length];
        mark.Epoch.TryWriteBytes(bytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[EpochLength..], mark.Sequence);
        context.AddBytes(Key, bytes);
    }

    /// <summary>Returns the mark in the context, or <see langword="null"/> if there is none.</summary>
    public static LedgerSighting? Read(IRehydrationContext context)
    {
        if (!context.TryGetBytes(Key, out var value) || value.Length != Length)
            return null;
        var bytes = value.ToArray();
        return new LedgerSighting(new Guid(bytes.AsSpan(0, EpochLength)), BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(EpochLength)));
    }
}
