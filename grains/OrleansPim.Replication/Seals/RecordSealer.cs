using System.Buffers.Binary;
using System.Security.Cryptography;

namespace OrleansPim.Replication.Seals;

/// <summary>Appends a MAC (seal) to a blob, and verifies such MACs.</summary>
/// <param name="key">The integrity key.</param>
/// <param name="isDemanded">Whether the deployment requires MACs. Each seal records this, so that any reader learns it.</param>
/// <remarks>
/// A seal is: the length of the body (4, little endian), 1 if seals are demanded (1), the key's id (8), and the HMAC-SHA256 (32) over the blob before the
/// body, the body's SHA-256, and the seal so far. The body is identical in all regions, so it is hashed only once. The seal's position does not depend on the
/// blob's format, so a newer version's blob can be verified too. Thread-safe.
/// </remarks>
internal sealed class RecordSealer(RecordKey key, bool isDemanded)
{
    /// <summary>How many bytes a seal takes.</summary>
    public const int Length = HeaderLength + HMACSHA256.HashSizeInBytes;

    /// <summary>The longest part before a body; only the names of registers vary, up to 512 bytes.</summary>
    private const int MaximumHeadLength = 1_024;

    private const int DemandedAt = 4;
    private const int KeyAt = 5;
    private const int HeaderLength = 13;

    /// <summary>Seals a blob.</summary>
    /// <param name="blob">The bytes to authenticate, followed by <see cref="Length"/> bytes for the seal.</param>
    /// <param name="bodyLength">How many of the last sealed bytes are the body.</param>
    /// <param name="digest">The body's SHA-256, if it is known already; otherwise empty.</param>
    public void Seal(Span<byte> blob, int bodyLength, ReadOnlySpan<byte> digest)
    {
        var seal = blob[^Length..];
        BinaryPrimitives.WriteInt32LittleEndian(seal, bodyLength);
        seal[DemandedAt] = isDemanded ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteUInt64LittleEndian(seal[KeyAt..], key.Id.Value);
        Authenticate(key, blob[..^Length], seal, digest, seal[HeaderLength..]);
    }

    /// <summary>Which key a sealed blob names.</summary>
    public static RecordKeyId KeyOf(ReadOnlySpan<byte> blob) => new(BinaryPrimitives.ReadUInt64LittleEndian(blob[^Length..][KeyAt..]));

    /// <summary>Whether a seal states that MACs are required. Trust the result only after the MAC is verified.</summary>
    public static bool SaysDemanded(ReadOnlySpan<byte> blob) => blob[^Length..][DemandedAt] != 0;

    /// <summary>Whether a blob was sealed with a key.</summary>
    public static bool IsSealedWith(RecordKey key, ReadOnlySpan<byte> blob)
    {
        var seal = blob[^Length..];
        if (BinaryPrimitives.ReadUInt32LittleEndian(seal) > blob.Length - Length)
            return false;
        Span<byte> tag = stackalloc byte[HMACSHA256.HashSizeInBytes];
        return Authenticate(key, blob[..^Length], seal, default, tag) && CryptographicOperations.FixedTimeEquals(tag, seal[HeaderLength..]);
    }

    private static bool Authenticate(RecordKey key, ReadOnlySpan<byte> content, ReadOnlySpan<byte> seal, ReadOnlySpan<byte> digest, Span<byte> tag)
    {
        var headLength = content.Length - BinaryPrimitives.ReadInt32LittleEndian(seal);
        if (headLength > MaximumHeadLength)
            return false;
        Span<byte> sealedBytes = stackalloc byte[headLength + SHA256.HashSizeInBytes + HeaderLength];
        content[..headLength].CopyTo(sealedBytes);
        if (digest.IsEmpty)
            SHA256.HashData(content[headLength..], sealedBytes[headLength..]);
        else
            digest.CopyTo(sealedBytes[headLength..]);
        seal[..HeaderLength].CopyTo(sealedBytes[(headLength + SHA256.HashSizeInBytes)..]);
        key.Authenticate(sealedBytes, tag);
        return true;
    }
}

/// <summary>The result of verifying the MAC of an intact blob.</summary>
internal enum SealFinding
{
    /// <summary>The blob is accepted.</summary>
    Good,

    /// <summary>The blob has no MAC although the deployment requires one: its writer had no key.</summary>
    Missing,

    /// <summary>The blob names a key of this process, but its MAC does not match.</summary>
    Forged,

    /// <summary>The blob names a key that this process lacks, or a retired one, so it cannot be verified.</summary>
    UnknownKey,
}
