using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Options;

namespace OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;

/// <summary>Remembers verified credentials, so that throttled password guessing locks no known device out. Optionally, it also saves grain calls.</summary>
/// <remarks>
/// Thread-safe. Only correct passwords are remembered. The grain still checks the credential of each call. Only on a silo before 0.6.0 can a revoked
/// password still read, for <see cref="GatewayOptions.AuthenticationCacheDuration"/>.
/// </remarks>
internal sealed class AuthenticationCache(IOptions<GatewayOptions> options, TimeProvider time) : IKnownCallers
{
    /// <summary>The most credentials remembered at once, however large the budget is.</summary>
    public const int MaximumEntries = 65_536;

    /// <summary>How often in a minute a password of a suspended account is sent to the grain. A device that obeys Retry-After stays below it.</summary>
    private const int SuspendedChecks = 5;

    private static readonly TimeSpan ActiveTime = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<CredentialFingerprint, Entry> _entries = new();
    private readonly KeyedCounter<CredentialFingerprint> _suspended = new(TimeSpan.FromMinutes(1), MaximumEntries / 8, time);
    private readonly Lock _makingRoom = new();
    private readonly int _capacity = (int)Math.Clamp(CacheBudget.Of(options.Value).Credentials / CacheBudget.EntryOverhead, 4, MaximumEntries);
    private readonly TimeSpan _duration = options.Value.AuthenticationCacheDuration;

    /// <summary>Who these credentials belong to, if that was confirmed recently.</summary>
    public AuthenticatedDevice? Find(CredentialFingerprint fingerprint) =>
        _entries.TryGetValue(fingerprint, out var entry) && IsFresh(entry) ? entry.Device : null;

    /// <summary>The device that these credentials were last confirmed for, however long ago that was.</summary>
    public AuthenticatedDevice? FindFormer(CredentialFingerprint fingerprint) => _entries.TryGetValue(fingerprint, out var entry) ? entry.Device : null;

    /// <inheritdoc/>
    SubscriberId? IKnownCallers.Find(HttpContext http)
    {
        var header = http.Request.Headers.Authorization.ToString();
        return header.Length is > 0 and <= BasicCredentials.MaximumLength ? FindFormer(CredentialFingerprint.Of(header))?.Subscriber : null;
    }

    /// <summary>Whether these credentials were confirmed so recently that their device is still in the middle of a sync.</summary>
    public bool IsActive(CredentialFingerprint fingerprint) =>
        _entries.TryGetValue(fingerprint, out var entry) && time.GetElapsedTime(entry.ConfirmedAt) < ActiveTime;

    /// <summary>Notes that the grain confirmed the credentials just now.</summary>
    public void Add(CredentialFingerprint fingerprint, AuthenticatedDevice device)
    {
        // Counting takes all locks of the dictionary, so it is done for new entries only.
        if (!_entries.ContainsKey(fingerprint) && _entries.Count >= _capacity)
            MakeRoom();
        _entries[fingerprint] = new Entry(device, time.GetTimestamp());
    }

    /// <summary>Notes that the grain denied the credentials.</summary>
    public void Remove(CredentialFingerprint fingerprint) => _entries.TryRemove(fingerprint, out _);

    /// <summary>Notes that the grain refused the credentials because their account is suspended.</summary>
    public void AddSuspended(CredentialFingerprint fingerprint) => _suspended.Add(fingerprint);

    /// <summary>Whether that happened so often in this minute that the grain is not asked again.</summary>
    public bool IsSuspended(CredentialFingerprint fingerprint) => _suspended.CountOf(fingerprint) >= SuspendedChecks;

    private bool IsFresh(Entry entry) => time.GetElapsedTime(entry.ConfirmedAt) < _duration;

    // Evicts the least recently confirmed quarter at once, so that the sort is seldom needed.
    private void MakeRoom()
    {
        lock (_makingRoom)
        {
            if (_entries.Count < _capacity)
                return;
            foreach (var (fingerprint, _) in _entries.ToArray().OrderBy(pair => pair.Value.ConfirmedAt).Take(_capacity / 4))
                _entries.TryRemove(fingerprint, out _);
        }
    }

    private readonly record struct Entry(AuthenticatedDevice Device, long ConfirmedAt);
}

/// <summary>A keyed hash of an <c>Authorization</c> header, so that the cache never holds a password.</summary>
/// <param name="High">The first half of a keyed hash.</param>
/// <param name="Low">The second half.</param>
internal readonly record struct CredentialFingerprint(ulong High, ulong Low)
{
    /// <summary>Random for each process, so that a memory dump of one says nothing about another.</summary>
    private static readonly byte[] Key = RandomNumberGenerator.GetBytes(HMACSHA256.HashSizeInBytes);

    public static CredentialFingerprint Of(string header)
    {
        Span<byte> text = stackalloc byte[BasicCredentials.MaximumLength * 3];
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(Key, text[..Encoding.UTF8.GetBytes(header, text)], hash);
        return new(BinaryPrimitives.ReadUInt64LittleEndian(hash), BinaryPrimitives.ReadUInt64LittleEndian(hash[8..]));
    }
}
