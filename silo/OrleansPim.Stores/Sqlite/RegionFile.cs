using OrleansPim.Replication.Files;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Stores.Sqlite;

/// <summary>The open database of a region store, with one connection per thread.</summary>
/// <remarks>
/// Each connection is used only by its own thread. All are opened and closed together: connections to a file and to its replacement
/// would share the paths of the write-ahead log and its index, and corrupt both.
/// </remarks>
internal sealed class RegionFile : IDisposable
{
    private readonly string _path;
    private readonly List<SqliteConnection> _connections = [];

    /// <summary>Opens the file.</summary>
    /// <param name="path">Where it is.</param>
    /// <param name="session">A random id that is unique to this opening.</param>
    /// <param name="readers">How many connections for reading.</param>
    /// <param name="maximumBytes">How long the file may become.</param>
    /// <param name="isAlone">Whether a single exclusive connection serves all threads.</param>
    /// <param name="isDiskFailing">Whether fsync failures are injected, for a drill.</param>
    /// <exception cref="RegionUnavailableException">It cannot be used.</exception>
    public RegionFile(string path, long session, int readers, long maximumBytes, bool isAlone, bool isDiskFailing)
    {
        _path = path;
        IsAlone = isAlone;
        try
        {
            Writer = OpenRenewed(isDiskFailing);
            PageBytes = RegionSchema.PageBytesOf(Writer);
            RegionSchema.Limit(Writer, maximumBytes);
            WriterTable = new BlobTable(Writer, session);
            Log = new WriteAheadLog(path);
            SyncFolder(Path.GetDirectoryName(path)!);
            Checkpointer = isAlone ? Writer : Open(SqliteLimits.OtherCacheKibibytes);
            for (var reader = 0; reader < readers; reader++)
                Readers.Add(isAlone ? WriterTable : new BlobTable(Open(SqliteLimits.OtherCacheKibibytes), session));
            foreach (var connection in _connections)
                EnsureInPlace(connection);
        }
        catch (Exception failure)
        {
            Dispose();
            Log?.Dispose();
            if (failure is IOException or UnauthorizedAccessException)
                throw new RegionUnavailableException(RegionFailure.Denied, "The write-ahead log cannot be read.", failure);
            throw;
        }
    }

    /// <summary>Whether all threads share one connection, and so have to take turns.</summary>
    public bool IsAlone { get; }

    /// <summary>The writer's connection.</summary>
    public SqliteConnection Writer { get; }

    /// <summary>Bytes per page, which a file keeps from when it was made.</summary>
    public long PageBytes { get; }

    /// <summary>The table on the writer's connection.</summary>
    public BlobTable WriterTable { get; }

    /// <summary>The connection of the background checkpoints.</summary>
    public SqliteConnection Checkpointer { get; }

    /// <summary>The write-ahead log of this opening.</summary>
    public WriteAheadLog Log { get; }

    /// <summary>The table on each reading thread's connection.</summary>
    public List<BlobTable> Readers { get; } = [];

    /// <summary>Set by the checkpoint thread when the writer should restart the write-ahead log.</summary>
    public bool IsRestartDue
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Checks that the path still leads to the file that was just read or written.</summary>
    /// <remarks>
    /// A deleted file accepts writes through its open handle without any error. The write-ahead log counts as part of the file:
    /// without it, the newest commits are gone at the next opening.
    /// </remarks>
    /// <param name="connection">The caller's own connection.</param>
    /// <exception cref="RegionUnavailableException">The file was deleted or replaced.</exception>
    public void EnsureInPlace(SqliteConnection connection)
    {
        if (!connection.HasMoved && File.Exists(_path + "-wal"))
            return;
        throw (File.Exists(_path), connection.HasMoved) switch
        {
            (false, _) => new RegionUnavailableException(
                RegionFailure.Missing, "The file of the region store was deleted while it was open."),
            (true, true) => new RegionUnavailableException(
                RegionFailure.Unreachable, "The file of the region store was replaced while it was open."),
            (true, false) => new RegionUnavailableException(
                RegionFailure.Corrupt, "The write-ahead log was deleted while it was open; the newest changes in this region are lost."),
        };
    }

    /// <summary>Checkpoints the whole log, so that the closed database file can be copied or replaced by itself.</summary>
    /// <exception cref="RegionUnavailableException">The checkpoint failed. The data remains in the write-ahead log.</exception>
    public void CompleteFile()
    {
        EnsureInPlace(Writer);
        Writer.Checkpoint(CheckpointMode.Truncate);
    }

    /// <summary>Closes all connections. The caller must dispose <see cref="Log"/> separately.</summary>
    public void Dispose()
    {
        foreach (var connection in _connections)
            connection.Dispose();
        _connections.Clear();
    }

    private SqliteConnection OpenRenewed(bool isDiskFailing)
    {
        var connection = Open(SqliteLimits.WriterCacheKibibytes);
        connection.IsDiskFailing = isDiskFailing;
        RegionSchema.Verify(connection);
        connection.RenewLog(RegionSchema.PageBytesOf(connection));
        if (IsAlone)
        {
            Dispose();
            connection = Open(SqliteLimits.WriterCacheKibibytes);
        }

        RegionSchema.Verify(connection);
        return connection;
    }

    private SqliteConnection Open(int cacheKibibytes)
    {
        var connection = new SqliteConnection(_path, create: false, cacheKibibytes, IsAlone);
        _connections.Add(connection);
        return connection;
    }

    // SQLite syncs the folder too, but ignores a failure.
    private static void SyncFolder(string folder)
    {
        try
        {
            DiskSync.Folder(folder);
        }
        catch (IOException failure)
        {
            throw new RegionUnavailableException(RegionFailure.Unreachable, failure.Message, failure);
        }
    }
}
