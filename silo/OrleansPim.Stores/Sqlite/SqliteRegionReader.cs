using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Stores.Sqlite;

/// <summary>Reads a folder region without creating or changing any file, whether a node has it open, was killed, or has left only a copy.</summary>
/// <remarks><see cref="SqliteRegionStore"/> renews the log when it opens the file. Thread-safe. Each request opens the file, so use it for a few.</remarks>
/// <param name="folder">The region's folder.</param>
internal sealed class SqliteRegionReader(string folder) : IRegionStore
{
    private readonly string _path = Path.Combine(folder, "region.db");

    public ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken) => UseAsync(table => table.Read(key), cancellationToken);

    public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
        UseAsync(table => table.List(prefix, after, limit), cancellationToken);

    public ValueTask<BlobVersion?> TryWriteAsync(
        BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken) => throw Refused();

    public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) => throw Refused();

    public ValueTask CreateAsync(CancellationToken cancellationToken) => throw Refused();

    private static RegionUnavailableException Refused() => new(RegionFailure.ReadOnly, "The region is open for reading only.");

    // A disk that hangs must not outlast the caller's timeout.
    private ValueTask<T> UseAsync<T>(Func<BlobTable, T> use, CancellationToken cancellationToken)
    {
        var read = new Task<T>(() =>
        {
            RegionCreation.EnsureDone(_path);
            using var connection = Open();
            RegionSchema.Recognize(connection);
            return use(new BlobTable(connection, session: 0));
        });
        StoreThread.Start("region reader", read.RunSynchronously);
        return new(read.WaitAsync(cancellationToken));
    }

    // Even a read-only connection creates the log and its index, and writes the index (sqlite.org/wal.html#readonly). So there are three cases:
    // 1. There is no log. No process has the file open, and the file is complete.
    // 2. The log has an index. The connection takes its locks there, and builds an index in memory if no process maintains that one.
    // 3. The log has no index, as on a network file system. The connection builds one in memory, and takes no locks.
    private SqliteConnection Open()
    {
        var (isAlone, parameters) = !File.Exists($"{_path}-wal") ? (false, "immutable=1")
            : File.Exists($"{_path}-shm") && NetworkFolder.SystemOf(folder) is null ? (false, "readonly_shm=1")
            : (true, OperatingSystem.IsWindows() ? "vfs=win32-none" : "vfs=unix-none");
        return new SqliteConnection(_path, create: false, SqliteLimits.OtherCacheKibibytes, isAlone, parameters);
    }
}
