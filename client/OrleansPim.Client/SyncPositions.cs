using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Client;

/// <summary>Converts between the position strings of one collection and the grain's sync messages.</summary>
/// <remarks>
/// The grain takes a position ahead of its ledger as evidence of data loss and puts the subscriber on hold; through a share, that is the owner. Positions
/// therefore carry a MAC, and one that fails the check never reaches a silo.
/// </remarks>
internal sealed class SyncPositions(string? key, SubscriberId subscriber, CollectionId collection)
{
    /// <summary>What every front end tells a client whose position has expired.</summary>
    /// <remarks>A position is never called expired where that could hide a data loss, so an item that is not listed was deleted.</remarks>
    public const string AfterExpiry =
        "Sync again from the beginning, and keep the local copy until the last page. Then delete the local items that were not listed, "
        + "unless they have changes that were not sent yet.";

    private const byte Version = 1;
    private const int EpochAt = 1;
    private const int SinceAt = EpochAt + 16;
    private const int AtLeastAt = SinceAt + sizeof(long);
    private const int MacAt = AtLeastAt + sizeof(long);

    // The MAC has 15 bytes to make the length a multiple of three, so that no Base64 character has unused bits.
    private const int Length = MacAt + 15;

    private readonly byte[] _key = Encoding.UTF8.GetBytes(key ?? throw new InvalidOperationException(
        "Sync positions are signed. Set OrleansPim:PositionKey to a secret of at least 32 characters, the same on every instance of this front end."));

    /// <summary>Returns the request that continues from a position, or starts from the beginning if it is <see langword="null"/>.</summary>
    /// <exception cref="InvalidException"><see cref="InvalidReason.Position"/>.</exception>
    public SyncRequest ToRequest(string? position, DeviceId device)
    {
        var first = new SyncRequest { Collection = collection, Since = 0, Device = device };
        if (position is null)
            return first;
        Span<byte> bytes = stackalloc byte[Length];
        if (position.Length != Base64Url.GetEncodedLength(Length)
            || Base64Url.DecodeFromChars(position, bytes, out _, out var length) != OperationStatus.Done || length != Length || bytes[0] != Version)
        {
            throw new InvalidException(InvalidReason.Position, "The position is truncated or malformed.");
        }

        if (!CryptographicOperations.FixedTimeEquals(Sign(bytes[..MacAt]), bytes[MacAt..]))
        {
            throw new InvalidException(
                InvalidReason.Position, "The position was altered, belongs to another subscriber or collection, or was signed with another key.");
        }

        return first with
        {
            Epoch = new Guid(bytes[EpochAt..SinceAt]),
            Since = BinaryPrimitives.ReadInt64BigEndian(bytes[SinceAt..]),
            AtLeast = BinaryPrimitives.ReadInt64BigEndian(bytes[AtLeastAt..]),
        };
    }

    /// <summary>Returns the page for the caller. Every result other than a valid page is an exception, so that none can be mistaken for "no changes".</summary>
    public ChangePage ToPage(SyncPage? page) => page?.Token switch
    {
        null => throw Paging.NoCollection(collection),
        SyncTokenState.Valid => new ChangePage(page.Changes, page.Folders ?? [], Write(page), page.HasMore),
        SyncTokenState.TooOld => throw new InvalidException(InvalidReason.PositionExpired, $"The position has expired. {AfterExpiry}"),
        _ => throw new UnavailableException("The position is ahead of the stored data, which may be incomplete. Keep the local copy, and retry later."),
    };

    private string Write(SyncPage page)
    {
        Span<byte> bytes = stackalloc byte[Length];
        bytes[0] = Version;
        page.Epoch.TryWriteBytes(bytes[EpochAt..]);
        BinaryPrimitives.WriteInt64BigEndian(bytes[SinceAt..], page.Sequence);

        // Only the next page needs the ledger's sequence. Without it, the position stays the same while the collection does.
        BinaryPrimitives.WriteInt64BigEndian(bytes[AtLeastAt..], page.HasMore ? page.LedgerSequence : 0);
        Sign(bytes[..MacAt]).CopyTo(bytes[MacAt..]);
        return Base64Url.EncodeToString(bytes);
    }

    private ReadOnlySpan<byte> Sign(ReadOnlySpan<byte> fields)
    {
        // The fields have a fixed length and a subscriber id has no line feed, so different positions never sign the same bytes.
        byte[] signed = [.. fields, .. Encoding.UTF8.GetBytes($"position\n{subscriber.Value}\n{(int)collection.Kind}\n{collection.Name}")];
        return HMACSHA256.HashData(_key, signed).AsSpan(0, Length - MacAt);
    }
}
