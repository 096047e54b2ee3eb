using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace OrleansPim.Replication.Seals.Encryption;

/// <summary>A 256-bit key for <see cref="BlobEnvelope"/>s.</summary>
/// <remarks>
/// <para>The key itself encrypts nothing, because processes cannot coordinate nonces. No nonce repeats under an AES key (NIST SP 800-38D, 8.2.1):</para>
/// <para>1. Each cipher has its own subkey, the HMAC-SHA-256 of a random 128-bit salt. No cipher is stored, so a restart draws new salts.</para>
/// <para>2. The nonce ends with the cipher's count of messages. A cipher belongs to one thread at a time, and is dropped if an encryption fails.</para>
/// <para>
/// 3. A memory snapshot that is resumed twice repeats salts and counts, and may repeat a random generator's output. So the nonce begins with a timestamp of the
/// real high-resolution clock. Like the salt, it influences nothing but the envelope's bytes.
/// </para>
/// <para>Thread-safe.</para>
/// </remarks>
internal sealed class DataKey(RecordKeyId id, byte[] secret)
{
    public const int Length = 32;
    public const int SaltLength = 16;
    public const int NonceLength = 12;
    public const int TagLength = 16;

    /// <summary>How many messages a subkey encrypts.</summary>
    private const int MaximumUses = 1 << 24;

    // Setting up a cipher takes longer than encrypting a head, so writers reuse them.
    private readonly ConcurrentBag<Cipher> _idle = [];

    // A writer keeps its salt for many blobs, so readers reuse ciphers too. The salt's first byte is the index, and a slot is empty while its cipher is in use.
    private readonly Cipher?[] _readers = new Cipher?[byte.MaxValue + 1];

    /// <summary>The id in the envelopes. That of a deployment's data key is the id of the integrity key from which it was derived.</summary>
    public RecordKeyId Id => id;

    /// <summary>The key's bytes, for wrapping it under another key.</summary>
    public ReadOnlySpan<byte> Secret => secret;

    /// <summary>The last result of <see cref="BlobEnvelope.Share"/>. A writer sends a blob to all regions in direct succession.</summary>
    public SharedEnvelope? LastShared { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Derives the key that only a holder of two regions' secrets can compute.</summary>
    public static DataKey OfPair(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        var pair = HMACSHA256.HashData(first, second);
        return new DataKey(new RecordKeyId(BinaryPrimitives.ReadUInt64BigEndian(HMACSHA256.HashData(pair, "id"u8))), pair);
    }

    /// <summary>Writes the salt, the nonce, the ciphertext and the tag, which fill <paramref name="body"/> exactly.</summary>
    public void Encrypt(ReadOnlySpan<byte> plaintext, ReadOnlySpan<byte> associated, Span<byte> body)
    {
        var cipher = _idle.TryTake(out var idle) ? idle : NewCipher();
        cipher.Salt.CopyTo(body);
        var nonce = body.Slice(SaltLength, NonceLength);
        BinaryPrimitives.WriteInt64BigEndian(nonce, TimeProvider.System.GetTimestamp());
        BinaryPrimitives.WriteInt32BigEndian(nonce[sizeof(long)..], ++cipher.Uses);
        cipher.Aes.Encrypt(nonce, plaintext, body[(SaltLength + NonceLength)..^TagLength], body[^TagLength..], associated);
        if (cipher.Uses < MaximumUses)
            _idle.Add(cipher);
        else
            cipher.Aes.Dispose();
    }

    /// <summary>Reverses <see cref="Encrypt"/>.</summary>
    /// <returns><see langword="null"/> if the tag is wrong.</returns>
    public byte[]? TryDecrypt(ReadOnlySpan<byte> body, ReadOnlySpan<byte> associated)
    {
        var cipher = TakeReader(body[..SaltLength]);
        var ciphertext = body[(SaltLength + NonceLength)..^TagLength];
        var plaintext = GC.AllocateUninitializedArray<byte>(ciphertext.Length);
        try
        {
            cipher.Aes.Decrypt(body.Slice(SaltLength, NonceLength), ciphertext, body[^TagLength..], plaintext, associated);
        }
        catch (AuthenticationTagMismatchException)
        {
            cipher.Aes.Dispose();
            return null;
        }

        Interlocked.Exchange(ref _readers[cipher.Salt[0]], cipher)?.Aes.Dispose();
        return plaintext;
    }

    private Cipher TakeReader(ReadOnlySpan<byte> salt)
    {
        var idle = Interlocked.Exchange(ref _readers[salt[0]], null);
        if (idle is not null && salt.SequenceEqual(idle.Salt))
            return idle;
        idle?.Aes.Dispose();
        return new Cipher(salt.ToArray(), NewAes(salt));
    }

    private Cipher NewCipher()
    {
        var salt = RandomNumberGenerator.GetBytes(SaltLength);
        return new Cipher(salt, NewAes(salt));
    }

    private AesGcm NewAes(ReadOnlySpan<byte> salt)
    {
        Span<byte> subkey = stackalloc byte[Length];
        HMACSHA256.HashData(secret, salt, subkey);
        return new AesGcm(subkey, TagLength);
    }

    private sealed record Cipher(byte[] Salt, AesGcm Aes)
    {
        public int Uses { get; set; }
    }
}
