using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Faults;

/// <summary>Simulates bit rot or forgery of blobs in one store, until they are rewritten or deleted.</summary>
/// <remarks>
/// Real bit rot changes content without changing the version, which no write through a store can do. So the stored data stays intact, and
/// reads are altered instead. The damage thus ends with the fault, even if the process crashes. Thread-safe.
/// </remarks>
internal sealed class RottenBlobs
{
    private readonly Dictionary<BlobKey, BlobVersion> _versions = [];
    private readonly Lock _lock = new();
    private volatile Func<BlobKey, ReadOnlyMemory<byte>, byte[]> _damage = FlipBit;
    private long _damaged;
    private long _served;

    /// <summary>How many were damaged since the last <see cref="Clear"/>.</summary>
    public long Damaged => Interlocked.Read(ref _damaged);

    /// <summary>How many are damaged still.</summary>
    public int Remaining
    {
        get
        {
            lock (_lock)
                return _versions.Count;
        }
    }

    /// <summary>How often a damaged one was read.</summary>
    public long Reads => Interlocked.Read(ref _served);

    /// <summary>Sets how a damaged blob's content is altered; <see langword="null"/> flips a bit.</summary>
    public void Become(Func<BlobKey, ReadOnlyMemory<byte>, byte[]>? damage) => _damage = damage ?? FlipBit;

    /// <summary>Marks this version of a blob as damaged.</summary>
    public void Add(BlobKey key, BlobVersion version)
    {
        lock (_lock)
            _versions[key] = version;
        Interlocked.Increment(ref _damaged);
    }

    /// <summary>Clears the damage of a blob that was written or deleted.</summary>
    public void Remove(BlobKey key)
    {
        lock (_lock)
            _versions.Remove(key);
    }

    /// <summary>Clears the damage of a listed blob if its version shows that some process has rewritten it.</summary>
    public void See(BlobKey key, BlobVersion version)
    {
        lock (_lock)
        {
            if (_versions.TryGetValue(key, out var damaged) && damaged != version)
                _versions.Remove(key);
        }
    }

    /// <summary>Clears all damage and the counters.</summary>
    public void Clear()
    {
        lock (_lock)
            _versions.Clear();
        Interlocked.Exchange(ref _damaged, 0);
        Interlocked.Exchange(ref _served, 0);
    }

    /// <summary>Returns the blob, with altered content if it is damaged.</summary>
    public Blob Read(BlobKey key, Blob blob)
    {
        lock (_lock)
        {
            if (!_versions.TryGetValue(key, out var version))
                return blob;
            if (version != blob.Version || blob.Content.IsEmpty)
            {
                _versions.Remove(key);
                return blob;
            }
        }

        Interlocked.Increment(ref _served);
        return blob with { Content = _damage(key, blob.Content) };
    }

    private static byte[] FlipBit(BlobKey key, ReadOnlyMemory<byte> content)
    {
        var changed = content.ToArray();
        changed[changed.Length / 2] ^= 1;
        return changed;
    }
}
