using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Subscribers.Search;

/// <summary>An in-memory index of all subscribers' ids and profiles, which is refreshed on demand.</summary>
/// <remarks>
/// Thread-safe. A round lists the existence records and reads those whose versions changed. Every acknowledged write appears in any listing that
/// <see cref="ListingMerge"/> accepts, so no change from any process or cluster is missed. Item changes by devices do not touch these records.
/// </remarks>
internal sealed class SubscriberIndex(
    SubscriberListing listing, RegionSet regions, ProfileSource profiles, SubscriberRound round, TimeProvider time, IHostApplicationLifetime lifetime)
{
    private static readonly TimeSpan SpareAge = TimeSpan.FromMinutes(1);

    /// <summary>The first round reads every subscriber, and takes far longer than those that follow.</summary>
    private static readonly TimeSpan LongestCountedRound = TimeSpan.FromMinutes(5);

    /// <summary>A round begins many times slower than it goes on, so its pace counts only after this time.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(20);

    private static readonly RoundPace Pace = new(Parallel: 64, Patience: TimeSpan.FromSeconds(10));

    private readonly CancellationToken _stopping = lifetime.ApplicationStopping;
    private readonly Lock _gate = new();
    private volatile IndexView _view = new([], WholeAt: null);
    private Task _round = Task.CompletedTask;
    private long? _began;
    private long _listed;
    private ObservedPace _pace = new(time);

    /// <summary>Up to this many subscribers, a result is current only if it covers all changes that were acknowledged before the request.</summary>
    public int Few { get; init; } = 20_000;

    /// <summary>The most memory of the entries, in bytes: a quarter of the heap. A round ends there, and the index is then incomplete.</summary>
    public long MemoryLimit { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4;

    /// <summary>The current snapshot of the index.</summary>
    public IndexView View => _view;

    /// <summary>The number of subscribers that the running round has read; <see langword="null"/> between rounds.</summary>
    public long? Progress
    {
        get
        {
            lock (_gate)
                return _round.IsCompleted ? null : Interlocked.Read(ref _listed);
        }
    }

    /// <summary>Whether a recovery or a full restore is under way, during which even a whole listing may lack subscribers.</summary>
    public bool IsRecovering => regions.Recovery is not null || regions.Restore is { Cause: RecoveryCause.Restored };

    /// <summary>How old the start of a round may be for its result to count as current, in ticks of a timestamp.</summary>
    /// <remarks>A large index is in use until the next round has ended, so the limit includes the time of two rounds.</remarks>
    public long MaximumAge
    {
        get
        {
            var view = _view;
            var age = view.Count <= Few ? TimeSpan.Zero : SpareAge + (2 * TimeSpan.FromTicks(Math.Min(view.Duration.Ticks, LongestCountedRound.Ticks)));
            return (long)(age.TotalSeconds * time.TimestampFrequency);
        }
    }

    /// <summary>Estimates the time until the index is complete; <see langword="null"/> if no round runs, or its pace or its success is unknown.</summary>
    /// <param name="subscribers">About how many subscribers there are.</param>
    public TimeSpan? EstimateTimeLeft(long? subscribers)
    {
        var hasLastRoundFailed = _view is { WholeAt: null, Duration.Ticks: > 0 };
        lock (_gate)
        {
            if (hasLastRoundFailed || Progress is not { } read)
                return null;
            var elapsed = time.GetElapsedTime(_began!.Value);
            return elapsed < WarmUp ? null : TimeLeft.Estimate(read, subscribers, _pace.Observe(read));
        }
    }

    /// <summary>Starts a refresh round, unless one is running or has started since the given time.</summary>
    /// <param name="since">A timestamp.</param>
    public void Begin(long since)
    {
        lock (_gate)
        {
            if (_round.IsCompleted && !(_began >= since))
            {
                _began = time.GetTimestamp();
                Interlocked.Exchange(ref _listed, 0);
                _pace = new ObservedPace(time);
                _round = RunAsync(_began.Value);
            }
        }
    }

    /// <summary>Waits for a round that started at or after the given time, even if it fails to read some subscribers.</summary>
    /// <param name="since">A timestamp.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the round.</param>
    public async Task FollowAsync(long since, CancellationToken cancellationToken)
    {
        for (var isNewEnough = false; !isNewEnough;)
        {
            Task running;
            lock (_gate)
            {
                Begin(since);
                (running, isNewEnough) = (_round, _began >= since);
            }

            await running.WaitAsync(cancellationToken);
        }
    }

    private async Task RunAsync(long began)
    {
        RegionTraffic.AttributeTo(TrafficCause.Survey);
        await Task.Yield();
        var former = _view;
        var rest = new ArraySegment<IndexEntry>([.. former.Parts.SelectMany(part => part)]);
        var (parts, unread, free) = (new List<ArraySegment<IndexEntry>>(), 0, MemoryLimit);
        try
        {
            await foreach (var (keys, _, pages) in Paging.ReadAsync(
                (BlobKey? after) => listing.ReadAsync(after, IRegionStore.MaximumPageSize, _stopping), page => page.After))
            {
                (var listed, rest) = Compare(keys, pages, rest);
                var changed = listed.FindAll(one => one.Entry?.IsCurrent(one.Stamps) != true);
                Interlocked.Add(ref _listed, listed.Count - changed.Count);
                unread += await ReadAsync(changed);
                ObservePace();
                parts.Add(listed.Select(one => one.Entry!.Value).TakeWhile(entry => (free -= entry.Memory) >= 0).ToArray());
                if (free < 0)
                    break;
                _view = former with { Parts = [.. parts, rest] };
            }

            _view = new IndexView(parts, unread == 0 && free >= 0 ? began : null)
            {
                Unread = free >= 0 ? unread : null,
                Duration = time.GetElapsedTime(began),
            };
        }
        catch (Exception exception) when (exception is UnavailableException || (exception is OperationCanceledException && _stopping.IsCancellationRequested))
        {
            // Searches are reported as incomplete until a round has read all subscribers.
            _view = _view with { WholeAt = null, Unread = null };
        }
    }

    private void ObservePace()
    {
        lock (_gate)
            _pace.Observe(Interlocked.Read(ref _listed));
    }

    // Keys, pages and entries are all in the order of ids.
    private (List<Listed> Listed, ArraySegment<IndexEntry> Others) Compare(IReadOnlyList<BlobKey> keys, BlobPage?[] pages, ArraySegment<IndexEntry> rest)
    {
        var (listed, places) = (new List<Listed>(keys.Count), new int[pages.Length]);
        foreach (var key in keys)
        {
            if (BlobCatalog.LedgerOf(key, LedgerKeys.ExistencePrefix) is not { Value: var id })
                continue;
            var stamps = new int[pages.Length];
            for (var region = 0; region < pages.Length; region++)
                stamps[region] = pages[region] is { } page ? StampOf(regions.Regions[region], page, key, ref places[region]) : IndexEntry.NoStamp;
            while (rest.Count > 0 && string.CompareOrdinal(rest[0].Id, id) < 0)
                rest = rest[1..];
            var isKnown = rest.Count > 0 && rest[0].Id == id;
            listed.Add(new Listed(id, stamps) { Entry = isKnown ? rest[0] : null });
            rest = isKnown ? rest[1..] : rest;
        }

        return (listed, rest);
    }

    private static int StampOf(Region region, BlobPage page, BlobKey key, ref int place)
    {
        while (place < page.Blobs.Count && page.Blobs[place].Key.CompareTo(key) < 0)
            place++;
        var version = place < page.Blobs.Count && page.Blobs[place].Key == key ? page.Blobs[place].Version.Token : null;
        return HashCode.Combine(region.Standing.Incarnation, version) | 1;
    }

    // An unreadable subscriber stays searchable by id and by any earlier entry. Returns the number of unreadable subscribers.
    private async Task<int> ReadAsync(List<Listed> changed)
    {
        var read = await round.AskAsync(changed.ConvertAll(one => one.Id), Pace, ReadEntryAsync, static (_, _) => null, _stopping);
        foreach (var (one, entry) in changed.Zip(read))
            one.Entry = entry?.Stamped(one.Stamps) ?? (one.Entry is { IsNobody: false } known ? known.Stamped([]) : IndexEntry.Of(one.Id, SubscriberProfile.Empty));
        return read.Count(entry => entry is null);
    }

    private async Task<IndexEntry?> ReadEntryAsync(string id, CancellationToken cancellationToken)
    {
        var copy = await profiles.ReadAsync(id, cancellationToken);
        Interlocked.Increment(ref _listed);
        if (copy?.Deleted is { } former)
            return IndexEntry.OfDeleted(id, former);
        return IndexEntry.Of(id, copy?.Profile, copy?.IsEmailConfirmed, copy is { IsSuspended: true });
    }

    private sealed record Listed(string Id, int[] Stamps)
    {
        public IndexEntry? Entry { get; set; }
    }
}

/// <summary>The index at one moment.</summary>
/// <param name="Parts">All entries, sorted by id.</param>
/// <param name="WholeAt">The start timestamp of the last round; <see langword="null"/> if it was incomplete, or none has finished.</param>
internal sealed record IndexView(IReadOnlyList<ArraySegment<IndexEntry>> Parts, long? WholeAt)
{
    /// <summary>How many subscribers the last round could not read; <see langword="null"/> if its listing was incomplete, or none has finished.</summary>
    public int? Unread { get; init; }

    /// <summary>How long the last finished round took.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>The number of entries.</summary>
    public long Count => Parts.Sum(part => (long)part.Count);

    /// <summary>Returns the ids of the best matches.</summary>
    public IEnumerable<string> Find(SearchQuery query, int limit)
    {
        var (whole, partly) = (new List<string>(), new List<string>());
        foreach (var part in Parts.TakeWhile(_ => whole.Count < limit))
        {
            foreach (var entry in part.AsSpan())
            {
                var found = query.Judge(entry) switch { SearchFit.Whole => whole, SearchFit.Part => partly, _ => null };
                if (found?.Count < limit && !entry.IsNobody)
                    found.Add(entry.Id);
            }
        }

        return whole.Concat(partly).Take(limit);
    }
}
