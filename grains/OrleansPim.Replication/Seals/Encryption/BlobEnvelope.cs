using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Seals.Encryption;

/// <summary>The stored form of an encrypted blob. docs/internals/encryption.md specifies it.</summary>
/// <remarks>
/// Layout: magic <c>PIME</c>, format (1), key id (8, big endian), the CRC-32 of those 13 bytes (4, big endian), salt (16), nonce (12), ciphertext, tag (16).
/// The associated data is the first 17 bytes and the blob's name. The checksum tells a flipped bit from a key that this process lacks.
/// </remarks>
internal static class BlobEnvelope
{
    /// <summary>How many bytes an envelope adds to its content.</summary>
    public const int Overhead = HeaderLength + DataKey.SaltLength + DataKey.NonceLength + DataKey.TagLength;

    private const byte Format = 1;
    private const int FormatAt = 4;
    private const int KeyAt = 5;
    private const int ChecksumAt = 13;
    private const int HeaderLength = 17;

    private static ReadOnlySpan<byte> Magic => "PIME"u8;

    /// <summary>Encrypts content into an array of its own.</summary>
    public static byte[] Of(DataKey key, string name, ReadOnlySpan<byte> content)
    {
        var envelope = GC.AllocateUninitializedArray<byte>(content.Length + Overhead);
        Write(key, name, content, envelope);
        return envelope;
    }

    /// <summary>Like <see cref="Of"/>, for an immutable blob. The last envelope is cached, so the writes to all regions share one encryption.</summary>
    /// <returns>An array that nobody may modify.</returns>
    public static byte[] Share(DataKey key, BlobKey name, ReadOnlyMemory<byte> content)
    {
        // The content under a hash never changes, so the same memory under the same name is the same content.
        if (key.LastShared is { } last && last.Content.Equals(content) && last.Name == name)
            return last.Envelope;
        var envelope = Of(key, name.Value, content.Span);
        key.LastShared = new SharedEnvelope(name, content, envelope);
        return envelope;
    }

    /// <summary>Encrypts content.</summary>
    /// <param name="key">The key.</param>
    /// <param name="name">The blob's name, in ASCII. The envelope opens under no other.</param>
    /// <param name="content">The plaintext.</param>
    /// <param name="envelope">Exactly <see cref="Overhead"/> bytes more than the content.</param>
    public static void Write(DataKey key, string name, ReadOnlySpan<byte> content, Span<byte> envelope)
    {
        Magic.CopyTo(envelope);
        envelope[FormatAt] = Format;
        BinaryPrimitives.WriteUInt64BigEndian(envelope[KeyAt..], key.Id.Value);
        BinaryPrimitives.WriteUInt32BigEndian(envelope[ChecksumAt..], Crc32.HashToUInt32(envelope[..ChecksumAt]));
        key.Encrypt(content, Associate(envelope, name, stackalloc byte[HeaderLength + name.Length]), envelope[HeaderLength..]);
    }

    /// <summary>Returns the key that the bytes name, or <see langword="null"/> if they do not begin with an intact header.</summary>
    /// <remarks>An unknown format yields key id 0, which no process has. So it counts as a missing key, not as damage, until the ring is read.</remarks>
    public static RecordKeyId? KeyOf(ReadOnlySpan<byte> bytes) =>
        bytes.Length < Overhead || !bytes.StartsWith(Magic)
        || BinaryPrimitives.ReadUInt32BigEndian(bytes[ChecksumAt..]) != Crc32.HashToUInt32(bytes[..ChecksumAt])
            ? null
            : new RecordKeyId(bytes[FormatAt] == Format ? BinaryPrimitives.ReadUInt64BigEndian(bytes[KeyAt..]) : 0);

    /// <summary>Decrypts bytes for which <see cref="KeyOf"/> has named this key.</summary>
    /// <returns><see langword="null"/> if they were changed, or belong to another name or deployment.</returns>
    public static byte[]? TryOpen(DataKey key, string name, ReadOnlySpan<byte> envelope) =>
        key.TryDecrypt(envelope[HeaderLength..], Associate(envelope, name, stackalloc byte[HeaderLength + name.Length]));

    private static Span<byte> Associate(scoped ReadOnlySpan<byte> envelope, string name, Span<byte> associated)
    {
        envelope[..HeaderLength].CopyTo(associated);
        Encoding.ASCII.GetBytes(name, associated[HeaderLength..]);
        return associated;
    }
}

/// <summary>An envelope, with the name and the content from which it was made.</summary>
internal sealed record SharedEnvelope(BlobKey Name, ReadOnlyMemory<byte> Content, byte[] Envelope);
