namespace OrleansPim.Gateway.Feeds;

/// <summary>A gateway's cache of feeds and links. Everything in it can be made again.</summary>
/// <remarks>
/// Each entry is charged to one subscriber. A subscriber who exceeds a quarter of the capacity (the share) loses their own least recently used entries.
/// Other subscribers' entries are evicted only when the whole cache is full. Thread-safe; one for a process.
/// </remarks>
/// <param name="capacity">In bytes.</param>
/// <param name="time">Tells when entries expire.</param>
internal sealed class FeedMemory(long capacity, TimeProvider time)
{
    private const long MaximumBytes = 256 * 1024 * 1024;
    private const int PartsOfHeap = 8;
    private const int Shares = 4;
    private const int BytesOfEntry = 512;

    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(30);

    private readonly Lock _lock = new();
    private readonly Dictionary<(Type, string), Entry> _entries = [];
    private readonly Dictionary<SubscriberId, Usage> _usages = [];
    private readonly Usage _all = new();

    /// <summary>The most bytes of one subscriber's entries.</summary>
    public long Share => capacity / Shares;

    /// <summary>The capacity for a heap limit in bytes: an eighth of it, and 256 MiB at most.</summary>
    public static long CapacityFor(long heapLimit) => Math.Min(MaximumBytes, heapLimit / PartsOfHeap);

    /// <summary>Whether a value of that many bytes can be kept at all.</summary>
    public bool Fits(long bytes) => BytesOfEntry + bytes <= Share;

    public T? Find<T>(SubscriberId user, string key)
        where T : class
    {
        lock (_lock)
        {
            if (!_entries.TryGetValue((typeof(T), key), out var entry))
                return null;
            Remove(entry);
            Add(entry.Key, entry.Content, entry.Owner, user == entry.Owner ? entry.OtherUser : user);
            return (T)entry.Content.Value;
        }
    }

    /// <summary>Keeps a value, if it <see cref="Fits"/>.</summary>
    /// <param name="user">The subscriber who is charged for it.</param>
    /// <param name="key">Unique among the values of its type.</param>
    /// <param name="value">The value, which is returned.</param>
    /// <param name="bytes">About how much memory it takes.</param>
    /// <param name="placeholder">Makes a small value that replaces it when it is evicted because the user's share is full.</param>
    public T Keep<T>(SubscriberId user, string key, T value, long bytes, Func<T>? placeholder = null)
        where T : class
    {
        lock (_lock)
        {
            if (_entries.TryGetValue((typeof(T), key), out var former))
                Remove(former);
            if (!Fits(bytes))
                return value;
            Add((typeof(T), key), new Content(value, BytesOfEntry + bytes, placeholder), user, former?.Owner == user ? former.OtherUser : former?.Owner);
            while (BytesOf(user) > Share)
            {
                // Placeholders free almost nothing, and go last.
                var own = _usages[user].Entries;
                Displace(own.FirstOrDefault(entry => !entry.Content.IsPlaceholder && !ReferenceEquals(entry.Content.Value, value)) ?? own.First!.Value);
            }

            while (_all.Entries.First?.Value is { } oldest && (_all.Bytes > capacity || time.GetUtcNow() - oldest.UsedAt > Lifetime))
                Remove(oldest);
            return value;
        }
    }

    // A calendar that another subscriber uses too counts for them from now on, if they have room.
    private void Displace(Entry entry)
    {
        Remove(entry);
        if (entry.OtherUser is { } other && BytesOf(other) + entry.Content.Bytes <= Share)
            Add(entry.Key, entry.Content, other, null);
        else if (entry.Content.Placeholder is { } placeholder)
            Add(entry.Key, new Content(placeholder(), BytesOfEntry + (sizeof(char) * entry.Key.Name.Length), null, IsPlaceholder: true), entry.Owner, null);
    }

    private long BytesOf(SubscriberId user) => _usages.GetValueOrDefault(user)?.Bytes ?? 0;

    private void Add((Type, string) key, Content content, SubscriberId owner, SubscriberId? otherUser)
    {
        if (!_usages.TryGetValue(owner, out var own))
            _usages[owner] = own = new Usage();
        var entry = _entries[key] = new Entry(key, content, owner, otherUser, time.GetUtcNow());
        (entry.InAll, entry.InOwn) = (_all.Entries.AddLast(entry), own.Entries.AddLast(entry));
        (_all.Bytes, own.Bytes) = (_all.Bytes + content.Bytes, own.Bytes + content.Bytes);
    }

    private void Remove(Entry entry)
    {
        var own = _usages[entry.Owner];
        _entries.Remove(entry.Key);
        _all.Entries.Remove(entry.InAll!);
        own.Entries.Remove(entry.InOwn!);
        (_all.Bytes, own.Bytes) = (_all.Bytes - entry.Content.Bytes, own.Bytes - entry.Content.Bytes);
        if (own.Entries.Count == 0)
            _usages.Remove(entry.Owner);
    }

    private sealed record Content(object Value, long Bytes, Func<object>? Placeholder, bool IsPlaceholder = false);

    private sealed record Entry((Type Type, string Name) Key, Content Content, SubscriberId Owner, SubscriberId? OtherUser, DateTimeOffset UsedAt)
    {
        public LinkedListNode<Entry>? InAll { get; set; }

        public LinkedListNode<Entry>? InOwn { get; set; }
    }

    /// <summary>Entries, the least recently used first, and their bytes.</summary>
    private sealed class Usage
    {
        public LinkedList<Entry> Entries { get; } = new();

        public long Bytes { get; set; }
    }
}

/// <summary>Limits how often one secret calendar URL is read, and how often one subscriber triggers an immediate fetch.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal sealed class FeedLimit(TimeProvider time)
{
    public const int PerMinute = 10;

    private readonly KeyedCounter<string> _counts = new(TimeSpan.FromMinutes(1), capacity: 65_536, time);

    public bool TryTake(string key) => _counts.TryTake(key, PerMinute);
}
