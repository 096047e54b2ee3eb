using Microsoft.Extensions.Logging;
using OrleansPim.Contracts.History;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.History;

/// <summary>Reads a subscriber's history as pages of events, newest first.</summary>
/// <remarks>
/// An entry does not contain the previous values, so the history is replayed in windows that grow towards the past until a page is full. The newest
/// events are cached for a while, so the next read replays only the entries committed since. Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed partial class HistoryReader(SubscriberLedger subscriber, ContentChunks chunks)
{
    /// <summary>The number of entries in the first window. Each further window is three times as large as all earlier ones together.</summary>
    public const int FirstWindow = 1_000;

    /// <summary>How far one page looks back for its events, in entries.</summary>
    public const int MaximumEntries = 64_000;

    /// <summary>How many entries after a page are searched for the restores of its deleted photos.</summary>
    public const int LookAhead = 1_000;

    /// <summary>The maximum size of the cached events, in bytes.</summary>
    public const long MaximumSize = 8 * 1024 * 1024;

    /// <summary>How long the events stay cached after the last read.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(15);

    private (Stretch Stretch, SubscriberState End, long At)? _newest;
    private (ReturnedPhotos Photos, Guid Epoch, long Size, long At)? _returned;

    /// <summary>The memory of the cached events, in bytes.</summary>
    public long EstimatedMemory => (_newest?.Stretch.Size ?? 0) + (_returned?.Size ?? 0);

    /// <summary>Drops the cached events.</summary>
    public void Forget()
    {
        _newest = null;
        _returned = null;
    }

    /// <summary>Drops the cached events if they have expired.</summary>
    public void Tidy()
    {
        if (_newest is { At: var at } && subscriber.Settings.Time.GetElapsedTime(at) > Memory)
            _newest = null;
        if (_returned is { At: var used } && subscriber.Settings.Time.GetElapsedTime(used) > Memory)
            _returned = null;
    }

    public Task<HistoryPage> ReadAsync(Caller caller, HistoryRequest request, CancellationToken cancellationToken) =>
        ReadAsync(caller, request, share: null, cancellationToken);

    public Task<DetailsPage> ReadAsync(Caller caller, DetailsRequest request, CancellationToken cancellationToken) =>
        ReadAsync(caller, request, share: null, cancellationToken);

    public async Task<HistoryPage> ReadAsync(Caller caller, HistoryRequest request, ShareScope? share, CancellationToken cancellationToken)
    {
        if (request.Limit is < 1 or > HistoryRequest.MaximumLimit || request.Text?.Length > HistoryRequest.MaximumTextLength)
            throw new InvalidException(
                InvalidReason.Limit,
                $"The limit must be 1 to {HistoryRequest.MaximumLimit}, and the search text at most {HistoryRequest.MaximumTextLength} characters.");
        var ledger = await subscriber.OpenFreshAsync(caller, ReadConsistency.Bounded, cancellationToken);
        using var replay = await subscriber.StartReplayAsync(ledger, isRecipient: share is not null, cancellationToken);
        var now = SubscriberLedger.StateOf(caller, ledger);
        var last = Math.Clamp(request.Before is { } before ? Math.Max(before, 1) - 1 : await FindAsync(ledger, request.Until, cancellationToken), 0, now.Sequence);
        var floor = Math.Max(Math.Max(EntryWalk.StartOf(ledger), request.After), share?.View ?? 0);
        var search = FindSearch(request, share, now);
        var remembered = search is null ? await RecallAsync(ledger, now, cancellationToken) : null;

        // A cached event cannot be cut, so a page that ends inside one is read from the ledger.
        var isNewest = remembered is not null && last >= remembered.After && !remembered.Events.Exists(one => one.Span.First <= last && one.Span.Last > last);
        var stretch = isNewest ? remembered! : new Stretch(last, []);

        // The loop collects one event more than the page shows, because the oldest may have begun before the window.
        var budget = new ReplayBudget(ReplayBudget.ForPage);
        while (stretch.After > floor && last - stretch.After < MaximumEntries && stretch.Events.Count(IsWanted) <= request.Limit && !budget.IsExceeded)
        {
            var after = Math.Max(floor, stretch.After - Math.Max(FirstWindow, 3 * (last - stretch.After)));
            if (await TryLookBackAsync(ledger, stretch, after, search, budget, cancellationToken) is not { } longer)
                break;
            stretch = longer;
        }

        if (isNewest && now.Sequence >= (_newest?.End.Sequence ?? 0))
            _newest = (stretch.Within(MaximumSize), now, subscriber.Settings.Time.GetTimestamp());

        // All search results of one entry stay on one page, because the paging cursor is an entry's sequence.
        var wanted = Enumerable.Reverse(stretch.Events).Where(IsWanted).ToList();
        var oldest = wanted.Count > request.Limit ? wanted[request.Limit - 1].Span.Last : stretch.After + 1;
        var shown = wanted.TakeWhile(one => one.Span.Last >= oldest).ToList();
        var firstMissing = shown.Min(one => ReturnedPhotos.FindFirstMissing(one.Removed, now));
        var returned = await FindReturnedAsync(ledger, now, firstMissing, last, cancellationToken);
        return new HistoryPage([.. shown.Select(one => one.ToContract(now, returned, request.WithContents))], oldest - 1 > floor ? oldest : null);

        bool IsWanted(StoredEvent one) => one.Span.Last <= last && one.Span.Last > request.After && (share is null || one.ShareView == share.View)
            && one.Counts.Count > 0 && (request.Author is null || one.Span.Author == request.Author) && (!request.OnlyRemovals || !one.Removed.IsEmpty);
    }

    public async Task<DetailsPage> ReadAsync(Caller caller, DetailsRequest request, ShareScope? share, CancellationToken cancellationToken)
    {
        var ledger = await subscriber.OpenFreshAsync(caller, ReadConsistency.Bounded, cancellationToken);
        using var replay = await subscriber.StartReplayAsync(ledger, isRecipient: share is not null, cancellationToken);
        var now = SubscriberLedger.StateOf(caller, ledger);
        var (found, budget, unread) = (new List<StoredChange>(), new ReplayBudget(ReplayBudget.ForPage), (ChangeId?)null);
        var after = Math.Max(Math.Max(Math.Max(request.Span.First, request.From.Sequence), 1) - 1, Math.Max(EntryWalk.StartOf(ledger), share?.View ?? 0));
        await EntryWalk.RunAsync(ledger, after, Math.Min(request.Span.Last, now.Sequence), Follow, cancellationToken);
        var next = found.ElementAtOrDefault(DetailsPage.MaximumChanges)?.Id ?? unread;
        var firstMissing = ReturnedPhotos.FindFirstMissing(found.Select(change => change.Removed).OfType<RemovedItem>(), now);
        var returned = await FindReturnedAsync(ledger, now, firstMissing, found.LastOrDefault()?.Id.Sequence ?? after, cancellationToken);
        return new DetailsPage([.. found.Take(DetailsPage.MaximumChanges).Select(change => change.ToDetail(now, returned))], next);

        void Follow(EntryChanges entry)
        {
            if (found.Count > DetailsPage.MaximumChanges || !request.Span.Contains(entry.Entry.Sequence, entry.Author))
                return;
            if (share is not null && entry.ShareView != share.View)
                return;
            if (!budget.TrySpend(entry))
            {
                unread ??= new ChangeId(entry.Entry.Sequence, 0);
            }
            else
            {
                found.AddRange(entry.List().Skip(entry.Entry.Sequence == request.From.Sequence ? request.From.Index : 0)
                    .Where(change => !request.OnlyRemovals || change.Removed is not null));
            }
        }
    }

    private static async Task<long> FindAsync(Ledger<SubscriberState> ledger, DateTimeOffset? until, CancellationToken cancellationToken) =>
        until is { } time ? await HistoryGap.FindAsync(ledger, time, cancellationToken) : ledger.Committed.Sequence;

    private IChangeSearch? FindSearch(HistoryRequest request, ShareScope? share, SubscriberState now)
    {
        if (request.Item is not { } item)
            return string.IsNullOrWhiteSpace(request.Text) ? null : new NameSearch(request.Text.Trim(), chunks);
        if (request.Collection is not { IsValid: true } collection || !ItemName.IsValid(item.Value))
            throw new InvalidException(InvalidReason.Argument, "The history of an item needs a valid collection and name.");

        // A recipient learns nothing about the owner's other items, not even which have a UID in common.
        var place = new RestoreDifference(collection, item.Value);
        return new ItemSearch(place, share is null ? StoredVersion.At(now, place)?.Item?.Uid : null);
    }

    /// <summary>Finds the photos that came back during a page's entries, or at most <see cref="LookAhead"/> entries later.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="now">The present state.</param>
    /// <param name="since">The entry that removed the page's first missing photo; <see langword="null"/> if none is missing.</param>
    /// <param name="last">The page's last entry.</param>
    /// <param name="cancellationToken">Stops the read.</param>
    private async Task<ReturnedPhotos> FindReturnedAsync(
        Ledger<SubscriberState> ledger, SubscriberState now, long? since, long last, CancellationToken cancellationToken)
    {
        if (since is not { } after)
            return ReturnedPhotos.None;
        var until = Math.Min(last + LookAhead, now.Sequence);
        var returned = ReturnedPhotos.None with { After = after, Last = after };
        if (_returned is { Photos: var cached, Epoch: var epoch } && epoch == now.Epoch && cached.CanContinue(after, until))
            returned = cached;
        try
        {
            if (returned.Last < until)
                returned = await ledger.AggregateAsync(returned.Last, until, DateTimeOffset.MinValue, returned, Follow, cancellationToken);
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            LogReturnsUnknown(subscriber.Settings.Logger, ledger.Blobs.Keys.Id, after, exception);
            return ReturnedPhotos.None;
        }

        var size = returned.Folders.Values.Sum(photos => photos.EstimatedMemory);
        if (size <= MaximumSize)
            _returned = (returned, now.Epoch, size, subscriber.Settings.Time.GetTimestamp());
        return returned;

        static ReturnedPhotos Follow(ReturnedPhotos known, Entry entry) => known.Follow(entry);
    }

    [LoggerMessage(11141, LogLevel.Warning, "The history of {Ledger} is damaged after entry {Sequence}, so it may offer photos that were restored already")]
    private static partial void LogReturnsUnknown(ILogger logger, LedgerId ledger, long sequence, Exception exception);

    /// <summary>Returns the cached events, extended by the entries committed since; an empty stretch if the cache is unusable.</summary>
    private async Task<Stretch> RecallAsync(Ledger<SubscriberState> ledger, SubscriberState now, CancellationToken cancellationToken)
    {
        if (_newest is not var (known, end, _) || end.Epoch != now.Epoch || end.Sequence > now.Sequence || known.After < EntryWalk.StartOf(ledger))
        {
            _newest = null;
            return new Stretch(now.Sequence, []);
        }

        var (events, budget) = (known.Events.ToList(), new ReplayBudget(ReplayBudget.ForPage));
        await EntryWalk.RunAsync(ledger, end, now.Sequence, EntryWalk.Within(budget, entry => Add(entry, events)), cancellationToken);
        return budget.IsExceeded ? new Stretch(now.Sequence, []) : known with { Events = events };
    }

    /// <returns><see langword="null"/> if older entries are lost. The events found so far are shown, and the next page reports the loss.</returns>
    private static async Task<Stretch?> TryLookBackAsync(
        Ledger<SubscriberState> ledger, Stretch stretch, long after, IChangeSearch? search, ReplayBudget budget, CancellationToken cancellationToken)
    {
        List<StoredEvent> events;
        try
        {
            // The replay runs forwards, but a page begins with the newest events. So a window that is too costly is replayed again from a later entry.
            events = await ListAsync(budget);
            if (budget.IsExceeded)
            {
                after = Math.Min(budget.FindStart(), stretch.After);
                events = await ListAsync(new ReplayBudget(ReplayBudget.ForPage));
            }
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.HistoryLost && stretch.Events.Count > 0)
        {
            return null;
        }

        if (search is not null)
            return new Stretch(after, [.. events, .. stretch.Events]);
        foreach (var newer in stretch.Events)
            newer.AddTo(events);
        return new Stretch(after, events);

        async Task<List<StoredEvent>> ListAsync(ReplayBudget limit)
        {
            if (search is not null)
                return [.. await search.RunAsync(ledger, after, stretch.After, limit, cancellationToken)];
            var found = new List<StoredEvent>();
            await EntryWalk.RunAsync(ledger, after, stretch.After, EntryWalk.Within(limit, entry => Add(entry, found)), cancellationToken);
            return found;
        }
    }

    private static void Add(EntryChanges entry, List<StoredEvent> events)
    {
        // An entry that changes only the import log is part of its import's event, so that an undo includes it. By itself it is not shown.
        var changes = entry.List();
        if (changes.Count > 0 || ((entry.Batch is not null || entry.IsRestore) && entry.ListImportLog().Any()))
            StoredEvent.Of(entry, changes).AddTo(events);
    }

    /// <summary>All events that end after a sequence, ordered by their last entry.</summary>
    private sealed record Stretch(long After, List<StoredEvent> Events)
    {
        private (List<StoredEvent>? Of, long Bytes) _size;

        /// <summary>The memory of the events, in bytes; added up once.</summary>
        public long Size => _size.Of == Events ? _size.Bytes : (_size = (Events, Events.Sum(one => (long)one.Size))).Bytes;

        /// <summary>Trims the stretch to the newest events that fit in a number of bytes.</summary>
        public Stretch Within(long size)
        {
            var first = Events.Count;
            while (first > 0 && (size -= Events[first - 1].Size) >= 0)
                first--;
            if (first == 0)
                return this;

            // No kept event may span the cut, or a later window would count its first entries again.
            var after = Events[first - 1].Span.Last;
            while (Events.LastOrDefault(one => one.Span.First <= after && one.Span.Last > after) is { } across)
                after = across.Span.Last;
            return new Stretch(after, [.. Events.Where(one => one.Span.Last > after)]);
        }
    }
}
