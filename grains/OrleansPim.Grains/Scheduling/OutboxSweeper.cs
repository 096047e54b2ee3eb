using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Wakes the subscribers in the <see cref="OutboxIndex"/>: after a crash, and when a retry is due. Removes the rounds that have ended.</summary>
/// <remarks>An idle sweep costs one listing of each region, because only shards whose versions changed are read. Sweeps must not overlap.</remarks>
internal sealed class OutboxSweeper(LedgerSettings settings, Func<SubscriberId, ISchedulingGrain> findSubscriber)
{
    /// <summary>The time between two sweeps.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    /// <summary>The time after which a subscriber that could not be woken is tried again.</summary>
    private static readonly TimeSpan FailureWait = TimeSpan.FromMinutes(2);

    /// <summary>How many subscribers are woken at a time.</summary>
    private const int Concurrency = 8;

    /// <summary>How many subscribers are woken before their ended rounds are removed. A removal needs a leadership, and holds up the other retries.</summary>
    private const int RemovalBatch = SiloShard.LongShard;

    private readonly Dictionary<BlobKey, (string Versions, List<PendingOutbox> Entries)> _shards = [];
    private Dictionary<PendingOutbox, Progress> _progress = [];

    /// <summary>The number of subscribers with pending messages at the last sweep.</summary>
    public int Pending { get; private set; }

    /// <summary>How long this sweeper has seen the oldest entry, at the last sweep. The time of a suspension does not count.</summary>
    public TimeSpan OldestAge { get; private set; }

    /// <summary>Reads the changed shards, and wakes the subscribers that are due. A shard that cannot be read does not hold up the others.</summary>
    /// <exception cref="ReplicationException">The shards cannot be listed, or one cannot be read.</exception>
    public async Task SweepAsync(CancellationToken cancellationToken)
    {
        var failure = await RefreshAsync(cancellationToken);
        Count();
        foreach (var batch in _progress.Where(pair => settings.Time.GetElapsedTime(pair.Value.SeenAt) >= pair.Value.DueAfter).ToList().Chunk(RemovalBatch))
        {
            HashSet<PendingOutbox> ended = [];
            foreach (var some in batch.Chunk(Concurrency))
            {
                var haveEnded = await Task.WhenAll(some.Select(pair => WakeAsync(pair.Key, pair.Value, cancellationToken)));
                ended.UnionWith(some.Where((_, index) => haveEnded[index]).Select(pair => pair.Key));
            }

            var shards = _shards.Where(shard => ended.Count > 0 && shard.Value.Entries.Exists(ended.Contains)).Select(shard => shard.Key).ToList();
            foreach (var some in shards.Chunk(Concurrency))
            {
                foreach (var (key, entries) in some.Zip(await Task.WhenAll(some.Select(key => TryRemoveAsync(key, ended, cancellationToken)))))
                    _shards[key] = entries is null ? _shards[key] : (string.Empty, entries);
            }
        }

        Count();
        if (failure is not null)
            throw failure;
    }

    private void Count()
    {
        var (time, known) = (settings.Time, _progress);
        _progress = _shards.Values.SelectMany(shard => shard.Entries).Distinct()
            .ToDictionary(entry => entry, entry => known.GetValueOrDefault(entry) ?? new Progress(time.GetTimestamp()));
        Pending = _progress.Keys.DistinctBy(entry => entry.Subscriber).Count();
        OldestAge = _progress.Values.Where(progress => !progress.IsPaused).Select(progress => time.GetElapsedTime(progress.SeenAt)).DefaultIfEmpty().Max();
    }

    // Returns whether the grain has reported that the round has ended.
    private async Task<bool> WakeAsync(PendingOutbox entry, Progress progress, CancellationToken cancellationToken)
    {
        TimeSpan? wait = FailureWait;
        try
        {
            wait = await findSubscriber(entry.Subscriber).DeliverAsync(entry.Round, cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            // The boundary to another silo. The entry stays, and its age shows the failure.
            SchedulingLog.WakeFailed(settings.Logger, new LedgerId(entry.Subscriber.Value), exception.Message);
        }

        progress.IsPaused = wait == OutboxRules.Paused;
        if (progress.IsPaused)
            progress.SeenAt = settings.Time.GetTimestamp();
        progress.DueAfter = settings.Time.GetElapsedTime(progress.SeenAt) + (wait ?? FailureWait);
        return wait is null;
    }

    // The grain has usually removed the entry from its silo's shard. The read shows that, and leaves that silo its leadership.
    private async Task<List<PendingOutbox>?> TryRemoveAsync(BlobKey key, HashSet<PendingOutbox> ended, CancellationToken cancellationToken)
    {
        await using var shard = new OutboxShard(settings, key);
        try
        {
            var entries = await shard.ReadAsync(cancellationToken);
            if (entries.Exists(ended.Contains))
                entries = await shard.ChangeAsync([], ended.Contains, cancellationToken);
            await shard.FlushAsync();
            return entries;
        }
        catch (Exception exception) when (exception is ReplicationException or UnavailableException)
        {
            SchedulingLog.RemovalFailed(settings.Logger, key.Value, exception.Message);
            return null;
        }
    }

    private async Task<List<PendingOutbox>> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        await using var shard = new OutboxShard(settings, key);
        return await shard.ReadAsync(cancellationToken);
    }

    private async Task<ReplicationException?> RefreshAsync(CancellationToken cancellationToken)
    {
        var listings = await Task.WhenAll(settings.Regions.Regions.Select(region => TryListAsync(region, cancellationToken)));
        if (listings.Count(listing => listing is not null) <= settings.Regions.Widest.Regions.Count / 2)
            throw new QuorumUnavailableException("Too few regions listed the index of pending outboxes.");

        // A committed write changed the version in a quorum, and so in one of these listings.
        ReplicationException? failure = null;
        foreach (var shard in listings.SelectMany((listing, region) => (listing ?? []).Select(blob => (region, blob))).GroupBy(one => one.blob.Key))
        {
            var versions = string.Join(' ', shard.Select(one => $"{one.region}:{one.blob.Version}"));
            try
            {
                if (_shards.GetValueOrDefault(shard.Key).Versions != versions)
                    _shards[shard.Key] = (versions, await ReadAsync(shard.Key, cancellationToken));
            }
            catch (ReplicationException exception)
            {
                failure = exception;
            }
        }

        return failure;
    }

    private async Task<List<BlobInfo>?> TryListAsync(Region region, CancellationToken cancellationToken)
    {
        if (!region.Standing.HasVote)
            return null;
        try
        {
            // Other blobs under the prefix are strays, which a few pages tolerate.
            var blobs = new List<BlobInfo>();
            await foreach (var page in RegionListing.ReadPagesAsync(
                after => settings.NewStore(region).ListAsync(OutboxIndex.Prefix, after, 2 * OutboxIndex.Shards, cancellationToken).AsTask()))
            {
                blobs.AddRange(page.Blobs);
                if (page.After is not null && blobs.Count >= 8 * OutboxIndex.Shards)
                    return null;
            }

            blobs.RemoveAll(blob => blob.Key.Value[OutboxIndex.Prefix.Length..] is not [_, _] name || !name.All(char.IsAsciiHexDigitLower));
            return blobs;
        }
        catch (RegionUnavailableException)
        {
            return null;
        }
    }

    private sealed class Progress(long seenAt)
    {
        public long SeenAt { get; set; } = seenAt;

        public bool IsPaused { get; set; }

        public TimeSpan DueAfter { get; set; }
    }
}
