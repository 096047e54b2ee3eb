using System.Buffers.Binary;
using System.Security.Cryptography;

namespace OrleansPim.Grains.State;

/// <summary>Stores in an epoch's id when the epoch began, so that a ledger can compare its own epochs with one that it has never seen. Pure.</summary>
/// <remarks>
/// The first half of the id is random. The second half has the stamp and 24 zero bits, masked with a hash of the first half. So the ids of two epochs still
/// differ in about half of their bits, which the detection of garbled tokens needs. One in 16 million other ids looks stamped.
/// </remarks>
internal static class EpochStamp
{
    private const int HalfLength = 8;
    private const int StampBits = 40;

    /// <summary>Replaces the second half of a random id with a stamp.</summary>
    /// <param name="random">The id.</param>
    /// <param name="stamp">Seconds since 1970.</param>
    public static Guid Write(Guid random, long stamp)
    {
        var bytes = random.ToByteArray();
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(HalfLength), stamp ^ MaskOf(bytes));
        return new Guid(bytes);
    }

    /// <summary>Reads the stamp.</summary>
    /// <returns><see langword="null"/> for an account's first epoch, and for one that a version before 0.7.0 began.</returns>
    public static long? Read(Guid epoch)
    {
        var bytes = epoch.ToByteArray();
        var stamp = BinaryPrimitives.ReadInt64BigEndian(bytes.AsSpan(HalfLength)) ^ MaskOf(bytes);
        return stamp >>> StampBits == 0 ? stamp : null;
    }

    private static long MaskOf(byte[] epoch) => BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(epoch.AsSpan(0, HalfLength)));
}
