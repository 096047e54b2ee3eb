using OrleansPim.Replication;

namespace OrleansPim.Grains.Capacity;

/// <summary>Accounts for the memory of a silo's subscribers, and evicts the least recently used ones when it runs short.</summary>
/// <remarks>
/// <para>
/// An eviction is a request: the subscriber handles it on its own scheduler, and declines while it is in use. Memory stays charged until it is
/// really released, so a reservation may have to wait. Thread-safe.
/// </para>
/// <para>Three groups may not release their memory on request, so each has a share of the budget:</para>
/// <code>
/// group                             share   beyond the share
/// subscribers above SmallBytes      3/4     their reservations wait, and their excess does not count against small subscribers
/// activations kept by a hold        1/8     the oldest is ended, unless it has the only copy of a mark (a high-water mark that shows a rollback)
/// activations kept by long polls    1/2     the newest polls are closed; any are closed for a reservation that has waited
/// </code>
/// <para>
/// So an eighth of the budget is available to small subscribers. Activations with a mark may exceed their share by twice the budget, which is taken from the
/// rest of the heap. Any further ones count in full: the silo then refuses to load subscribers rather than forget a rollback.
/// </para>
/// </remarks>
/// <param name="limit">The budget, in bytes.</param>
/// <param name="time">The clock.</param>
internal sealed class MemoryBudget(long limit, TimeProvider time)
{
    /// <summary>The memory of an activation that holds only a summary, in bytes.</summary>
    public const int ActivationBytes = 24 * 1024;

    /// <summary>How long such an activation stays after its last call, also if there is room: the phone's next poll comes much later.</summary>
    public static readonly TimeSpan SummaryIdleTime = TimeSpan.FromMinutes(2);

    /// <summary>How long a reservation waits for memory to be released; longer than an evicted subscriber waits for a slow region.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    // Subscribers that declined may have become idle, which nothing signals.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    // Ordinary evictions get this much time before long polls are closed.
    private static readonly TimeSpan CloseInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();

    // All least recently used first, and without the accounts that were asked to leave.
    private readonly LinkedList<Account> _summaries = [], _small = [], _large = [], _polled = [], _held = [], _marked = [];
    private Usage _charged;
    private Usage _leaving;
    private Account? _overdraft;
    private TaskCompletionSource<bool>? _released;

    /// <summary>The budget, in bytes.</summary>
    public long Limit => limit;

    /// <summary>The largest charge of a small subscriber, in bytes.</summary>
    public long SmallBytes { get; } = Math.Max(limit / 16, 64 * 1024);

    /// <summary>The share of all large subscribers together, and so the most that one subscriber reserves, in bytes.</summary>
    public long LargeShare { get; } = limit * 3 / 4;

    /// <summary>What all subscribers are charged, in bytes.</summary>
    public long Charged
    {
        get
        {
            lock (_gate)
                return _charged.Small + _charged.Large;
        }
    }

    // What activations with a mark are charged beyond the share of holds.
    private long MarkExcess => Math.Max(0, ((long)_marked.Count * ActivationBytes) - (limit / 8));

    /// <summary>Sets what a subscriber is charged for memory that it already has, and makes it the most recently used.</summary>
    public void Charge(Account account, long bytes, Pin pin = Pin.None)
    {
        lock (_gate)
        {
            Set(account, bytes, pin);
            if (bytes > limit && account.Node.List is not null)
                Evict(account, Eviction.Shortage);
            while (_summaries.First?.Value is { } oldest && time.GetElapsedTime(oldest.UsedAt) > SummaryIdleTime)
                Evict(oldest, Eviction.Idle);
            EvictPinned();
            EvictLarge(account, bytes);
            EvictOldest(account, bytes);
        }
    }

    /// <summary>Raises a subscriber's charge before it allocates the memory, if the memory is free now. Otherwise starts evictions.</summary>
    /// <remarks>One revocation at a time gets memory that is not free, until <see cref="EndOverdraft"/>.</remarks>
    public bool TryReserve(Account account, long bytes, OpenPriority priority) => TryReserve(account, bytes, priority, closesPolls: false) is null;

    /// <summary>Like <see cref="TryReserve(Account, long, OpenPriority)"/>, but waits for the evictions.</summary>
    /// <param name="account">The subscriber's account.</param>
    /// <param name="bytes">The new charge.</param>
    /// <param name="getPriority">Returns the priority, which may rise during the wait.</param>
    /// <returns><see langword="false"/> if not enough memory was released within <see cref="Timeout"/>.</returns>
    public async ValueTask<bool> TryReserveAsync(Account account, long bytes, Func<OpenPriority> getPriority)
    {
        var start = time.GetTimestamp();
        var (closeAfter, closesPolls) = (CloseInterval, false);
        while (TryReserve(account, bytes, getPriority(), closesPolls) is { } released)
        {
            if (time.GetElapsedTime(start) >= Timeout)
                return false;
            await OneScheduler.WaitForSignalAsync(released, RetryInterval, time);
            var waited = time.GetElapsedTime(start);
            closesPolls = waited >= closeAfter && getPriority() > OpenPriority.Background;
            closeAfter = closesPolls ? waited + CloseInterval : closeAfter;
        }

        return true;
    }

    /// <summary>Lets the next revocation exceed the budget, if this account was the one that did.</summary>
    public void EndOverdraft(Account account)
    {
        lock (_gate)
            _overdraft = _overdraft == account ? null : _overdraft;
    }

    /// <summary>Answers an eviction request. An account that keeps memory becomes the most recently used.</summary>
    /// <param name="account">The account that was asked.</param>
    /// <param name="bytes">What it is still charged; 0 takes it off the list.</param>
    /// <param name="pin">What keeps its activation.</param>
    public void EndEviction(Account account, long bytes, Pin pin = Pin.None)
    {
        lock (_gate)
        {
            if (account.IsLeaving)
                _leaving -= UsageOf(account.Bytes);
            account.IsLeaving = false;
            Set(account, bytes, pin);
        }
    }

    // Returns null if it succeeded, and otherwise a task that completes when memory is released.
    private Task<bool>? TryReserve(Account account, long bytes, OpenPriority priority, bool closesPolls)
    {
        lock (_gate)
        {
            if (bytes <= account.Bytes)
                return null;
            var others = _charged - UsageOf(account.Bytes);
            var isInShare = bytes <= SmallBytes || others.Large + Math.Min(bytes, LargeShare) <= LargeShare;
            var deficit = Count(others + UsageOf(bytes)) - limit;
            EvictPinned();
            EvictLarge(account, bytes);

            // Evicting small subscribers does not help while the share of the large ones is taken.
            if (isInShare)
                EvictOldest(account, bytes);
            if (isInShare && closesPolls)
                ClosePolls(deficit);
            if (!isInShare || deficit > 0)
            {
                if (!MayOverdraw(account, priority) || (_overdraft ?? account) != account)
                    return (_released ??= new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
                _overdraft = account;
            }

            Set(account, bytes, account.Pin);
            return null;
        }
    }

    // Besides revocations, an operator's examination of a hold may exceed the budget: once marks fill it, nothing else can lead to free memory.
    private bool MayOverdraw(Account account, OpenPriority priority) =>
        priority == OpenPriority.Revocation || (priority == OpenPriority.Background && account.Pin == Pin.Mark && MarkExcess > 2 * limit);

    private void Set(Account account, long bytes, Pin pin)
    {
        var (more, releases) = (UsageOf(bytes) - UsageOf(account.Bytes), bytes < account.Bytes);
        (account.Bytes, account.Pin, account.UsedAt) = (bytes, pin, time.GetTimestamp());
        _charged += more;
        account.Node.List?.Remove(account.Node);
        if (account.IsLeaving)
            _leaving += more;
        else if (bytes > 0)
            ListOf(bytes, pin).AddLast(account.Node);
        if (!releases)
            return;
        _released?.SetResult(true);
        _released = null;
    }

    // A pinned activation with a loaded ledger is evicted like any other: it drops the ledger, but stays active.
    private LinkedList<Account> ListOf(long bytes, Pin pin) => bytes != ActivationBytes ? (bytes > SmallBytes ? _large : _small) : pin switch
    {
        Pin.LongPoll => _polled,
        Pin.Hold => _held,
        Pin.Mark => _marked,
        _ => _summaries,
    };

    private Usage UsageOf(long bytes) => bytes > SmallBytes ? new Usage(0, bytes) : new Usage(bytes, 0);

    private long Count(Usage usage) => usage.Small - Math.Min(MarkExcess, 2 * limit) + Math.Min(usage.Large, LargeShare);

    // The usage once the requested evictions have succeeded, and the asking account has so many bytes.
    private Usage Expect(Account asking, long bytes) => _charged - _leaving - UsageOf(asking.IsLeaving ? 0 : asking.Bytes) + UsageOf(bytes);

    private void EvictPinned()
    {
        while ((long)_polled.Count * ActivationBytes > limit / 2)
            Evict(_polled.Last!.Value, Eviction.Forced);
        while (_held.Count > 0 && (long)(_held.Count + _marked.Count) * ActivationBytes > limit / 8)
            Evict(_held.First!.Value, Eviction.Forced);
    }

    // Like EvictOldest, it keeps a tenth free, so that most reservations need not wait.
    private void EvictLarge(Account asking, long bytes)
    {
        while (bytes > SmallBytes && Expect(asking, bytes).Large > LargeShare - (LargeShare / 10) && Oldest(_large, asking) is { } oldest)
            Evict(oldest, Eviction.Shortage);
    }

    private void EvictOldest(Account asking, long bytes)
    {
        while (Count(Expect(asking, bytes)) > limit - (limit / 10)
            && Older(Older(Oldest(_summaries, asking), Oldest(_small, asking)), Oldest(_large, asking)) is { } oldest)
        {
            Evict(oldest, Eviction.Shortage);
        }
    }

    private void ClosePolls(long bytes)
    {
        for (; bytes > 0 && _polled.First?.Value is { } oldest; bytes -= ActivationBytes)
            Evict(oldest, Eviction.Forced);
    }

    private static Account? Oldest(LinkedList<Account> accounts, Account except) => (accounts.First == except.Node ? except.Node.Next : accounts.First)?.Value;

    private static Account? Older(Account? one, Account? other) => one is null || other?.UsedAt < one.UsedAt ? other : one;

    private void Evict(Account account, Eviction cause)
    {
        account.Node.List!.Remove(account.Node);
        account.IsLeaving = true;
        _leaving += UsageOf(account.Bytes);
        account.RequestEviction(cause);
    }

    /// <summary>Bytes of small subscribers, and of large ones.</summary>
    private readonly record struct Usage(long Small, long Large)
    {
        public static Usage operator +(Usage left, Usage right) => new(left.Small + right.Small, left.Large + right.Large);

        public static Usage operator -(Usage left, Usage right) => new(left.Small - right.Small, left.Large - right.Large);
    }

    /// <summary>One subscriber's charge. Only the budget changes it.</summary>
    internal sealed class Account
    {
        /// <param name="requestEviction">Called under the budget's lock. It must only schedule work, which ends with <see cref="EndEviction"/>.</param>
        public Account(Action<Eviction> requestEviction) => (RequestEviction, Node) = (requestEviction, new LinkedListNode<Account>(this));

        public Action<Eviction> RequestEviction { get; }

        public LinkedListNode<Account> Node { get; }

        public long Bytes { get; set; }

        public Pin Pin { get; set; }

        public long UsedAt { get; set; }

        public bool IsLeaving { get; set; }
    }
}
