using OrleansPim.Replication.Stores;

namespace OrleansPim.TestKit.Stores;

/// <summary>A region store in memory, and what can happen to one behind the product's back.</summary>
/// <remarks>
/// Deterministic: no threads, and every call completes before it returns. Thread-safe. Missing until
/// <see cref="CreateAsync"/>, as every store is. Tokens count the writes of the object, so nothing that happens to the contents
/// makes one come twice.
/// </remarks>
public sealed class SimulatedRegionStore : IRegionStore
{
    private readonly Lock _lock = new();
    private readonly HashSet<BlobVersion> _unreadable = [];
    private readonly Dictionary<BlobVersion, DateTimeOffset?> _modified = [];
    private SortedDictionary<BlobKey, Blob>? _blobs;
    private SortedDictionary<BlobKey, Blob>? _onFailingDisk;
    private long _writes;

    /// <inheritdoc/>
    public bool KeepsVersions { get; set; }

    /// <summary>The clock by which it dates its blobs in listings, like a cloud store; <see langword="null"/> for no dates, like a folder.</summary>
    public TimeProvider? Clock { get; set; }

    /// <summary>A store that exists and is empty.</summary>
    public static SimulatedRegionStore CreateEmpty()
    {
        var store = new SimulatedRegionStore();
        store._blobs = [];
        return store;
    }

    /// <inheritdoc/>
    public ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ThrowIfNothing(key);
        lock (_lock)
        {
            if (IsUnreadable(key))
                throw new RegionUnavailableException(RegionFailure.Unreachable, "The simulated store returned 500 InternalError.") { IsResponse = true };
            return Answer(Existing().TryGetValue(key, out var blob) ? Copy(blob) : (Blob?)null);
        }
    }

    /// <inheritdoc/>
    public ValueTask<BlobVersion?> TryWriteAsync(
        BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ThrowIfNothing(key);
        if (content.Length > IRegionStore.MaximumContentLength)
            throw new ArgumentException($"The content has {content.Length} bytes; at most 4 MiB fit.", nameof(content));
        lock (_lock)
        {
            BlobVersion? current = Existing().TryGetValue(key, out var blob) ? blob.Version : null;
            return Answer(current == expected ? Write(key, content) : (BlobVersion?)null);
        }
    }

    /// <inheritdoc/>
    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ThrowIfNothing(key);
        lock (_lock)
        {
            return Answer(Existing().TryGetValue(key, out var blob) && blob.Version == expected && Existing().Remove(key));
        }
    }

    /// <inheritdoc/>
    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, IRegionStore.MaximumPageSize);
        lock (_lock)
        {
            var lines = Existing()
                .Where(line => line.Key.Value.StartsWith(prefix, StringComparison.Ordinal)
                    && (after is not { } last || line.Key.CompareTo(last) > 0))
                .Take(limit + 1)
                .Select(line => new BlobInfo(line.Key, line.Value.Version, line.Value.Content.Length)
                {
                    ModifiedAt = _modified.GetValueOrDefault(line.Value.Version),
                })
                .ToList();
            if (lines.Count <= limit)
                return Answer(new BlobPage(lines, null));
            lines.RemoveAt(limit);
            return Answer(new BlobPage(lines, lines[^1].Key));
        }
    }

    /// <inheritdoc/>
    public ValueTask CreateAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
            _blobs ??= [];
        return ValueTask.CompletedTask;
    }

    /// <summary>Deletes the whole store: missing from now on, until it is created again.</summary>
    public void Remove()
    {
        lock (_lock)
            _blobs = _onFailingDisk = null;
    }

    /// <summary>What the store holds now; <see langword="null"/> if it is missing.</summary>
    public IReadOnlyDictionary<BlobKey, Blob>? TakeSnapshot()
    {
        lock (_lock)
            return _blobs is null ? null : new SortedDictionary<BlobKey, Blob>(_blobs);
    }

    /// <summary>What lies under a key now, without asking the store; <see langword="null"/> if nothing does. Not to be changed.</summary>
    public Blob? Peek(BlobKey key)
    {
        lock (_lock)
            return _blobs is not null && _blobs.TryGetValue(key, out var blob) ? blob : null;
    }

    /// <summary>Whether the blob under a key would be the same after a power cut.</summary>
    public bool IsDurable(BlobKey key)
    {
        lock (_lock)
            return _onFailingDisk is null || (_onFailingDisk.TryGetValue(key, out var stored) && stored.Version == Peek(key)?.Version);
    }

    /// <summary>Whether what is written now may be gone after a power cut.</summary>
    public bool HasFailingDisk
    {
        get
        {
            lock (_lock)
                return _onFailingDisk is not null;
        }
    }

    /// <summary>Loses one blob, as a failing disk does.</summary>
    public void Lose(BlobKey key)
    {
        lock (_lock)
        {
            Existing().Remove(key);
            _onFailingDisk?.Remove(key);
        }
    }

    /// <summary>Puts everything back as it was, tokens included: an operator restored last night's copy.</summary>
    /// <param name="snapshot">From <see cref="TakeSnapshot"/>.</param>
    public void Restore(IReadOnlyDictionary<BlobKey, Blob>? snapshot)
    {
        lock (_lock)
        {
            _blobs = snapshot is null ? null : new SortedDictionary<BlobKey, Blob>(snapshot.ToDictionary());
            _onFailingDisk = null;
        }
    }

    /// <summary>Puts only some blobs back as they were. Those that the snapshot lacks are deleted.</summary>
    public void Restore(IReadOnlyDictionary<BlobKey, Blob> snapshot, Func<string, bool> isChosen)
    {
        lock (_lock)
        {
            var others = _blobs!.Where(blob => !isChosen(blob.Key.Value));
            var chosen = snapshot.Where(blob => isChosen(blob.Key.Value));
            _blobs = new SortedDictionary<BlobKey, Blob>(others.Concat(chosen).ToDictionary());
        }
    }

    /// <summary>From now on every fsync fails: what is written stays in memory alone, and the store confirms nothing.</summary>
    public void FailDisk()
    {
        lock (_lock)
            _onFailingDisk ??= _blobs is null ? null : new SortedDictionary<BlobKey, Blob>(_blobs);
    }

    /// <summary>The disk works again, and has what was written meanwhile after all.</summary>
    public void HealDisk()
    {
        lock (_lock)
            _onFailingDisk = null;
    }

    /// <summary>The power fails, and comes back with the disk: what was in memory alone is gone.</summary>
    public void CutPower()
    {
        lock (_lock)
            (_blobs, _onFailingDisk) = (_onFailingDisk ?? _blobs, null);
    }

    /// <summary>Changes a content in place, as a failing disk does: the token stays.</summary>
    /// <param name="key">A blob that exists.</param>
    /// <param name="damage">Gives the new content; gets a copy that it may change.</param>
    public void Damage(BlobKey key, Func<byte[], byte[]> damage)
    {
        lock (_lock)
        {
            var blob = Existing()[key];
            blob = blob with { Content = damage(blob.Content.ToArray()) };
            Existing()[key] = blob;
            if (_onFailingDisk?.ContainsKey(key) == true)
                _onFailingDisk[key] = blob;
        }
    }

    /// <summary>Makes every read of a blob fail until it is overwritten. It is still listed.</summary>
    public void MakeUnreadable(BlobKey key)
    {
        lock (_lock)
            _unreadable.Add(Existing()[key].Version);
    }

    /// <summary>Whether reads of a blob fail because of <see cref="MakeUnreadable"/>.</summary>
    public bool IsUnreadable(BlobKey key)
    {
        lock (_lock)
            return _unreadable.Count > 0 && Peek(key) is { } blob && _unreadable.Contains(blob.Version);
    }

    private static Blob Copy(Blob blob) => blob with { Content = blob.Content.ToArray() };

    private ValueTask<T> Answer<T>(T answer) => _onFailingDisk is null
        ? ValueTask.FromResult(answer)
        : throw new RegionUnavailableException(RegionFailure.Unreachable, "The simulated disk did not store what was written to it.");

    private static void ThrowIfNothing(BlobKey key)
    {
        if (key.Value.Length == 0)
            throw new ArgumentException("The key names nothing.", nameof(key));
    }

    private BlobVersion Write(BlobKey key, ReadOnlyMemory<byte> content)
    {
        var version = new BlobVersion($"w{++_writes}");
        Existing()[key] = new Blob(content.ToArray(), version);
        if (Clock is not null)
            _modified[version] = Clock.GetUtcNow();
        return version;
    }

    private SortedDictionary<BlobKey, Blob> Existing() =>
        _blobs ?? throw new RegionUnavailableException(RegionFailure.Missing, "The simulated store is missing.");
}
