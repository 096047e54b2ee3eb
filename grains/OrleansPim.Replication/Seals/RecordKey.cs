using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Replication.Seals.Encryption;

namespace OrleansPim.Replication.Seals;

/// <summary>
/// Represents an integrity key: the secret that authenticates (seals) the data that a deployment writes to its regions, and from which the key that
/// encrypts that data is derived. It is stored in none of the regions.
/// </summary>
/// <remarks>This type is thread-safe. The secret is never displayed.</remarks>
public sealed class RecordKey
{
    /// <summary>The minimum length of a secret, in characters. A node generates secrets of 64 hexadecimal digits.</summary>
    public const int MinimumLength = 32;

    // A pool of keyed HMAC instances, each for one thread at a time. The one-shot function takes twice as long for such short inputs.
    private readonly ConcurrentBag<IncrementalHash> _idle = [];
    private readonly byte[] _secret;
    private readonly byte[] _encryptionSecret;

    /// <summary>Initializes a new key from the text of a secret.</summary>
    /// <param name="text">At least <see cref="MinimumLength"/> random characters. Leading and trailing white space is ignored.</param>
    /// <exception cref="ArgumentException">The text is too short.</exception>
    public RecordKey(string text)
    {
        if (text.Trim().Length < MinimumLength)
            throw new ArgumentException($"An integrity key must have at least {MinimumLength} random characters.", nameof(text));
        _secret = HMACSHA256.HashData("OrleansPim record key"u8, Encoding.UTF8.GetBytes(text.Trim()));
        _encryptionSecret = HMACSHA256.HashData("OrleansPim data key"u8, Encoding.UTF8.GetBytes(text.Trim()));
        Id = new RecordKeyId(BinaryPrimitives.ReadUInt64BigEndian(HMACSHA256.HashData(_secret, "id"u8)));
    }

    /// <summary>Gets the id that identifies the key in authenticated data, messages and settings.</summary>
    public RecordKeyId Id { get; }

    /// <summary>Derives the key that encrypts one deployment's data.</summary>
    internal DataKey DeriveDataKey(Guid deployment) => new(Id, HMACSHA256.HashData(_encryptionSecret, deployment.ToByteArray()));

    /// <summary>The keyed checksum of a few bytes (HMAC, RFC 2104, with SHA-256).</summary>
    internal void Authenticate(ReadOnlySpan<byte> content, Span<byte> tag)
    {
        var hmac = _idle.TryTake(out var idle) ? idle : IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, _secret);
        hmac.AppendData(content);
        hmac.GetHashAndReset(tag);
        _idle.Add(hmac);
    }
}
