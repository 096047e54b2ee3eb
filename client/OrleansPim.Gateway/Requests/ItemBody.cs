using System.IO.Pipelines;

namespace OrleansPim.Gateway.Requests;

/// <summary>Gets at an item's body, which is inline or in chunks.</summary>
internal static class ItemBody
{
    /// <summary>The server copies what is written, so a chunk is written in slices of this many bytes.</summary>
    private const int SliceLength = 64 * 1024;

    /// <summary>The memory that <see cref="CopyAsync"/> holds for an item, in bytes.</summary>
    public static long BytesToCopy(ItemInfo item) => Math.Min(item.Length, ContentReference.ChunkLength);

    /// <summary>Sends a part of the body, holding one chunk in memory.</summary>
    public static async Task CopyAsync(
        PipeWriter output, SubscriberClient subscriber, Item item, long start, long length, CancellationToken cancellationToken)
    {
        if (item.Body is { } body)
        {
            await output.WriteAsync(body.AsMemory((int)start, (int)length), cancellationToken);
            return;
        }
        while (length > 0)
        {
            var rest = await ContentReader.ReadFromAsync(subscriber, item, start, cancellationToken);
            var part = (int)Math.Min(rest.Length, length);
            for (var sent = 0; sent < part; sent += SliceLength)
                await output.WriteAsync(rest[sent..Math.Min(sent + SliceLength, part)], cancellationToken);
            start += part;
            length -= part;
        }
    }

    /// <summary>The whole body for a listing, which one damaged item must not fail.</summary>
    /// <returns><see langword="null"/> if the body is damaged everywhere: to be answered as trouble of ours, never left out.</returns>
    public static async ValueTask<ReadOnlyMemory<byte>?> TryReadAsync(SubscriberClient subscriber, Item item, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadAsync(subscriber, item, cancellationToken);
        }
        catch (CorruptException)
        {
            return null;
        }
    }

    /// <summary>The whole body; for contacts and calendar objects, whose length is limited.</summary>
    public static async ValueTask<ReadOnlyMemory<byte>> ReadAsync(SubscriberClient subscriber, Item item, CancellationToken cancellationToken) =>
        await ContentReader.ReadAllAsync(subscriber, item, cancellationToken);
}
