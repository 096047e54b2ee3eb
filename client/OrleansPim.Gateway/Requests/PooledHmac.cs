using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace OrleansPim.Gateway.Requests;

/// <summary>HMAC-SHA-256 under one key. Setting up its context takes longer than hashing a token, so contexts are reused. Thread-safe.</summary>
internal sealed class PooledHmac(byte[] key)
{
    private readonly ConcurrentBag<IncrementalHash> _idle = [];

    public void Compute(ReadOnlySpan<byte> content, Span<byte> hash)
    {
        var hmac = _idle.TryTake(out var idle) ? idle : IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key);
        hmac.AppendData(content);
        hmac.GetHashAndReset(hash);
        _idle.Add(hmac);
    }
}
