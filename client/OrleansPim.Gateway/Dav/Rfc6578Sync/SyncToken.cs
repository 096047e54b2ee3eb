using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Feeds;

namespace OrleansPim.Gateway.Dav.Rfc6578Sync;

/// <summary>How far a client has seen a collection.</summary>
/// <param name="Epoch">The ledger's epoch.</param>
/// <param name="Sequence">The newest sequence that it has seen.</param>
/// <param name="LedgerSequence">
/// How far the ledger had come where the page before was read, if more pages follow; 0 after the last one.
/// </param>
internal readonly record struct SyncToken(Guid Epoch, long Sequence, long LedgerSequence = 0)
{
    /// <summary>Whether its signature does not fit: made under another key, for another collection, or changed on its way.</summary>
    public bool IsUnproven { get; init; }

    /// <summary>That of somebody who has seen a collection as it is.</summary>
    public static SyncToken Of(SubscriberInfo subscriber, CollectionInfo collection) => new(collection.Origin?.Epoch ?? subscriber.Epoch, collection.Sequence);

    /// <summary>What to pass for the page that follows.</summary>
    public static SyncToken After(SyncPage page) => new(page.Epoch, page.Sequence, page.HasMore ? page.LedgerSequence : 0);
}

/// <summary>Writes sync tokens as URIs, and tells those that it wrote for the same subscriber and collection from all others.</summary>
/// <remarks>
/// The signature matters because a token ahead of the ledger is taken as proof that data was lost (the amnesia guard):
/// nobody may forge that proof. Thread-safe.
/// </remarks>
internal sealed class SyncTokenCodec(IOptions<GatewayOptions> options)
{
    private const string Prefix = "urn:orleanspim:sync:";
    private const string PrefixOfLink = "urn:orleanspim:link:";
    private const byte Version = 1;

    // Of a page that others follow: says in addition how far the ledger had come.
    private const byte VersionOfPage = 2;
    private const int SignedLength = 1 + 16 + sizeof(long);
    private const int SignedLengthOfPage = SignedLength + sizeof(long);
    private const int SignatureLength = 16;

    // No subscriber changes something a million times a day for years: what says so was garbled.
    private const long MaximumSequence = 1L << 32;

    private readonly byte[] _key = Convert.FromBase64String(options.Value.SyncTokenKey);

    // After a declared total loss the key proves nothing, so the grain is told none.
    private readonly long _fingerprint = options.Value.AfterTotalLoss
        ? 0
        : BinaryPrimitives.ReadInt64BigEndian(HMACSHA256.HashData(Convert.FromBase64String(options.Value.SyncTokenKey), "fingerprint"u8)) | 1;

    /// <summary>What to ask the ledger.</summary>
    /// <param name="collection">Which collection.</param>
    /// <param name="since">The client's token; <see langword="null"/> on a first sync.</param>
    /// <param name="device">Whose token it is.</param>
    /// <param name="limit">How many changes end a page.</param>
    /// <remarks>
    /// What is not proven is only a hint of how far somebody was, and no place to go on from: a silo of a release that does not know the
    /// difference tells everything from the beginning, and removes nothing.
    /// </remarks>
    public SyncRequest ToRequest(CollectionId collection, SyncToken? since, DeviceId? device, int limit) => new()
    {
        Collection = collection,
        Since = since is { IsUnproven: false } proven ? proven.Sequence : 0,
        Epoch = since?.Epoch,
        AtLeast = since is { IsUnproven: true } hint ? Math.Max(hint.Sequence, hint.LedgerSequence) : since?.LedgerSequence ?? 0,
        IsUnproven = since?.IsUnproven ?? false,
        TokenKey = _fingerprint,
        Device = device,
        Limit = limit,
    };

    /// <summary>Writes a token.</summary>
    public string Write(SubscriberId subscriber, CollectionId collection, SyncToken token)
    {
        var isPage = token.LedgerSequence > 0;
        var length = isPage ? SignedLengthOfPage : SignedLength;
        Span<byte> bytes = stackalloc byte[length + SignatureLength];
        bytes[0] = isPage ? VersionOfPage : Version;
        token.Epoch.TryWriteBytes(bytes[1..]);
        BinaryPrimitives.WriteInt64BigEndian(bytes[17..], token.Sequence);
        if (isPage)
            BinaryPrimitives.WriteInt64BigEndian(bytes[SignedLength..], token.LedgerSequence);
        Sign(subscriber, collection, bytes[..length], bytes[length..]);
        return PrefixOf(collection) + Base64Url.EncodeToString(bytes);
    }

    /// <summary>Reads a token.</summary>
    /// <returns><see langword="null"/> if it is malformed, forged, or another collection's.</returns>
    public SyncToken? Read(SubscriberId subscriber, CollectionId collection, string text) =>
        ReadAny(subscriber, collection, text) is { IsUnproven: false } token ? token : null;

    /// <summary>Reads a token that we may have written under another key, which is lost when everything is.</summary>
    /// <returns><see langword="null"/> if no key makes a token of it; otherwise <see cref="SyncToken.IsUnproven"/> tells whether it is ours.</returns>
    public SyncToken? ReadAny(SubscriberId subscriber, CollectionId collection, string text)
    {
        var prefix = PrefixOf(collection);
        Span<byte> buffer = stackalloc byte[SignedLengthOfPage + SignatureLength];
        if (!text.StartsWith(prefix, StringComparison.Ordinal)
            || text.Length > prefix.Length + Base64Url.GetEncodedLength(buffer.Length)
            || Base64Url.DecodeFromChars(text.AsSpan(prefix.Length), buffer, out _, out var length) != OperationStatus.Done)
        {
            return null;
        }

        var bytes = buffer[..length];
        var signed = length - SignatureLength;
        if ((signed, length > 0 ? bytes[0] : 0) is not ((SignedLength, Version) or (SignedLengthOfPage, VersionOfPage)))
            return null;
        Span<byte> expected = stackalloc byte[SignatureLength];
        Sign(subscriber, collection, bytes[..signed], expected);
        var token = new SyncToken(
            new Guid(bytes.Slice(1, 16)),
            BinaryPrimitives.ReadInt64BigEndian(bytes[17..]),
            signed == SignedLengthOfPage ? BinaryPrimitives.ReadInt64BigEndian(bytes[SignedLength..]) : 0);
        if (CryptographicOperations.FixedTimeEquals(expected, bytes[signed..]))
            return token;
        return IsPossible(token.Sequence) && IsPossible(token.LedgerSequence) && token.Epoch != Guid.Empty ? token with { IsUnproven = true } : null;
    }

    // That of a link speaks of another person's ledger, that of a feed of none. Taken for one of the subscriber's own, by whatever release, it would prove a loss.
    private static string PrefixOf(CollectionId collection) => ShareId.Of(collection) is null && !Feed.IsAddress(collection) ? Prefix : PrefixOfLink;

    private static bool IsPossible(long sequence) => sequence is >= 0 and < MaximumSequence;

    private void Sign(SubscriberId subscriber, CollectionId collection, ReadOnlySpan<byte> signed, Span<byte> signature)
    {
        // A line feed can be in none of the parts, so that no two triples sign the same bytes.
        var scope = Encoding.UTF8.GetBytes($"{subscriber.Value}\n{(int)collection.Kind}\n{collection.Name}\n");
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(_key, [.. scope, .. signed], hash);
        hash[..signature.Length].CopyTo(signature);
    }
}
