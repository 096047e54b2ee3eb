using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc4918Locking;

/// <summary>The locks of all subscribers whose requests this gateway serves.</summary>
/// <remarks>
/// Thread-safe. Locks exist only in this process's memory, and only coordinate cooperating clients. The grain protects the data by checking every ETag at the
/// commit. RFC 4918 section 6.6 allows a server to lose locks, as happens at a restart.
/// </remarks>
internal sealed class LockTable(TimeProvider time)
{
    /// <summary>The most locks of one subscriber.</summary>
    public const int MaximumLocks = 256;

    /// <summary>The longest that a lock lasts without being refreshed.</summary>
    public static readonly TimeSpan MaximumTimeout = TimeSpan.FromHours(1);

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<SubscriberId, ImmutableList<ActiveLock>> _locks = new();
    private long _sweptAt = time.GetTimestamp();

    /// <summary>How many subscribers have an entry, expired locks included.</summary>
    public int Subscribers => _locks.Count;

    /// <summary>Returns a subscriber's active locks, and removes the expired ones.</summary>
    public IReadOnlyList<ActiveLock> Of(SubscriberId subscriber)
    {
        if (!_locks.TryGetValue(subscriber, out var locks))
            return [];
        var now = time.GetUtcNow();
        if (locks.TrueForAll(held => held.Expires > now))
            return locks;
        Update(subscriber, current => current.RemoveAll(held => held.Expires <= now));
        return _locks.TryGetValue(subscriber, out locks) ? locks : [];
    }

    /// <summary>Takes a lock unless it conflicts with an existing one.</summary>
    /// <param name="subscriber">The subscriber who owns the resource.</param>
    /// <param name="wanted">The requested lock; its token and expiry are assigned here.</param>
    /// <param name="taken">The lock as taken.</param>
    /// <returns>The conflicting lock; <see langword="null"/> on success.</returns>
    /// <exception cref="HttpRefusal">The subscriber has too many locks.</exception>
    public ActiveLock? TryTake(SubscriberId subscriber, ActiveLock wanted, out ActiveLock taken)
    {
        RequestTrial.Exclude();
        var fresh = wanted with { Token = NewToken(), Expires = time.GetUtcNow() + wanted.Timeout };
        ActiveLock? rival = null;
        Sweep();
        Of(subscriber);
        Update(subscriber, locks =>
        {
            rival = locks.Find(held => (held.IsExclusive || fresh.IsExclusive)
                && (held.Covers(fresh.Root) || (fresh.IsDeep && ActiveLock.IsBelow(held.Root, fresh.Root))));
            if (rival is null && locks.Count >= MaximumLocks)
                throw new HttpRefusal(StatusCodes.Status403Forbidden, $"A subscriber can hold at most {MaximumLocks} locks.");
            return rival is null ? locks.Add(fresh) : locks;
        });
        taken = fresh;
        return rival;
    }

    /// <summary>Restarts a lock's timeout.</summary>
    /// <returns>The lock; <see langword="null"/> if there is none with this token that covers the address.</returns>
    public ActiveLock? Refresh(SubscriberId subscriber, string href, string token, TimeSpan? timeout)
    {
        RequestTrial.Exclude();
        if (Of(subscriber).FirstOrDefault(held => held.Token == token && held.Covers(href)) is not { } found)
            return null;
        var length = timeout ?? found.Timeout;
        var longer = found with { Timeout = length, Expires = time.GetUtcNow() + length };
        Update(subscriber, locks => locks.Contains(found) ? locks.Replace(found, longer) : locks);
        return longer;
    }

    /// <summary>Releases a lock.</summary>
    /// <returns>Whether there was one with this token that covers the address.</returns>
    public bool Release(SubscriberId subscriber, string href, string token)
    {
        RequestTrial.Exclude();
        var found = Of(subscriber).FirstOrDefault(held => held.Token == token && held.Covers(href));
        if (found is not null)
            Update(subscriber, locks => locks.Remove(found));
        return found is not null;
    }

    /// <summary>Removes the locks on and below a resource that was deleted or moved.</summary>
    public void Forget(SubscriberId subscriber, string href)
    {
        if (_locks.ContainsKey(subscriber))
            Update(subscriber, locks => locks.RemoveAll(held => ActiveLock.Same(held.Root, href) || ActiveLock.IsBelow(held.Root, href)));
    }

    // Without this, the expired locks of subscribers who never return would stay until the process ends.
    private void Sweep()
    {
        var last = Volatile.Read(ref _sweptAt);
        if (time.GetElapsedTime(last) < SweepInterval || Interlocked.CompareExchange(ref _sweptAt, time.GetTimestamp(), last) != last)
            return;
        foreach (var subscriber in _locks.Keys)
            Of(subscriber);
    }

    private void Update(SubscriberId subscriber, Func<ImmutableList<ActiveLock>, ImmutableList<ActiveLock>> change)
    {
        var locks = _locks.AddOrUpdate(subscriber, _ => change([]), (_, current) => change(current));
        if (locks.IsEmpty)
            _locks.TryRemove(KeyValuePair.Create(subscriber, locks));
    }

    /// <summary>Creates a random (version 4) UUID as a URN (RFC 9562 section 5.4).</summary>
    private static string NewToken()
    {
        var bytes = RandomNumberGenerator.GetBytes(16);
        bytes[6] = (byte)((bytes[6] & 0x0F) | 0x40);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return $"urn:uuid:{new Guid(bytes, bigEndian: true)}";
    }
}

/// <summary>An active write lock (RFC 4918 section 6).</summary>
/// <param name="Token">Its token, a <c>urn:uuid:</c>.</param>
/// <param name="Root">The locked path, in canonical form.</param>
/// <param name="IsExclusive">Whether the lock is exclusive rather than shared.</param>
/// <param name="IsDeep">Whether it covers everything below.</param>
/// <param name="Owner">The client's description of the lock's owner: an XML element or text; empty if there is none.</param>
/// <param name="Timeout">How long it lasts unless refreshed.</param>
/// <param name="Expires">The expiry time.</param>
internal sealed record ActiveLock(
    string Token, string Root, bool IsExclusive, bool IsDeep, string Owner, TimeSpan Timeout, DateTimeOffset Expires)
{
    /// <summary>Whether it covers an address.</summary>
    public bool Covers(string href) => Same(href, Root) || (IsDeep && IsBelow(href, Root));

    /// <summary>Whether two paths are equal, ignoring a trailing slash.</summary>
    public static bool Same(string one, string other) => one.AsSpan().TrimEnd('/').SequenceEqual(other.AsSpan().TrimEnd('/'));

    /// <summary>Whether an address is within a collection.</summary>
    public static bool IsBelow(string href, string collection)
    {
        var top = collection.AsSpan().TrimEnd('/');
        return href.Length > top.Length && href.AsSpan().StartsWith(top) && href[top.Length] == '/';
    }

    /// <summary>Returns the path of the parent collection.</summary>
    public static string ParentOf(string href)
    {
        var path = href.AsSpan().TrimEnd('/');
        return path.LastIndexOf('/') is > 0 and var slash ? path[..(slash + 1)].ToString() : Hrefs.Root;
    }
}
