using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Reads every immutable blob in a key range of one store, and replaces those that do not match their hash.</summary>
/// <remarks>
/// A listing does not show a flipped bit, and damage must be found while an intact copy is left. Records of registers are checked by the comparison of
/// the regions, and are read here only for a <see cref="BlobConversion"/>. One cycle visits the keys once, and remembers only its cursor. A blob that is
/// written behind the cursor belongs to the next cycle. One call at a time.
/// </remarks>
internal sealed class DeepScrub(Region region, RegionSet regions, RepairContext context, KeyRange range = default)
{
    /// <summary>The number of concurrent reads. Each mostly waits for the store, but more would delay other requests.</summary>
    public const int Lanes = 8;

    /// <summary>How many blobs in a row may time out, or stay unreadable although they were overwritten, before the store counts as failing.</summary>
    private const int MaximumUnreadableInARow = 2 * Lanes;

    // A set, because a page may be read again. Beyond its limit the count is a lower bound.
    private readonly ConcurrentDictionary<BlobKey, bool> _skipped = [];

    // Each process starts at another place in a page, or processes that verify together would repair each blob at the same moment.
    private readonly byte _turn = context.Ids.NextId().ToByteArray()[^1];

    private readonly RetryingRegionStore _store = new(region, context) { ChecksTimeouts = true };
    private BlobKey? _unreadable;
    private int _unreadableInARow;
    private long _bytes;
    private long _done;
    private long _damaged;
    private int _failures;
    private bool _hasPassedPhotos;

    /// <summary>The key after which the next page starts.</summary>
    public BlobKey? Cursor { get; private set; } = range.After;

    /// <summary>How many bytes were read.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Whether the cycle has come to its end.</summary>
    public bool IsOver { get; private set; }

    /// <summary>The region that is read.</summary>
    public Region Region => region;

    /// <summary>How many blobs were read.</summary>
    public long Done => Interlocked.Read(ref _done);

    /// <summary>How many of them were damaged.</summary>
    public long Damaged => Interlocked.Read(ref _damaged);

    /// <summary>The blobs that are still damaged, plus those that were skipped because they are archived, time out or cannot be converted.</summary>
    public long Failed => Volatile.Read(ref _failures) + _skipped.Count;

    /// <summary>Whether photos are left unread, because the cycle only re-encrypts the other blobs.</summary>
    public bool SkipsPhotos { get; init; }

    /// <summary>Selects the photos that are read; <see langword="null"/> for all.</summary>
    public PhotoTurns? Turns { get; init; }

    /// <summary>Whether the cycle found damage, and left photos unread that may have it too.</summary>
    public bool HasSuspectPhotos => _hasPassedPhotos && Damaged > 0;

    private BlobConversion Conversion => field ??= new BlobConversion(region, _store, context);

    /// <summary>Reads the next blobs.</summary>
    /// <param name="limit">At most so many, 1 to <see cref="IRegionStore.MaximumPageSize"/>.</param>
    /// <param name="cancellationToken">Stops it; what was repaired stays.</param>
    /// <exception cref="RegionUnavailableException">The store does not answer; the cycle goes on with the same blobs.</exception>
    public async Task AdvanceAsync(int limit, CancellationToken cancellationToken)
    {
        _unreadable = null;
        var page = await _store.ListAsync(string.Empty, Cursor, limit, cancellationToken);
        var listed = page.Blobs.Where(blob => range.Reaches(blob.Key)).ToList();
        var keys = listed.Where(IsDue).Select(blob => blob.Key).ToList();
        _hasPassedPhotos |= Turns is not null && keys.Count < listed.Count;
        await VerifyAsync(keys.FindAll(key => BlobCatalog.MethodOf(key) == RepairMethod.Immutable), cancellationToken);
        foreach (var together in keys.Where(key => Conversion.IsEncrypting && BlobCatalog.MethodOf(key) == RepairMethod.Register).Chunk(Lanes))
            await Task.WhenAll(together.Select(key => ConvertRecordAsync(key, cancellationToken)));
        Interlocked.Add(ref _done, listed.Count);
        (Cursor, IsOver) = (page.After, range.EndsAt(page.After));
    }

    /// <summary>Repeats the one request that made <see cref="AdvanceAsync"/> fail.</summary>
    /// <exception cref="RegionUnavailableException">It still fails.</exception>
    public async Task ProbeAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_unreadable is { } key)
                await _store.ReadAsync(key, cancellationToken);
            else
                await _store.ListAsync(string.Empty, Cursor, DeepScrubCycle.MaximumBatch, cancellationToken);
        }
        catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Unreadable && _unreadableInARow < MaximumUnreadableInARow)
        {
            // An outage has ended, and has left this blob unreadable. The next step repairs it.
        }
    }

    private bool IsDue(BlobInfo blob)
    {
        if (!BlobConversion.IsPhoto(blob))
            return true;
        return !SkipsPhotos && (Turns?.IsDue($"{region.Name} {blob.Key}", blob.ModifiedAt) ?? true);
    }

    private async Task VerifyAsync(List<BlobKey> keys, CancellationToken cancellationToken)
    {
        var first = keys.Count == 0 ? 0 : _turn % keys.Count;
        var failures = _failures;
        try
        {
            foreach (var together in keys.Skip(first).Concat(keys.Take(first)).Chunk(Lanes))
                await Task.WhenAll(together.Select(key => VerifyOrSkipAsync(key, cancellationToken)));
        }
        catch
        {
            // The whole page is read again, including the blobs that could not be repaired.
            Interlocked.Add(ref _damaged, failures - _failures);
            Volatile.Write(ref _failures, failures);
            throw;
        }
    }

    private async Task VerifyAsync(BlobKey key, CancellationToken cancellationToken)
    {
        // The blob was collected meanwhile, or is a hole. The comparison of the regions decides which.
        if (await ReadAsync(key, cancellationToken) is not { } blob)
            return;
        Volatile.Write(ref _unreadableInARow, 0);
        Interlocked.Add(ref _bytes, blob.Content.Length);
        if (BlobRefill.IsIntact(key, blob.Content.Span))
        {
            region.Figures.Scrubbed.Add(ScrubOutcome.Verified);
            if (!await Conversion.TryConvertAsync(key, blob, cancellationToken))
                Skip(key);
            return;
        }

        await RepairAsync(key, cancellationToken);
    }

    private async Task ConvertRecordAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            if (await ReadAsync(key, cancellationToken) is not { } blob)
                return;
            Interlocked.Add(ref _bytes, blob.Content.Length);
            if (!await Conversion.TryConvertRecordAsync(key, blob, cancellationToken))
                Skip(key);
        }
        catch (RegionUnavailableException exception) when (exception.Reason is RegionFailure.Unreadable or RegionFailure.Archived or RegionFailure.KeyMissing)
        {
            // The comparison reports and repairs the record. Until then, it may be in plaintext.
            if (region.Seals.DataKeys.Ring is { IsConverted: false } && BlobCatalog.IsKnown(key))
                Skip(key);
        }
    }

    private async Task<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await _store.ReadAsync(key, cancellationToken);
        }
        catch (RegionUnavailableException exception)
            when (exception.Reason is not (RegionFailure.Unreadable or RegionFailure.Archived or RegionFailure.KeyMissing))
        {
            _unreadable = key;
            throw;
        }
    }

    private async Task<bool> RepairAsync(BlobKey key, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _damaged);
        region.Figures.Scrubbed.Add(ScrubOutcome.Damaged);
        try
        {
            await new BlobRefill(region, regions, context, RepairReason.Scrub).FillVotingAsync(key, cancellationToken);
            region.Figures.Scrubbed.Add(ScrubOutcome.Completed);
            return true;
        }
        catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException { MayConcernOneBlob: true })
        {
            // The other blobs must not wait for this one; the next cycle comes to it again.
            Interlocked.Increment(ref _failures);
            region.Figures.Scrubbed.Add(ScrubOutcome.Failed);
            RepairLog.NotCompleted(context.Logger, key, exception.Message);
            return false;
        }
    }

    private async Task VerifyOrSkipAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            await VerifyAsync(key, cancellationToken);
        }
        catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Archived)
        {
            if (Skip(key))
                RepairLog.SkippedArchived(context.Logger, key, region.Name);
        }
        catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.KeyMissing)
        {
            if (Skip(key) && _skipped.Count == 1)
                EncryptionLog.NotConverted(context.Logger, key, region.Name, exception.Message);
        }
        catch (RegionUnavailableException exception) when (exception is { Reason: RegionFailure.Unreadable, DamagedVersion: { } version })
        {
            RepairLog.Unreadable(context.Logger, key, region.Name, exception.Message);
            if (!await RepairAsync(key, cancellationToken) && await WasOverwrittenAsync(key, version, cancellationToken))
                CountUnreadable(key, exception);
        }
        catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Unreadable)
        {
            if (Skip(key))
                RepairLog.SkippedSlow(context.Logger, key, region.Name);
            CountUnreadable(key, exception);
        }
    }

    // Returns whether the blob is skipped for the first time.
    private bool Skip(BlobKey key)
    {
        region.Figures.Scrubbed.Add(ScrubOutcome.Failed);
        return _skipped.Count < MissedWrites.MaximumCount && _skipped.TryAdd(key, true);
    }

    private async Task<bool> WasOverwrittenAsync(BlobKey key, BlobVersion version, CancellationToken cancellationToken) =>
        (await _store.ListAsync(key.Value, after: null, limit: 1, cancellationToken)).Blobs is [var listed] && listed.Version != version;

    // A store that returns only its marker has an outage. Continuing would upload the whole region again.
    private void CountUnreadable(BlobKey key, RegionUnavailableException failure)
    {
        if (Interlocked.Increment(ref _unreadableInARow) < MaximumUnreadableInARow)
            return;
        _unreadable = key;
        throw new RegionUnavailableException(
            RegionFailure.Unreachable, $"Region {region.Name} failed to return {MaximumUnreadableInARow} blobs in a row, such as {key}.", failure);
    }
}
