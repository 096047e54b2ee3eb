using System.Runtime.CompilerServices;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Items;

/// <summary>Writes and reads the chunks of one subscriber's content, and checks them before an entry references them.</summary>
/// <remarks>
/// <para>A chunk is stored without a frame, and its name is the SHA-256 of exactly the caller's bytes.</para>
/// <para>
/// Invariant: every chunk in <c>_stored</c> was seen on a quorum after the head had counted <c>_storedAt</c> condemnations. The garbage collector
/// deletes only condemned blobs, so the set saves a check only for a caller that has read the same count. The ledger refuses that caller's entry if the
/// count has changed since (<see cref="EntryDraft.CondemnationsSeen"/>), and rewrites a chunk that was already condemned.
/// </para>
/// <para>A check also counts only for the stores that voted when it began, because a rebuilt store votes before it has its content again.</para>
/// </remarks>
internal sealed class ContentChunks(LedgerBlobs blobs)
{
    /// <summary>The most chunks that are remembered as checked: twice those of the longest content.</summary>
    public const int MaximumRemembered = 2 * (int)(ContentReference.LargestFile / ContentReference.ChunkLength);

    private readonly HashSet<(BlobHash Chunk, int Voters)> _stored = [];
    private long _storedAt;

    /// <summary>Whether a request references content.</summary>
    public static bool IsNamedBy(ChangeRequest request) => request.Changes.Any(change => change is PutItem { Content: not null });

    /// <summary>The length of the content that a request references, in bytes.</summary>
    public static long LengthIn(ChangeRequest request)
    {
        long length = 0;
        foreach (var change in request.Changes)
            length += change is PutItem { Content: { } content } ? content.Length : 0;
        return length;
    }

    /// <summary>Puts a chunk on a quorum of regions.</summary>
    /// <param name="chunk">1 byte to <see cref="ContentReference.ChunkLength"/>.</param>
    /// <param name="condemnationsSeen">The head's count of condemnations, read before this call.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<ChunkId> WriteAsync(byte[] chunk, long condemnationsSeen, CancellationToken cancellationToken)
    {
        if (chunk is not { Length: > 0 and <= ContentReference.ChunkLength })
            throw new InvalidException(InvalidReason.Content, $"A chunk must have 1 to {ContentReference.ChunkLength} bytes.");
        var (hash, voters) = (BlobHash.Of(chunk), blobs.Blobs.VoteDigest);
        await blobs.Blobs.WriteAsync(blobs.Keys.Content(hash), chunk, cancellationToken);
        Remember(hash, voters, condemnationsSeen);
        return new ChunkId(hash.ToString());
    }

    /// <summary>Reads a chunk; <see langword="null"/> if this subscriber never stored it.</summary>
    public async Task<byte[]?> ReadAsync(ChunkId chunk, CancellationToken cancellationToken)
    {
        var hash = Parse(chunk);
        return await blobs.Blobs.TryReadAsync(blobs.Keys.Content(hash), hash, cancellationToken) is { } content ? content.ToArray() : null;
    }

    /// <summary>Ensures that all chunks of a request are on a quorum. Call it before the request is decided.</summary>
    /// <remarks>
    /// The chunks of an upload in the committed state need no check, so the last step takes no request for each chunk. They were on a quorum of the same
    /// voters when an entry named them, and the head has referenced them ever since (the invariant of <c>GarbageCollector</c>).
    /// </remarks>
    /// <param name="request">The request.</param>
    /// <param name="committed">The committed state, read after <paramref name="condemnationsSeen"/>.</param>
    /// <param name="condemnationsSeen">The head's count of condemnations, read before this call.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="InvalidException">A chunk was never stored, or was deleted as garbage.</exception>
    public Task EnsureAsync(ChangeRequest request, SubscriberState committed, long condemnationsSeen, CancellationToken cancellationToken)
    {
        return EnsureAsync(request.Changes.OfType<PutItem>().SelectMany(FindUnchecked), condemnationsSeen, cancellationToken);

        IEnumerable<BlobHash> FindUnchecked(PutItem put) => (put.Content?.Chunks ?? []).Select(Parse) is var named
            && UploadTable.FindEndedBy(committed, put) is { Voters: not 0 } upload && upload.Voters == blobs.Blobs.VoteDigest
                ? named.Except(UploadTable.ChunksOf(upload))
                : named;
    }

    /// <summary>Ensures that chunks are on a quorum.</summary>
    /// <exception cref="InvalidException">A chunk was never stored, or was deleted as garbage.</exception>
    public async Task EnsureAsync(IEnumerable<BlobHash> chunks, long condemnationsSeen, CancellationToken cancellationToken)
    {
        await foreach (var hash in FindGoneAsync(chunks, condemnationsSeen, cancellationToken))
        {
            throw new InvalidException(
                InvalidReason.ContentMissing, $"Chunk {hash} was not uploaded, or was garbage-collected because no item referred to it. Upload it again.");
        }
    }

    /// <summary>Returns the chunks that no region has, and ensures that the others are on a quorum.</summary>
    public async IAsyncEnumerable<BlobHash> FindGoneAsync(
        IEnumerable<BlobHash> chunks, long condemnationsSeen, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var voters = blobs.Blobs.VoteDigest;
        foreach (var group in chunks.Where(hash => _storedAt != condemnationsSeen || !_stored.Contains((hash, voters))).Chunk(InlineBodies.Concurrency))
        {
            var areStored = await Task.WhenAll(group.Select(hash => TryEnsureAsync(hash, voters, condemnationsSeen, cancellationToken)));
            foreach (var hash in group.Where((_, index) => !areStored[index]))
                yield return hash;
        }
    }

    private async Task<bool> TryEnsureAsync(BlobHash hash, int voters, long condemnationsSeen, CancellationToken cancellationToken)
    {
        var isStored = await blobs.Blobs.EnsureAsync(blobs.Keys.Content(hash), hash, cancellationToken);
        if (isStored)
            Remember(hash, voters, condemnationsSeen);
        return isStored;
    }

    /// <exception cref="InvalidException">The id is malformed.</exception>
    public static BlobHash Parse(ChunkId chunk) => BlobHash.TryParse(chunk.Value, out var hash)
        ? hash
        : throw new InvalidException(InvalidReason.Content, "A chunk hash must be 64 lower-case hexadecimal digits.");

    private void Remember(BlobHash hash, int voters, long condemnationsSeen)
    {
        if (condemnationsSeen < _storedAt)
            return;

        // Clearing is always safe: it only causes another check.
        if (condemnationsSeen > _storedAt || _stored.Count >= MaximumRemembered)
            _stored.Clear();
        _storedAt = condemnationsSeen;
        _stored.Add((hash, voters));
    }
}
