namespace OrleansPim.Vault.Storage;

/// <summary>Local space for data that does not fit into memory, and the limits of what stays in memory. Thread-safe.</summary>
/// <param name="store">Holds the files. Subscribers' data in them stays encrypted, as in the packs.</param>
internal sealed class ScratchSpace(IPrunableVault store) : IDisposable
{
    private long _names;
    private bool _mayPause;

    /// <summary>Holds the files.</summary>
    public IPrunableVault Store => store;

    /// <summary>The bytes that are sorted in memory before they go to a file.</summary>
    public int SortLength { get; init; } = 8 * 1024 * 1024;

    /// <summary>The bytes of a <see cref="ScratchList{T}"/> that stay in memory.</summary>
    public int ListLength { get; init; } = 2 * 1024 * 1024;

    /// <summary>The local folder that takes the files of those lists.</summary>
    public string Parent { get; init; } = Path.GetTempPath();

    /// <summary>About how many bytes are read for one range of subscribers. Up to three ranges are in memory.</summary>
    public int RangeLength { get; init; } = 12 * 1024 * 1024;

    /// <summary>Uses a new folder, which is created only if it is needed.</summary>
    /// <param name="parent">The folder to create it in; empty for the system's temporary folder.</param>
    public static ScratchSpace In(string parent = "") => parent.Length > 0 ? new(new ScratchFolder(parent)) { Parent = parent } : In(Path.GetTempPath());

    /// <summary>Keeps everything in memory, for a process that may have no disk. It need not be disposed.</summary>
    public static ScratchSpace None() => new(In().Store) { SortLength = int.MaxValue, ListLength = int.MaxValue };

    /// <summary>As <see cref="In"/>, for a process that serves no phones, so that <see cref="MakeRoom"/> may pause it.</summary>
    /// <inheritdoc cref="In"/>
    public static ScratchSpace ForJob(string parent)
    {
        var scratch = In(parent);
        scratch._mayPause = true;
        return scratch;
    }

    /// <summary>Prepares for large arrays, if the heap limit is mostly taken by free memory.</summary>
    /// <remarks>
    /// With the node's threshold for large objects, the runtime keeps freed memory for small ones. A large array then fails under a limit of 128 MiB
    /// with less than a third of it in use. Only an aggressive collection returns that memory.
    /// </remarks>
    public void MakeRoom()
    {
        if (_mayPause && GC.GetGCMemoryInfo() is var last
            && last.TotalCommittedBytes > last.TotalAvailableMemoryBytes / 2 && last.HeapSizeBytes < last.TotalCommittedBytes * 2 / 3)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }
    }

    /// <summary>A beginning for file names that has not been used yet.</summary>
    public string NewName() => FormattableString.Invariant($"sort/{Interlocked.Increment(ref _names)}");

    public void Dispose() => (store as IDisposable)?.Dispose();
}
