using System.Buffers.Binary;
using System.Security.Cryptography;

namespace OrleansPim.Replication.Seals;

/// <summary>Puts a seal behind a blob's bytes, and tells whether one is right.</summary>
/// <param name="key">Seals.</param>
/// <param name="isDemanded">Whether the deployment demands seals; each seal says so, so that whoever sees one knows.</param>
/// <remarks>
/// A seal is: the length of the body (4, little endian), 1 if seals are demanded (1), the key's id (8), and the HMAC-SHA256 (32) over the blob before the
/// body, the body's SHA-256, and the seal so far. The body is what three regions hold alike, so it is hashed once for all of them. Where the
/// seal lies does not depend on the blob's format: also one of a newer release can be proven. Thread-safe.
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
    /// <param name="blob">What is sealed, with <see cref="Length"/> bytes behind it for the seal.</param>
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

    /// <summary>Whether a sealed blob says that seals are demanded; believe it only once the seal is proven.</summary>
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

/// <summary>What the seal of a whole blob tells this process.</summary>
internal enum SealFinding
{
    /// <summary>The blob counts.</summary>
    Good,

    /// <summary>It has no seal, and this deployment demands one: somebody without the key wrote it.</summary>
    Missing,

    /// <summary>It names a key of this process and is not sealed with it: forged.</summary>
    Forged,

    /// <summary>It names a key that this process does not have, or a retired one: nothing can be told.</summary>
    UnknownKey,
}
