using OrleansPim.Replication;

namespace OrleansPim.Grains.Capacity;

/// <summary>Accounts for the memory of a silo's subscribers, and asks the least recently used ones to leave when it runs short.</summary>
/// <remarks>
/// An eviction is a request: the subscriber handles it on its own scheduler, and declines while it is in use. Memory stays charged until it is
/// really released, so a reservation may have to wait. Thread-safe.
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

    private readonly Lock _gate = new();

    // Both least recently used first, and without the accounts that were asked to leave.
    private readonly LinkedList<Account> _summaries = [];
    private readonly LinkedList<Account> _loaded = [];
    private long _charged;
    private long _leaving;
    private TaskCompletionSource? _released;

    /// <summary>The budget, in bytes.</summary>
    public long Limit => limit;

    /// <summary>What all subscribers are charged, in bytes.</summary>
    public long Charged => Volatile.Read(ref _charged);

    /// <summary>Sets what a subscriber is charged for memory that it already has, and makes it the most recently used.</summary>
    public void Charge(Account account, long bytes)
    {
        lock (_gate)
        {
            Set(account, bytes);

            // A subscriber that has outgrown the whole budget leaves first, instead of displacing all others.
            if (bytes > limit && !account.IsLeaving)
                Evict(account, isForRoom: true);
            while (_summaries.First?.Value is { } oldest && time.GetElapsedTime(oldest.UsedAt) > SummaryIdleTime)
                Evict(oldest, isForRoom: false);
            MakeRoom(account, 0);
        }
    }

    /// <summary>Raises a subscriber's charge before it allocates the memory.</summary>
    /// <returns><see langword="false"/> if not enough memory was released within <see cref="Timeout"/>.</returns>
    public async ValueTask<bool> TryReserveAsync(Account account, long bytes)
    {
        var start = time.GetTimestamp();
        while (TryReserve(account, bytes) is { } released)
        {
            if (time.GetElapsedTime(start) >= Timeout)
                return false;
            using var stop = new CancellationTokenSource();
            await Task.WhenAny(released, Task.Delay(RetryInterval, time, stop.Token));
            stop.CancelHere();
        }

        return true;
    }

    /// <summary>Answers an eviction request. An account that keeps memory becomes the most recently used.</summary>
    /// <param name="account">The account that was asked.</param>
    /// <param name="bytes">What it is still charged; 0 takes it off the list.</param>
    public void EndEviction(Account account, long bytes)
    {
        lock (_gate)
        {
            if (account.IsLeaving)
                _leaving -= account.Bytes;
            account.IsLeaving = false;
            Set(account, bytes);
        }
    }

    // Returns null if it succeeded, and otherwise a task that completes when memory is released.
    private Task? TryReserve(Account account, long bytes)
    {
        lock (_gate)
        {
            var more = bytes - account.Bytes;
            MakeRoom(account, more);
            if (more > 0 && _charged + more > limit)
                return (_released ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            Set(account, bytes);
            return null;
        }
    }

    private void Set(Account account, long bytes)
    {
        var more = bytes - account.Bytes;
        account.Bytes = bytes;
        _charged += more;
        account.UsedAt = time.GetTimestamp();
        account.Node.List?.Remove(account.Node);
        if (account.IsLeaving)
            _leaving += more;
        else if (bytes > 0)
            (bytes == ActivationBytes ? _summaries : _loaded).AddLast(account.Node);
        if (more >= 0)
            return;
        _released?.SetResult();
        _released = null;
    }

    // Keeps a tenth of the budget free, so that most reservations need not wait.
    private void MakeRoom(Account asking, long bytes)
    {
        while (_charged - _leaving + bytes > limit - (limit / 10))
        {
            var (summary, loaded) = (Oldest(_summaries, asking), Oldest(_loaded, asking));
            if ((summary is null || loaded?.UsedAt < summary.UsedAt ? loaded : summary) is not { } oldest)
                return;
            Evict(oldest, isForRoom: true);
        }
    }

    private static Account? Oldest(LinkedList<Account> accounts, Account except) => (accounts.First == except.Node ? except.Node.Next : accounts.First)?.Value;

    private void Evict(Account account, bool isForRoom)
    {
        account.Node.List!.Remove(account.Node);
        account.IsLeaving = true;
        _leaving += account.Bytes;
        account.RequestEviction(isForRoom);
    }

    /// <summary>One subscriber's charge. Only the budget changes it.</summary>
    internal sealed class Account
    {
        /// <param name="requestEviction">
        /// Called under the budget's lock, with whether memory is short. It must only schedule work, which ends with <see cref="EndEviction"/>.
        /// </param>
        public Account(Action<bool> requestEviction) => (RequestEviction, Node) = (requestEviction, new LinkedListNode<Account>(this));

        public Action<bool> RequestEviction { get; }

        public LinkedListNode<Account> Node { get; }

        public long Bytes { get; set; }

        public long UsedAt { get; set; }

        public bool IsLeaving { get; set; }
    }
}
