using System.Runtime.CompilerServices;
using OrleansPim.Client.Checks;

namespace OrleansPim.Client;

/// <summary>Reads an item's body, which is inline or in chunks, for the library and the gateway. A missing or short chunk is always an error.</summary>
internal static class ContentReader
{
    /// <summary>Returns the bytes from a position within the body to the end of the chunk that contains it.</summary>
    public static async ValueTask<ReadOnlyMemory<byte>> ReadFromAsync(
        SubscriberClient subscriber, Item item, long position, CancellationToken cancellationToken)
    {
        if (item.Body is { } body)
            return body.AsMemory((int)position);
        var content = item.Info.Content ?? throw NoBody();
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(position, content.Length);
        var chunk = await ReadChunkAsync(subscriber, content, (int)(position / ContentReference.ChunkLength), cancellationToken).ConfigureAwait(false);
        return chunk.AsMemory((int)(position % ContentReference.ChunkLength));
    }

    /// <summary>Returns the chunks of content. The last one is yielded only after all were verified.</summary>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadChunksAsync(
        SubscriberClient subscriber, ContentReference content, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var digest = new BodyDigest(isUpload: false);
        for (var index = 0; digest.Length < content.Length; index++)
        {
            var chunk = await ReadChunkAsync(subscriber, content, index, cancellationToken).ConfigureAwait(false);
            digest.Append(chunk);
            yield return digest.Length < content.Length || digest.Matches(content) ? chunk : throw WrongBody(subscriber);
        }
    }

    /// <summary>Returns the whole body of an item.</summary>
    public static async ValueTask<byte[]> ReadAllAsync(SubscriberClient subscriber, Item item, CancellationToken cancellationToken)
    {
        var body = await ReadAllAsync(subscriber, item.Body, item.Info.Content, cancellationToken).ConfigureAwait(false);
        if (item.Body is null)
            subscriber.Observer?.Downloaded(item.Info, body);
        return item.Body is null || body.AsSpan().SequenceEqual(item.Body) ? body : throw WrongBody(subscriber);
    }

    /// <summary>Returns a whole body, which is compared with its reference after it was put together.</summary>
    public static async ValueTask<byte[]> ReadAllAsync(
        SubscriberClient subscriber, byte[]? inline, ContentReference? content, CancellationToken cancellationToken)
    {
        if (inline is not null)
            return inline;
        var body = await JoinAsync(subscriber, content ?? throw NoBody(), cancellationToken).ConfigureAwait(false);
        using var digest = new BodyDigest(isUpload: false);
        digest.Append(body);
        return digest.Matches(content) ? body : throw WrongBody(subscriber);
    }

    /// <summary>Reports that the bytes of a read are not those of the item.</summary>
    public static UnavailableException WrongBody(SubscriberClient subscriber) => subscriber.Fail(CheckKind.Body, "a body differs from the stored one");

    private static async Task<byte[]> JoinAsync(SubscriberClient subscriber, ContentReference content, CancellationToken cancellationToken)
    {
        if (content.Length <= ContentReference.ChunkLength)
            return await ReadChunkAsync(subscriber, content, 0, cancellationToken).ConfigureAwait(false);
        if (content.Length > Array.MaxLength - ContentReference.ChunkLength)
            throw new InvalidException(InvalidReason.TooLarge, $"An item of {content.Length} bytes does not fit into an array. Open it as a stream.");
        var whole = new byte[content.Length];
        for (var start = 0; start < whole.Length; start += ContentReference.ChunkLength)
            (await ReadChunkAsync(subscriber, content, start / ContentReference.ChunkLength, cancellationToken).ConfigureAwait(false)).CopyTo(whole, start);
        return whole;
    }

    private static async Task<byte[]> ReadChunkAsync(SubscriberClient subscriber, ContentReference content, int index, CancellationToken cancellationToken)
    {
        if (index >= content.Chunks.Count)
            throw new CorruptException($"Content {content.Sha256} has too few chunks for its {content.Length} bytes.");
        var chunk = await subscriber.ReadChunkAsync(content.Chunks[index], cancellationToken).ConfigureAwait(false)
            ?? throw new CorruptException($"Content {content.Sha256} is missing chunk {content.Chunks[index]}.");
        var expected = Math.Min(ContentReference.ChunkLength, content.Length - ((long)index * ContentReference.ChunkLength));
        return chunk.Length == expected
            ? chunk
            : throw new CorruptException($"Chunk {content.Chunks[index]} of content {content.Sha256} has {chunk.Length} bytes instead of {expected}.");
    }

    private static CorruptException NoBody() => new("An item has neither body nor content.");
}
