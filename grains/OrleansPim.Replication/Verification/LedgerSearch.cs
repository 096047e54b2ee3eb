using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Verification;

/// <summary>Checks that all blobs that a ledger references exist: segments, indexes, snapshots with their chunks, and its current content.</summary>
/// <remarks>
/// Comparing regions cannot reveal a blob that all of them lack, so this search starts from the references. It loads the state as usual, and compares its
/// references with a listing, without reading content. Most ledgers have only a head, and cost one read.
/// Thread-safe.
/// </remarks>
internal sealed class LedgerSearch<TState>(LedgerSettings settings)
    where TState : class, ILedgerState<TState>
{
    /// <summary>States of at least this many stored bytes are opened one at a time.</summary>
    private const long LargeState = 8 * 1024 * 1024;

    private readonly AsyncLock _large = new();

    /// <summary>Finds the referenced blobs that no region has.</summary>
    /// <exception cref="QuorumUnavailableException">A region does not answer or has no vote, and may hold what the others lack.</exception>
    public async Task<LedgerLoss> FindAsync(LedgerId id, CancellationToken cancellationToken)
    {
        var before = await ReadNamesAsync(id, cancellationToken);
        if (await FindAbsentAsync(id, before, cancellationToken) is not { Count: > 0 } absent)
            return LedgerLoss.None;

        // Read the references again: an absent blob may have been garbage collected meanwhile.
        var after = await ReadNamesAsync(id, cancellationToken);
        return new LedgerLoss([.. absent.Where(after.Needed.Contains).Order()], [.. absent.Where(after.Past.Contains).Order()]);
    }

    /// <summary>Reads the present state without taking the leadership; <see langword="null"/> if there is none, or it is damaged.</summary>
    /// <exception cref="ReplicationException">The head cannot be read now.</exception>
    public async Task<TState?> ReadStateAsync(LedgerId id, CancellationToken cancellationToken) =>
        await settings.ReadHeadAsync(id, cancellationToken) is { } head ? await TryOpenAsync(settings.NewBlobs(id), head, cancellationToken) : null;

    private async Task<(HashSet<BlobKey> Needed, HashSet<BlobKey> Past)> ReadNamesAsync(LedgerId id, CancellationToken cancellationToken)
    {
        var keys = new LedgerKeys(id);
        if (await settings.ReadHeadAsync(id, cancellationToken) is not { } head)
        {
            // Provisioning activates the existence record last, so the head may have been created since the first read.
            return await new LedgerExistence(settings, id).ReadAsync(cancellationToken) == ExistenceStage.Active
                && await settings.ReadHeadAsync(id, cancellationToken) is null
                ? ([keys.Head.Key], [])
                : ([], []);
        }

        if (head.Sequence > 0)
            await new LedgerExistence(settings, id).KeepAsync(cancellationToken);
        var blobs = settings.NewBlobs(id);
        var history = head.DirectNames().ToHashSet();
        await AddIndexedAsync(blobs, head, history, cancellationToken);
        await AddChunksAsync(blobs, head, history, cancellationToken);
        return await TryOpenAsync(blobs, head, cancellationToken) is { } state
            ? ([.. state.Content.Select(keys.Content)], history)
            : (history, []);
    }

    // Large states are opened one at a time, because there is memory for only one that no request needs.
    private async Task<TState?> TryOpenAsync(LedgerBlobs blobs, LedgerHead head, CancellationToken cancellationToken)
    {
        var isLarge = head.ReplayLength + (head.Snapshots.Count > 0 ? head.Snapshots[^1].Length : 0) >= LargeState;
        if (isLarge)
            await _large.TakeAsync(cancellationToken);
        try
        {
            return await new LedgerReplay<TState>(blobs, head, settings.Logger).RunAsync(cancellationToken);
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            return null;
        }
        finally
        {
            if (isLarge)
                _large.Release();
        }
    }

    private static async Task AddIndexedAsync(LedgerBlobs blobs, LedgerHead head, HashSet<BlobKey> names, CancellationToken cancellationToken)
    {
        for (var index = head.Index; index is not null;)
        {
            var hash = BlobHash.Of(index.Sha256);
            names.Add(blobs.Keys.Index(hash));
            if (await TryReadAsync(blobs, blobs.Keys.Index(hash), hash, cancellationToken) is not { } blob)
                return;
            var record = LedgerBlobs.ParseIndex(blob);
            names.UnionWith(record.Segments.Select(segment => blobs.Keys.Segment(BlobHash.Of(segment.Sha256))));
            index = record.Previous;
        }
    }

    private static async Task AddChunksAsync(LedgerBlobs blobs, LedgerHead head, HashSet<BlobKey> names, CancellationToken cancellationToken)
    {
        foreach (var hash in head.Snapshots.Concat(head.Moments).Where(QuickLossCheck.HasChunks).Select(snapshot => BlobHash.Of(snapshot.Sha256)))
        {
            if (await TryReadAsync(blobs, blobs.Keys.Snapshot(hash), hash, cancellationToken) is { } blob)
                names.UnionWith(QuickLossCheck.ChunksOf(blobs.Keys, blob));
        }
    }

    private static async Task<ReadOnlyMemory<byte>?> TryReadAsync(LedgerBlobs blobs, BlobKey key, BlobHash hash, CancellationToken cancellationToken)
    {
        try
        {
            return await blobs.Blobs.TryReadAsync(key, hash, cancellationToken);
        }
        catch (CorruptReplicasException)
        {
            // The blob is damaged in all regions, which the deep scrub reports.
            return null;
        }
    }

    private async Task<HashSet<BlobKey>> FindAbsentAsync(
        LedgerId id, (HashSet<BlobKey> Needed, HashSet<BlobKey> Past) names, CancellationToken cancellationToken)
    {
        var absent = names.Needed.Union(names.Past).ToHashSet();
        foreach (var region in settings.Regions.Regions)
        {
            if (absent.Count == 0 || absent.Contains(new LedgerKeys(id).Head.Key))
                break;
            if (!region.Standing.HasVote)
                throw new QuorumUnavailableException(
                    $"Region {region.Name} currently has no vote, and may have data that other regions are missing: {region.Standing.Reason}");
            var there = new Dictionary<BlobKey, BlobInfo>();
            foreach (var prefix in absent.Select(key => key.Value[..(key.Value.IndexOf('/', StringComparison.Ordinal) + 1)]).Distinct())
                await LedgerListing.ReadAsync(settings, region, $"{prefix}{id.Value}/", there, cancellationToken);
            absent.ExceptWith(there.Keys);
        }

        return absent;
    }
}

/// <summary>The blobs that one ledger references and no region has.</summary>
/// <param name="Needed">The blobs that its current state needs.</param>
/// <param name="Past">The blobs that only its history needs.</param>
internal sealed record LedgerLoss(IReadOnlyList<BlobKey> Needed, IReadOnlyList<BlobKey> Past)
{
    /// <summary>Nothing is missing.</summary>
    public static LedgerLoss None { get; } = new([], []);

    /// <summary>Whether something is missing.</summary>
    public bool IsAny => Needed.Count + Past.Count > 0;

    /// <summary>Whether the current state can be loaded, and lacks at most parts of photos and long items.</summary>
    public bool NeedsOnlyContent => Needed.All(key => key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal));
}
