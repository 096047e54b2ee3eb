using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Feeds;

namespace OrleansPim.Gateway.Dav.Rfc6578Sync;

/// <summary>The position up to which a client has synced a collection.</summary>
/// <param name="Epoch">The ledger's epoch.</param>
/// <param name="Sequence">The newest sequence that it has seen.</param>
/// <param name="LedgerSequence">
/// The ledger's sequence when the previous page was read, if more pages follow; 0 after the last page.
/// </param>
internal readonly record struct SyncToken(Guid Epoch, long Sequence, long LedgerSequence = 0)
{
    /// <summary>Whether the signature is invalid: the token was signed with another key or for another collection, or was altered.</summary>
    public bool IsUnproven { get; init; }

    /// <summary>The token for a collection's current state.</summary>
    public static SyncToken Of(SubscriberInfo subscriber, CollectionInfo collection) => new(collection.Origin?.Epoch ?? subscriber.Epoch, collection.Sequence);

    /// <summary>The token with which a client continues after a page.</summary>
    public static SyncToken After(SyncPage page) => new(page.Epoch, page.Sequence, page.HasMore ? page.LedgerSequence : 0);
}

/// <summary>Encodes sync tokens as signed URIs, and verifies that a token was issued for the same subscriber and collection.</summary>
/// <remarks>
/// Tokens are signed because a token that is ahead of the ledger counts as proof of data loss (rule L2), and a client must not be able to
/// forge that proof. Thread-safe.
/// </remarks>
internal sealed class SyncTokenCodec(IOptions<GatewayOptions> options)
{
    private const string Prefix = "urn:orleanspim:sync:";
    private const string PrefixOfLink = "urn:orleanspim:link:";
    private const byte Version = 1;

    // The format of a token that more pages follow. It also contains the ledger's sequence.
    private const byte VersionOfPage = 2;
    private const int SignedLength = 1 + 16 + sizeof(long);
    private const int SignedLengthOfPage = SignedLength + sizeof(long);
    private const int SignatureLength = 16;

    // Reaching this sequence would take a million changes a day for years, so an unverified token with a higher one is garbled.
    private const long MaximumSequence = 1L << 32;

    private readonly byte[] _key = Convert.FromBase64String(options.Value.SyncTokenKey);

    // After a declared total loss the key proves nothing, so the grain gets no fingerprint of it.
    private readonly long _fingerprint = options.Value.AfterTotalLoss
        ? 0
        : BinaryPrimitives.ReadInt64BigEndian(HMACSHA256.HashData(Convert.FromBase64String(options.Value.SyncTokenKey), "fingerprint"u8)) | 1;

    /// <summary>Builds the sync request for the grain.</summary>
    /// <param name="collection">The collection to sync.</param>
    /// <param name="since">The client's token; <see langword="null"/> on a first sync.</param>
    /// <param name="device">The device that sent the token.</param>
    /// <param name="limit">The page size, in changes.</param>
    /// <remarks>
    /// An unverified token is only a hint of the client's position, so its sequence is sent as AtLeast and not as Since. An older silo that ignores
    /// IsUnproven then lists all items and reports no removals.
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

    /// <summary>Reads a token even if its signature is invalid: it may have been signed with a key that was lost together with all data.</summary>
    /// <returns><see langword="null"/> if it is malformed or implausible. <see cref="SyncToken.IsUnproven"/> marks an invalid signature.</returns>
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

    // A share's token refers to the owner's ledger, and a feed's token to no ledger. They have their own prefix, so that no version of the gateway
    // compares them with the subscriber's own ledger and infers a loss.
    private static string PrefixOf(CollectionId collection) => ShareId.Of(collection) is null && !Feed.IsAddress(collection) ? Prefix : PrefixOfLink;

    private static bool IsPossible(long sequence) => sequence is >= 0 and < MaximumSequence;

    private void Sign(SubscriberId subscriber, CollectionId collection, ReadOnlySpan<byte> signed, Span<byte> signature)
    {
        // No part can contain a line feed, so different scopes never produce the same bytes.
        var scope = Encoding.UTF8.GetBytes($"{subscriber.Value}\n{(int)collection.Kind}\n{collection.Name}\n");
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(_key, [.. scope, .. signed], hash);
        hash[..signature.Length].CopyTo(signature);
    }
}
