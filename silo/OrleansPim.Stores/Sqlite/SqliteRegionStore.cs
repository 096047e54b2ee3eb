using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Sqlite;

/// <summary>A region store in one SQLite file on a local disk.</summary>
/// <remarks>
/// Thread-safe, and safe when several processes share the file. A write is acknowledged once its commit is on disk (write-ahead log, <c>synchronous=FULL</c>)
/// and the store has verified that the path still leads to the open file. The file is opened on the first request and after each failure, so the store recovers
/// automatically once the cause is fixed.
/// <para>
/// Waiting writes share a commit. On two cores with 512 blobs of 4 KiB, the store handles about 2,800, 37,000 and 83,000 writes/s with 1, 32 and 256 writers.
/// </para>
/// <para>
/// If you put an older copy in place while the store is closed after a crash, remove <c>region.db-wal</c> and <c>region.db-shm</c> too, or SQLite replays them
/// over the copy. The file <c>region.db-wal-orphaned</c> is left behind if the database is replaced while it is open.
/// </para>
/// </remarks>
public sealed class SqliteRegionStore : IRegionStore, IAsyncDisposable
{
    private readonly BoundedQueue _writes = new(SqliteLimits.QueuedBytes);
    private readonly BoundedQueue _reads = new(SqliteLimits.QueuedBytes);
    private readonly BoundedQueue _listings = new(SqliteLimits.QueuedBytes);
    private readonly RegionFileGate _gate;
    private readonly CheckpointLoop _checkpoints;
    private readonly List<StoreThread> _threads = [];
    private readonly SqliteRegionStoreOptions _options;
    private bool _isDisposed;

    /// <summary>Creates a store in a folder, with default options. Background failures are not logged.</summary>
    /// <param name="folder">The folder, which only this region may use; see <see cref="SqliteRegionStoreOptions.Folder"/>.</param>
    public SqliteRegionStore(string folder)
        : this(new SqliteRegionStoreOptions { Folder = folder }, new RandomIdSource(), NullLogger<SqliteRegionStore>.Instance)
    {
    }

    /// <summary>Creates the store and starts its threads, without accessing any file.</summary>
    /// <param name="options">The location of the data.</param>
    /// <param name="ids">The source of ids that make version tokens unique.</param>
    /// <param name="logger">The logger for background failures.</param>
    public SqliteRegionStore(SqliteRegionStoreOptions options, IIdSource ids, ILogger<SqliteRegionStore> logger)
    {
        _options = options;
        _gate = new RegionFileGate(options, SqliteLimits.ReaderThreads + 1, ids, logger);
        _checkpoints = new CheckpointLoop(_gate, logger, options.Folder);

        _threads.Add(StoreThread.Start("Region store writer", new WriterLoop(_writes, _gate, _checkpoints).Run));
        _threads.Add(StoreThread.Start("Region store checkpoints", _checkpoints.Run));
        _threads.Add(StoreThread.Start("Region store listings", new ReaderLoop(_listings, _gate, reader: 0, threads: 1, maximumRequests: 1).Run));
        for (var reader = 1; reader <= SqliteLimits.ReaderThreads; reader++)
            _threads.Add(StoreThread.Start(
                "Region store reader", new ReaderLoop(_reads, _gate, reader, SqliteLimits.ReaderThreads, SqliteLimits.BatchReads).Run));
    }

    /// <inheritdoc/>
    public ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        ThrowIfNothing(key);
        return new ReadRequest(key).SendAsync(_reads, cancellationToken);
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The content is too long, or the key is empty.</exception>
    public ValueTask<BlobVersion?> TryWriteAsync(
        BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken)
    {
        ThrowIfNothing(key);
        if (content.Length > IRegionStore.MaximumContentLength)
            throw new ArgumentException($"The content has {content.Length} bytes; the limit is 4 MiB.", nameof(content));
        return new WriteRequest(key, content, expected).SendAsync(_writes, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken)
    {
        ThrowIfNothing(key);
        return new DeleteRequest(key, expected).SendAsync(_writes, cancellationToken);
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentOutOfRangeException">The limit is outside its range.</exception>
    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, IRegionStore.MaximumPageSize);
        return new ListRequest(prefix, after, limit).SendAsync(_listings, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask CreateAsync(CancellationToken cancellationToken)
    {
        if (_options.FindObstacle() is { } obstacle)
            throw new RegionUnavailableException(RegionFailure.Unreachable, obstacle);
        await new CreateRequest().SendAsync(_listings, cancellationToken);
    }

    /// <summary>Runs a <see cref="FileCompaction"/>. Listings wait meanwhile.</summary>
    /// <returns>The file's new size in bytes.</returns>
    /// <remarks>A cancellation stops the work, not only the wait: the task fails once the file takes writes again.</remarks>
    internal ValueTask<long> CompactAsync(bool marks, CancellationToken cancellationToken) =>
        new FileCompaction(_options, marks, () => cancellationToken.IsCancellationRequested || Volatile.Read(ref _isDisposed))
            .SendAsync(_listings, CancellationToken.None);

    /// <summary>Runs a <see cref="MarkRequest"/>.</summary>
    /// <returns>Whether the file has the mark afterwards.</returns>
    internal ValueTask<bool> CheckMarkAsync(bool removes, CancellationToken cancellationToken) =>
        new MarkRequest(removes).SendAsync(_listings, cancellationToken);

    /// <summary>Starts or stops injecting fsync failures, for a drill.</summary>
    internal void FailDisk(bool isFailing) => _gate.FailDisk(isFailing);

    /// <summary>Fails the queued requests, waits for those in progress, and closes the file.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
            return;
        var closed = new RegionUnavailableException(RegionFailure.Unreachable, "The store was closed.");
        foreach (var queue in (BoundedQueue[])[_writes, _reads, _listings])
            AnswerRun.Start(queue.Close(), closed);
        _checkpoints.Close();
        foreach (var thread in _threads)
            await thread.Ended.ConfigureAwait(false);
        _gate.Close();
        _checkpoints.Dispose();
    }

    private static void ThrowIfNothing(BlobKey key)
    {
        if (key.Value.Length == 0)
            throw new ArgumentException("The key is empty.", nameof(key));
    }
}
