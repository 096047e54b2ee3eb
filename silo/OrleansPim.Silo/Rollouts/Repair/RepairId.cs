using System.Buffers.Binary;
using System.Security.Cryptography;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Rollouts.Judging;

namespace OrleansPim.Silo.Rollouts.Repair;

/// <summary>The request id of a repair's entry. It is the same in every attempt, and tells later repairs when the repeated request was sent.</summary>
/// <param name="Hash">A hash of the repeated request's id. Its lowest bit tells the entry that keeps items from the one that stores them again.</param>
/// <param name="SentAt">When that request was sent. Two attempts of one request differ in this.</param>
internal readonly record struct RepairId(uint Hash, DateTimeOffset SentAt)
{
    // The id is 4 bytes of this mark, 4 of the hash, and 8 of the time in ticks.
    private const uint Mark = 0x72657072;

    public static RepairId Of(ChangeReceipt receipt, bool keeps) =>
        new((BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(receipt.Request.ToByteArray())) & ~1u) | (keeps ? 1u : 0), receipt.SentAt);

    /// <summary>Reads an entry's request id; <see langword="null"/> if it is not a repair's.</summary>
    public static RepairId? Read(Guid id)
    {
        var bytes = id.ToByteArray(bigEndian: true);
        var ticks = BinaryPrimitives.ReadUInt64BigEndian(bytes.AsSpan(8));
        return BinaryPrimitives.ReadUInt32BigEndian(bytes) == Mark && ticks <= (ulong)DateTimeOffset.MaxValue.UtcTicks
            ? new RepairId(BinaryPrimitives.ReadUInt32BigEndian(bytes.AsSpan(4)), new DateTimeOffset((long)ticks, TimeSpan.Zero))
            : null;
    }

    public RequestId ToRequestId()
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, Mark);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[4..], Hash);
        BinaryPrimitives.WriteInt64BigEndian(bytes[8..], SentAt.UtcTicks);
        return new RequestId(new Guid(bytes, bigEndian: true));
    }
}
