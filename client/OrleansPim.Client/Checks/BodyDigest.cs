using System.Security.Cryptography;

namespace OrleansPim.Client.Checks;

/// <summary>Hashes a body while it passes, to compare it with what is stored or about to be stored. Not thread-safe.</summary>
/// <remarks>
/// A long body that is read is compared with the hashes of its chunks, which the grain has verified. The hash of the whole, and so the ETag, is only what
/// its writer declared: a check against it would lock an item away that another front end once described wrongly.
/// </remarks>
/// <param name="isUpload">Whether the whole body is hashed too, for <see cref="Matches(PutItem)"/> and <see cref="Sha256"/>.</param>
internal sealed class BodyDigest(bool isUpload) : IDisposable
{
    private readonly IncrementalHash _chunk = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly List<string> _chunks = [];

    // Null for a download, and until the first chunk is full: so far, that chunk's hash is also the whole body's.
    private IncrementalHash? _whole;

    /// <summary>Gets the number of bytes so far.</summary>
    public long Length { get; private set; }

    /// <summary>Gets the hash of an upload so far, in hexadecimal.</summary>
    public string Sha256 => Convert.ToHexStringLower((_whole ?? _chunk).GetCurrentHash());

    /// <summary>Whether a body hashes to an ETag.</summary>
    public static bool HasTag(ReadOnlySpan<byte> body, ETag tag)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Span<char> digits = stackalloc char[ETag.Length];
        SHA256.HashData(body, hash);
        return Convert.TryToHexStringLower(hash[..(ETag.Length / 2)], digits, out _) && tag.Value.AsSpan().StartsWith(digits);
    }

    /// <summary>Whether a change stores exactly these bytes.</summary>
    public static bool IsStoredBy(ReadOnlySpan<byte> body, PutItem put)
    {
        if (put.Content is null)
            return body.SequenceEqual(put.Body);
        using var digest = new BodyDigest(isUpload: true);
        digest.Append(body);
        return digest.Matches(put);
    }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            var part = bytes[..(int)Math.Min(bytes.Length, ContentReference.ChunkLength - (Length % ContentReference.ChunkLength))];
            _chunk.AppendData(part);
            _whole?.AppendData(part);
            Length += part.Length;
            bytes = bytes[part.Length..];
            if (Length % ContentReference.ChunkLength != 0)
                continue;
            _whole ??= isUpload ? _chunk.Clone() : null;
            _chunks.Add(Convert.ToHexStringLower(_chunk.GetHashAndReset()));
        }
    }

    /// <summary>Whether the bytes so far are the chunks of this content, all of them and in order.</summary>
    public bool Matches(ContentReference content)
    {
        List<string> chunks = Length % ContentReference.ChunkLength == 0 ? _chunks : [.. _chunks, Convert.ToHexStringLower(_chunk.GetCurrentHash())];
        return Length == content.Length
            && chunks.SequenceEqual(content.Chunks.Take(chunks.Count).Select(chunk => chunk.Value), StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Whether a change stores exactly the bytes so far.</summary>
    public bool Matches(PutItem put) => put.Content is { } content
        ? put.Body is null && content.Sha256 == Sha256 && Matches(content)
        : put.Body is { } body && HasTag(body, new ETag(Sha256));

    public void Dispose()
    {
        _chunk.Dispose();
        _whole?.Dispose();
    }
}

/// <summary>Hashes an upload where it enters, before any other code reads it. It does not dispose its source.</summary>
/// <param name="source">The upload.</param>
/// <param name="announced">Its length, if the sender announced it.</param>
internal sealed class HashedUpload(Stream source, long? announced) : ForwardStream
{
    private readonly BodyDigest _digest = new(isUpload: true);
    private bool _hasEnded;

    /// <summary>Gets the ETag of the bytes so far.</summary>
    public ETag Tag => new(_digest.Sha256[..ETag.Length]);

    /// <summary>Gets a value indicating whether the upload was read to its end.</summary>
    public bool IsComplete => _hasEnded || _digest.Length == announced;

    /// <summary>Whether a change stores the whole upload, unaltered.</summary>
    public bool IsStoredBy(PutItem put) => IsComplete && _digest.Matches(put);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var read = await source.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        _digest.Append(buffer.Span[..read]);
        _hasEnded |= read == 0 && !buffer.IsEmpty;
        return read;
    }

    protected override void Dispose(bool disposing)
    {
        _digest.Dispose();
        base.Dispose(disposing);
    }
}
