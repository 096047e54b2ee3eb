using OrleansPim.Outbound.Limits;
using OrleansPim.Outbound.Network;

namespace OrleansPim.Gateway.Requests.Limits;

/// <summary>Limits the open connections. Those of subscribers are kept; of all others, the oldest make room for new ones.</summary>
/// <remarks>
/// Thread-safe. A new connection is never refused, because it cannot yet be told from a phone's: refusals would let idle connections lock phones out.
/// It stays anonymous until one of its requests is authenticated and the subscriber's share has room for it.
/// </remarks>
/// <param name="total">The most anonymous connections. One address may have half of them.</param>
/// <param name="signedIn">Counts the connections of subscribers.</param>
internal sealed class ConnectionTable(int total, SharedLimit signedIn)
{
    /// <summary>The name of the limit on anonymous connections.</summary>
    public const string Name = "anonymous_connections";

    private readonly Lock _lock = new();
    private readonly Dictionary<ClientAddress, AddressConnections> _anonymous = [];
    private long _added;
    private int _count;

    /// <summary>The most connections of both kinds.</summary>
    public long Capacity => total + signedIn.Total;

    /// <summary>Counts the connections that were closed to make room.</summary>
    public OutcomeCounter<Exceeded> Evictions { get; } = new();

    /// <summary>Adds a connection until the result is disposed. If that exceeds a limit, closes the oldest one of the address that has the most.</summary>
    /// <param name="address">The remote address.</param>
    /// <param name="close">Closes this connection.</param>
    public Entry Add(ClientAddress address, Action close)
    {
        var entry = new Entry(this, address, close);
        Entry? evicted = null;
        lock (_lock)
        {
            if (!_anonymous.TryGetValue(address, out var own))
                _anonymous[address] = own = new();
            entry.Turn = own.Turn;
            entry.Place = own.AddLast(entry);
            var isBeyondShare = own.Count > total / 2;
            if (++_count > total || isBeyondShare)
            {
                // Among equals, the oldest connection goes, and so never the new one.
                evicted = (isBeyondShare ? own : _anonymous.Values.MaxBy(list => (list.Count, -list.First!.Value.Number)))!.First!.Value;
                RemoveAnonymous(evicted);
                Evictions.Add(isBeyondShare ? Exceeded.Share : Exceeded.Total);
            }
        }

        evicted?.Close();
        return entry;
    }

    private void SignIn(Entry entry, SubscriberId subscriber)
    {
        lock (_lock)
        {
            if (entry.Place is not null && (entry.Reservation = signedIn.TryReserve(LimitHolder.Of(subscriber), 1)) is not null)
                RemoveAnonymous(entry);
        }
    }

    private void Remove(Entry entry)
    {
        lock (_lock)
        {
            RemoveAnonymous(entry);
            entry.Reservation?.Dispose();
        }
    }

    private void RemoveAnonymous(Entry entry)
    {
        if (entry.Place?.List is not { } list)
            return;
        list.Remove(entry.Place);
        (entry.Place, _count) = (null, _count - 1);
        if (list.Count == 0)
            _anonymous.Remove(entry.Address);
    }

    /// <summary>One connection. Its requests find it among their features.</summary>
    internal sealed class Entry(ConnectionTable table, ClientAddress address, Action close) : IDisposable
    {
        public ClientAddress Address => address;

        /// <summary>Lets the address's connections start one at a time.</summary>
        public SemaphoreSlim? Turn { get; set; }

        /// <summary>Rises with the time of arrival.</summary>
        public long Number { get; } = Interlocked.Increment(ref table._added);

        /// <summary>Its place among the anonymous connections of its address; <see langword="null"/> once it has left them.</summary>
        public LinkedListNode<Entry>? Place { get; set; }

        public SharedLimit.Reservation? Reservation { get; set; }

        /// <summary>Charges the connection to the first subscriber who is authenticated on it and has room for it.</summary>
        public void SignIn(SubscriberId subscriber)
        {
            // Only a connection's first request takes the lock.
            if (Place is not null)
                table.SignIn(this, subscriber);
        }

        /// <summary>Waits until the address's earlier connections have started, and then behind the work that the thread pool already has.</summary>
        /// <remarks>So a burst of connections starts as fast as the processors allow, but other clients' requests do not queue behind all of it.</remarks>
        /// <param name="closed">Ends the wait. An evicted connection that kept waiting would count against the server's limit for all addresses.</param>
        /// <returns><see langword="false"/> if the connection was closed while it waited.</returns>
        public async Task<bool> TakeTurnAsync(CancellationToken closed)
        {
            var wait = Turn!.WaitAsync(closed);
            await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            if (wait.IsCanceled)
                return false;
            try
            {
                await Task.Yield();
                return true;
            }
            finally
            {
                Turn.Release();
            }
        }

        public void Close() => close();

        public void Dispose() => table.Remove(this);
    }

    /// <summary>The anonymous connections of one address, the oldest first.</summary>
    private sealed class AddressConnections : LinkedList<Entry>
    {
        public SemaphoreSlim Turn { get; } = new(1);
    }
}
