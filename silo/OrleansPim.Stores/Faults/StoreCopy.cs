using System.Collections.Concurrent;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Faults;

/// <summary>For fault injection: wipes a store, or takes an in-memory copy of it and later rolls the store back to that copy.</summary>
/// <param name="store">The underlying store, without any wrapper.</param>
/// <param name="restored">Records the versions of the restored blobs.</param>
/// <remarks>Not thread-safe. Other callers may use the store meanwhile, so a concurrent write may survive, as it might when a disk is swapped.</remarks>
internal sealed class StoreCopy(IRegionStore store, RestoredVersions restored)
{
    /// <summary>The largest copy in bytes, which is limited because it is kept in memory.</summary>
    public const long MaximumLength = 256L * 1024 * 1024;

    /// <summary>The most attempts to delete or restore a blob that is written concurrently.</summary>
    private const int MaximumAttempts = 20;

    private const int PageSize = 1_000;

    /// <summary>How many blobs are handled at once. The copy must be fast to approximate one point in time, and so must the rollback.</summary>
    private const int Lanes = 16;

    private readonly ConcurrentDictionary<BlobKey, Blob> _blobs = new();
    private long _length;

    /// <summary>Every key that the store holds now.</summary>
    public async Task<IReadOnlyList<BlobKey>> ListAsync(CancellationToken cancellationToken) =>
        [.. (await ListVersionsAsync(cancellationToken).ConfigureAwait(false)).Keys];

    /// <summary>Takes the copy.</summary>
    /// <exception cref="InvalidOperationException">It would be over <see cref="MaximumLength"/>.</exception>
    public async Task TakeAsync(CancellationToken cancellationToken)
    {
        await ForEachAsync(await ListAsync(cancellationToken).ConfigureAwait(false), async (key, token) =>
        {
            if (await store.ReadAsync(key, token).ConfigureAwait(false) is not { } blob)
                return;
            if (Interlocked.Add(ref _length, blob.Content.Length) > MaximumLength)
                throw new InvalidOperationException($"The store holds over {MaximumLength} bytes, which is too much to copy for a rollback.");
            _blobs[key] = blob with { Version = restored.Show(key, blob.Version) };
        }, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes everything, the marker first: half an emptied store must not look like a whole one.</summary>
    public async Task WipeAsync(CancellationToken cancellationToken)
    {
        await DeleteAsync(StoreMarker.Key, cancellationToken).ConfigureAwait(false);
        await ForEachAsync(await ListAsync(cancellationToken).ConfigureAwait(false), DeleteAsync, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Rolls the store back to the copy: deletes newer blobs, and rewrites changed or deleted ones.</summary>
    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        var present = await ListVersionsAsync(cancellationToken).ConfigureAwait(false);
        var changed = present.Keys.Union(_blobs.Keys).Where(key =>
            !present.TryGetValue(key, out var version) || !_blobs.TryGetValue(key, out var old) || restored.Show(key, version) != old.Version);
        await ForEachAsync(
            [.. changed],
            (key, token) => _blobs.TryGetValue(key, out var old) ? RestoreAsync(key, old, token) : DeleteAsync(key, token),
            cancellationToken).ConfigureAwait(false);
    }

    // The workers start on the calling thread. With a store that completes synchronously, all work is done when this returns.
    private static Task ForEachAsync(IReadOnlyList<BlobKey> keys, Func<BlobKey, CancellationToken, Task> act, CancellationToken cancellationToken)
    {
        var next = -1;
        return Task.WhenAll(Enumerable.Range(0, Lanes).Select(_ => RunAsync()));

        async Task RunAsync()
        {
            for (var index = Interlocked.Increment(ref next); index < keys.Count; index = Interlocked.Increment(ref next))
                await act(keys[index], cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<Dictionary<BlobKey, BlobVersion>> ListVersionsAsync(CancellationToken cancellationToken)
    {
        var versions = new Dictionary<BlobKey, BlobVersion>();
        await foreach (var blob in store.ListAllAsync(string.Empty, PageSize, cancellationToken).ConfigureAwait(false))
            versions[blob.Key] = blob.Version;

        // The pulse (a counter for rollback detection) is part of the store, but appears in no listing.
        if (store.KeepsVersions && await store.ReadAsync(IRegionStore.Pulse, cancellationToken).ConfigureAwait(false) is { } pulse)
            versions[IRegionStore.Pulse] = pulse.Version;
        return versions;
    }

    private async Task DeleteAsync(BlobKey key, CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt <= MaximumAttempts; attempt++)
        {
            if (await store.ReadAsync(key, cancellationToken).ConfigureAwait(false) is not { } blob
                || await store.TryDeleteAsync(key, blob.Version, cancellationToken).ConfigureAwait(false))
            {
                return;
            }
        }
    }

    private async Task RestoreAsync(BlobKey key, Blob old, CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt <= MaximumAttempts; attempt++)
        {
            var present = await store.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            if (present is { } blob && restored.Show(key, blob.Version) == old.Version)
                return;
            if (await store.TryWriteAsync(key, old.Content, present?.Version, cancellationToken).ConfigureAwait(false) is { } version)
            {
                restored.Add(key, old.Version, version);
                return;
            }
        }
    }
}

/// <summary>Makes restored blobs show the versions that they had in the copy, as on a restored disk.</summary>
/// <remarks>
/// The underlying store never reuses a version, so a restored blob has a new one there. Callers see the old one until the next write. Thread-safe.
/// </remarks>
internal sealed class RestoredVersions
{
    private readonly ConcurrentDictionary<BlobKey, (BlobVersion Shown, BlobVersion Actual)> _restored = new();

    /// <summary>Records a restored blob.</summary>
    /// <param name="key">The blob's key.</param>
    /// <param name="shown">Its version in the copy.</param>
    /// <param name="actual">Its version in the store.</param>
    public void Add(BlobKey key, BlobVersion shown, BlobVersion actual) => _restored[key] = (shown, actual);

    /// <summary>Translates the store's version to the one that callers see.</summary>
    public BlobVersion Show(BlobKey key, BlobVersion actual) =>
        _restored.TryGetValue(key, out var restored) && restored.Actual == actual ? restored.Shown : actual;

    /// <summary>Translates a caller's version to the store's.</summary>
    public BlobVersion Find(BlobKey key, BlobVersion shown) =>
        _restored.TryGetValue(key, out var restored) && restored.Shown == shown ? restored.Actual : shown;
}
