using System.Security.Cryptography;
using OrleansPim.Client.Uploads;

namespace OrleansPim.Client;

/// <summary>Cuts a stream into chunks and uploads them.</summary>
internal static class ContentWriter
{
    public static async Task<ContentReference> WriteAsync(SubscriberClient subscriber, RequestIdSource ids, Stream content, CancellationToken cancellationToken)
    {
        var upload = new TransientUpload(subscriber, ids);
        ContentReference? written = null;
        try
        {
            return written = await WriteAsync(subscriber, upload, content, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (written is null)
                await upload.CancelAsync().ConfigureAwait(false);
        }
    }

    private static async Task<ContentReference> WriteAsync(
        SubscriberClient subscriber, TransientUpload upload, Stream content, CancellationToken cancellationToken)
    {
        using var whole = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var chunks = new List<ChunkId>();
        long length = 0;
        var buffer = new byte[ContentReference.ChunkLength];
        while (true)
        {
            var read = await content.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken).ConfigureAwait(false);
            if (read == 0)
                break;
            length += read;
            if (length > ContentReference.LargestFile)
                throw new InvalidException(InvalidReason.TooLarge, $"Content is limited to {ContentReference.LargestFile} bytes.");
            whole.AppendData(buffer, 0, read);
            if (chunks.Count > 0)
                (CallContext.Current with { Upload = new UploadPosition(chunks[0], length - read) }).Enter();

            // The buffer is copied, because a grain in the same process receives the array itself, and the next read would overwrite it.
            chunks.Add(await subscriber.WriteChunkAsync(buffer.AsSpan(0, read).ToArray(), cancellationToken).ConfigureAwait(false));
            await upload.AdvanceAsync(chunks, length, isLast: false, cancellationToken).ConfigureAwait(false);
        }

        await upload.AdvanceAsync(chunks, length, isLast: true, cancellationToken).ConfigureAwait(false);
        return length == 0
            ? throw new InvalidException(InvalidReason.Content, "Empty content cannot be uploaded. Send it as an inline body.")
            : new ContentReference { Sha256 = Convert.ToHexStringLower(whole.GetHashAndReset()), Length = length, Chunks = chunks };
    }

    /// <summary>The reference that a body will have once it is uploaded.</summary>
    public static ContentReference Describe(byte[] body) => new()
    {
        Sha256 = Convert.ToHexStringLower(SHA256.HashData(body)),
        Length = body.Length,
        Chunks = [.. Cut(body).Select(chunk => new ChunkId(Convert.ToHexStringLower(SHA256.HashData(chunk.Span))))],
    };

    /// <summary>The chunks of a body.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Cut(byte[] body)
    {
        for (var start = 0; start < body.Length; start += ContentReference.ChunkLength)
            yield return body.AsMemory(start, Math.Min(ContentReference.ChunkLength, body.Length - start));
    }
}
