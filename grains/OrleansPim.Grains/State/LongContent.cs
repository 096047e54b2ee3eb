using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Content whose list of chunks exceeds an ordinary entry. An entry may name one such list beyond its usual length. Pure.</summary>
internal static class LongContent
{
    /// <summary>The bytes that an item takes in an entry beyond the usual limit.</summary>
    public static int LengthIn(StoredItem? item) =>
        item is { Length: > ContentReference.MaximumLengthBeforeFinalizing, Content: { } content } ? content.CalculateSize() : 0;

    /// <summary>What an item's list of chunks adds to a page, in bytes on the heap. A page of videos must stay as small as one of contacts.</summary>
    public static long PageBytesOf(int chunks) => chunks > 16 ? chunks * 160L : 0;
}
