using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Silo.Subscribers.Search;

/// <summary>Finds the subscribers of an email address or a guest's token in the <see cref="SubscriberIndex"/>.</summary>
/// <remarks>
/// A <em>round</em> refreshes the index from a listing of all subscribers. Anonymous requests reach this class, so a lookup only searches memory, and they
/// cause at most one round per interval. Scheduling may cause more, but all rounds together list at most <see cref="SubscribersPerSecond"/>. Thread-safe.
/// </remarks>
internal sealed class EmailDirectory(SubscriberIndex index, TimeProvider time)
{
    /// <summary>The shortest interval between two rounds for anonymous requests.</summary>
    public static readonly TimeSpan MinimumInterval = TimeSpan.FromSeconds(10);

    /// <summary>The pause after a round grows with the number of subscribers, so that rounds list this many a second on average.</summary>
    private const int SubscribersPerSecond = 1_000;

    /// <summary>The most unreadable subscribers that a lookup ignores after <see cref="LongestWaitForUnread"/>. Such a recipient gets a mail.</summary>
    private const int MaximumUnread = 100;

    /// <summary>How long a message waits for a few unreadable subscribers. One hold must not stop the mails of the whole deployment.</summary>
    private static readonly TimeSpan LongestWaitForUnread = TimeSpan.FromMinutes(15);

    /// <summary>If rounds pause longer (above 60,000 subscribers), a message awaits no new one: a recipient missing from the last is external.</summary>
    private static readonly TimeSpan LongestAwaitedPause = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private volatile Round _last = new(new EmailTable(new IndexView([], WholeAt: null)), Unread: null, BeganAt: long.MinValue, EndedAt: 0, TimeSpan.Zero);
    private Task? _refresh;

    /// <summary>The pause that a round needs for each subscriber.</summary>
    public TimeSpan PausePerSubscriber { get; init; } = TimeSpan.FromSeconds(1) / SubscribersPerSecond;

    /// <summary>How long a lookup waits for a round. A message whose lookup gives up waits for the next sweep.</summary>
    public TimeSpan Patience { get; init; } = SubscriberSearch.Patience;

    /// <inheritdoc cref="IEmailDirectoryGrain.FindAsync"/>
    public async Task<IReadOnlyList<SubscriberId>> FindAsync(string address, CancellationToken cancellationToken)
    {
        var (found, isComplete) = await FindCandidatesAsync(address, cancellationToken);
        return found.Count > 0 || isComplete ? found : throw Outdated();
    }

    /// <inheritdoc cref="IEmailDirectoryGrain.FindCandidatesAsync"/>
    public async Task<EmailCandidates> FindCandidatesAsync(string address, CancellationToken cancellationToken)
    {
        var round = await FollowAsync(since: null, cancellationToken);
        return new EmailCandidates(round.Table.Find(address), IsCurrent(round, since: null));
    }

    /// <inheritdoc cref="IEmailDirectoryGrain.FindRecipientAsync"/>
    public async Task<IReadOnlyList<SubscriberId>> FindRecipientAsync(string address, TimeSpan? age, CancellationToken cancellationToken)
    {
        var since = Before(age ?? TimeSpan.Zero);
        var round = await FollowAsync(since, cancellationToken);
        var mustBeNew = age is not null && round.Pause <= LongestAwaitedPause;

        // The message's age alone is not enough: it may have waited through an outage, after which healthy subscribers are briefly unreadable.
        var hasWaited = age > LongestWaitForUnread && round.UnreadSince is { } first && time.GetElapsedTime(first, round.BeganAt) > LongestWaitForUnread;
        return round.Table.HasOwner(address) || IsCurrent(round, mustBeNew ? since : null, hasWaited ? MaximumUnread : 0)
            ? round.Table.Find(address)
            : throw Outdated();
    }

    /// <inheritdoc cref="IEmailDirectoryGrain.FindByTokenAsync"/>
    public async Task<IReadOnlyList<SubscriberId>> FindByTokenAsync(GuestToken token, TimeSpan? age, CancellationToken cancellationToken)
    {
        long? since = age is { } known ? Before(known) : null;
        var round = await FollowAsync(since: null, cancellationToken);
        var found = await round.Table.FindAsync(token);
        if (found.Count == 0 && since is not null)
            found = await (round = await FollowAsync(since, cancellationToken)).Table.FindAsync(token);
        return found.Count > 0 || IsCurrent(round, since) ? found : throw Outdated();
    }

    private static UnavailableException Outdated() => new("The directory of email addresses is incomplete or outdated.");

    private long Before(TimeSpan age) => time.GetTimestamp() - (long)(Math.Clamp(age.TotalSeconds, 0, TimeSpan.SecondsPerDay) * time.TimestampFrequency);

    private bool IsCurrent(Round round, long? since, int mayBeUnread = 0) =>
        round.Unread <= mayBeUnread && time.GetElapsedTime(round.EndedAt) < 2 * round.Interval && !(round.BeganAt < since);

    /// <summary>Waits briefly for the round that is due, and for one that began at a timestamp or later. Returns the last round that has ended.</summary>
    private async Task<Round> FollowAsync(long? since, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        try
        {
            await RefreshIfDueAsync(since).WaitAsync(Patience, time, cancellationToken);
            while (_last is var last && last.BeganAt < since)
            {
                var (pause, left) = (last.Pause - time.GetElapsedTime(last.EndedAt), Patience - time.GetElapsedTime(began));
                if (left <= TimeSpan.Zero || pause >= left)
                    break;
                await (pause > TimeSpan.Zero
                    ? Task.Delay(pause + TimeSpan.FromMilliseconds(1), time, cancellationToken)
                    : RefreshIfDueAsync(since).WaitAsync(left, time, cancellationToken));
            }
        }
        catch (TimeoutException)
        {
            // The previous table answers while the round continues.
        }

        return _last;
    }

    private Task RefreshIfDueAsync(long? since)
    {
        lock (_gate)
        {
            if (_refresh is null || (_refresh.IsCompleted && time.GetElapsedTime(_last.EndedAt) >= (_last.BeganAt < since ? _last.Pause : _last.Interval)))
                _refresh = RefreshAsync();
            return _refresh;
        }
    }

    private async Task RefreshAsync()
    {
        // The round and the sort leave the grain's scheduler, so that the grain answers meanwhile.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var (table, unread, began) = (_last.Table, (int?)null, time.GetTimestamp());
        try
        {
            var wasRecovering = index.IsRecovering;
            await index.FollowAsync(began, CancellationToken.None);
            var view = index.View;
            (table, unread) = (new EmailTable(view), wasRecovering || index.IsRecovering ? null : view.Unread);
        }
        finally
        {
            // A failed round starts a pause too.
            _last = new Round(table, unread, began, time.GetTimestamp(), index.View.Count * PausePerSubscriber)
            {
                UnreadSince = unread > 0 ? _last.UnreadSince ?? began : null,
            };
        }
    }

    // Unread counts the subscribers that could not be read. It is null if that is unknown, as after a failed round or during a recovery.
    private sealed record Round(EmailTable Table, int? Unread, long BeganAt, long EndedAt, TimeSpan Pause)
    {
        /// <summary>When the first of the consecutive rounds began that listed everybody, but could not read some.</summary>
        public long? UnreadSince { get; init; }

        public TimeSpan Interval => Pause > MinimumInterval ? Pause : MinimumInterval;
    }
}

/// <summary>The subscribers of an index, sorted by <see cref="IndexEntry.EmailKey"/>. Immutable.</summary>
internal sealed class EmailTable
{
    private readonly IndexEntry[] _entries;
    private readonly int[] _keys;

    // The digests of the ids, in the order of the entries. A million take a second to compute, and well under a millisecond to search.
    private readonly Lazy<Task<int[]>> _digests;

    public EmailTable(IndexView view)
    {
        // A subscriber without an address issues tokens too, for the members of a shared calendar.
        _entries = view.Parts.SelectMany(part => part).Where(entry => !entry.IsNobody).ToArray();
        _keys = Array.ConvertAll(_entries, entry => entry.EmailKey);
        Array.Sort(_keys, _entries);
        _digests = new(ComputeDigestsAsync);
    }

    /// <summary>The first subscribers of an address, by rank.</summary>
    public List<SubscriberId> Find(string address) =>
        [.. EntriesOf(address).Take(IEmailDirectoryGrain.MaximumResults).Select(entry => SubscriberId.Parse(entry.Id))];

    /// <summary>Whether the address is confirmed or provisioned for a subscriber.</summary>
    public bool HasOwner(string address) => EntriesOf(address).Take(1).Any(entry => (entry.EmailKey & IndexEntry.RankBits) != IndexEntry.RankBits);

    /// <summary>The subscribers whose ids have the digest in a token.</summary>
    public async Task<List<SubscriberId>> FindAsync(GuestToken token)
    {
        var (digests, wanted, found) = (await _digests.Value, token.OrganizerDigest, new List<SubscriberId>());
        for (var at = -1; found.Count < IEmailDirectoryGrain.MaximumResults && (at = Array.IndexOf(digests, wanted, at + 1)) >= 0;)
            found.Add(SubscriberId.Parse(_entries[at].Id));
        return found;
    }

    private IEnumerable<IndexEntry> EntriesOf(string address)
    {
        // A key is the address's hash with a nonzero rank in its low bits. So the search for the bare hash always ends just before its first entry.
        var hash = IndexEntry.HashOf(address);
        return _entries.Skip(~Array.BinarySearch(_keys, hash)).TakeWhile(entry => (entry.EmailKey & ~IndexEntry.RankBits) == hash);
    }

    private async Task<int[]> ComputeDigestsAsync()
    {
        // The work leaves the grain's scheduler, so that the grain answers meanwhile.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return Array.ConvertAll(_entries, entry => GuestToken.DigestOf(SubscriberId.Parse(entry.Id)));
    }
}

/// <summary>Gives all gateways and silos of a cluster the <see cref="EmailDirectory"/> of one silo.</summary>
internal sealed class EmailDirectoryGrain(EmailDirectory directory) : Grain, IEmailDirectoryGrain
{
    /// <inheritdoc/>
    public Task<IReadOnlyList<SubscriberId>> FindAsync(string address, CancellationToken cancellationToken) => Keep().FindAsync(address, cancellationToken);

    /// <inheritdoc/>
    public Task<EmailCandidates> FindCandidatesAsync(string address, CancellationToken cancellationToken) =>
        Keep().FindCandidatesAsync(address, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<SubscriberId>> FindRecipientAsync(string address, TimeSpan? age, CancellationToken cancellationToken) =>
        Keep().FindRecipientAsync(address, age, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<SubscriberId>> FindByTokenAsync(GuestToken token, TimeSpan? age, CancellationToken cancellationToken) =>
        Keep().FindByTokenAsync(token, age, cancellationToken);

    // Keeps this grain active, because a new activation on another silo would build a second index.
    private EmailDirectory Keep()
    {
        DelayDeactivation(TimeSpan.FromDays(30));
        return directory;
    }
}
