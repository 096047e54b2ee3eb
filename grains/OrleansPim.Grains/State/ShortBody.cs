using Google.Protobuf;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Grains.State;

/// <summary>
/// Handles bodies of up to <see cref="PutItem.MaximumInlineLength"/> bytes. Such a body is inline, or one content chunk if the subscriber exceeds
/// <see cref="SubscriberLimits.InlineBytes"/>. A read returns it with the item in both cases. Pure.
/// </summary>
internal static class ShortBody
{
    /// <summary>A body under 256 bytes stays inline, since a content reference would be as large.</summary>
    public const int MinimumContentLength = 256;

    /// <summary>The bytes that the body adds to a response; 0 for a long body, which is fetched separately.</summary>
    public static long LengthOf(StoredItem item) => item is { Content.Chunks.Count: 1, Length: <= PutItem.MaximumInlineLength } ? item.Length : item.Body.Length;

    /// <summary>Whether the item's short body is stored as content, and not loaded yet.</summary>
    public static bool IsMissing(Item? item) => item is { Body: null, Info: { Content.Chunks.Count: 1, Length: <= PutItem.MaximumInlineLength } };

    /// <summary>Whether the body is inline and long enough to become content.</summary>
    public static bool MayMoveOut(StoredItem item) => item.Body.Length >= MinimumContentLength;

    /// <summary>Replaces the inline body by a content reference, in a copy. The content must be on a quorum before an entry references it.</summary>
    public static StoredItem ToContent(StoredItem item)
    {
        var hash = BlobHash.Of(item.Body.Span).ToByteString();
        var next = item.Clone();
        next.Body = ByteString.Empty;
        next.Content = new StoredContent { Sha256 = hash, Chunks = { hash } };
        return next;
    }
}
