using System.Security.Cryptography;
using Google.Protobuf;

namespace OrleansPim.Replication.Seals;

/// <summary>The statement that an integrity key authenticates nothing any more (rule K6).</summary>
/// <param name="Id">The key.</param>
/// <param name="Proof">A MAC under that key itself, like the revocation certificate of OpenPGP (RFC 9580, section 5.2.1).</param>
internal sealed record RetiredKey(RecordKeyId Id, ByteString Proof)
{
    public static RetiredKey Of(RecordKey key)
    {
        // The content of every seal is longer, so no record's MAC is such a proof.
        Span<byte> proof = stackalloc byte[HMACSHA256.HashSizeInBytes];
        key.Authenticate("retired"u8, proof);
        return new RetiredKey(key.Id, ByteString.CopyFrom(proof));
    }

    public bool IsProvenBy(RecordKey key) => CryptographicOperations.FixedTimeEquals(Of(key).Proof.Span, Proof.Span);
}
