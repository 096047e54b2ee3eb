namespace OrleansPim.Gateway.ImportExport;

/// <summary>How far an import has come. One import writes it, and any thread may read it.</summary>
internal sealed class ImportProgress
{
    /// <summary>What opening a file costs, in bytes of content.</summary>
    private const int FileOverhead = 64 * 1024;

    private long _total;
    private long _done;
    private int _items;

    /// <summary>The items that were stored, updated or found to exist.</summary>
    public int Items => Volatile.Read(ref _items);

    /// <summary>How many items the preview found; 0 without a preview.</summary>
    public int ExpectedItems { get; set; }

    /// <summary>The processed part of the expected items, or else of an archive's bytes; otherwise <see langword="null"/>.</summary>
    public int? Percent => ExpectedItems > 0 ? (int)Math.Min(100, 100L * Items / ExpectedItems)
        : Volatile.Read(ref _total) is > 0 and var total ? (int)(100 * Volatile.Read(ref _done) / total)
        : null;

    /// <summary>The marker that has yet to be committed, if any.</summary>
    public ImportMarker? Marker { get; set; }

    /// <summary>Awaited between two steps of an import that has stored something, when stopping would leave it incomplete.</summary>
    public Func<ImportTally, Task> Checkpoint { get; set; } = _ => Task.CompletedTask;

    public void Expect(IEnumerable<ArchiveFile> files) => Volatile.Write(ref _total, files.Sum(WeightOf));

    public void Finish(ArchiveFile file) => Interlocked.Add(ref _done, WeightOf(file));

    public void Count(int items) => Interlocked.Add(ref _items, items);

    private static long WeightOf(ArchiveFile file) => FileOverhead + Math.Clamp(file.Length, 0, ImportLimits.ArchiveBytes);
}

/// <summary>The change that marks an import as unfinished.</summary>
/// <param name="Create">Creates the change for one attempt to commit it.</param>
/// <param name="OnCommitted">Called after the attempt that succeeds.</param>
internal sealed record ImportMarker(Func<Change> Create, Action OnCommitted);
