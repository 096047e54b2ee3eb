using OrleansPim.Replication.Stores;
using SQLitePCL;
using static SQLitePCL.raw;

namespace OrleansPim.Stores.Sqlite.Native;

/// <summary>One connection to the file of a region store.</summary>
/// <remarks>Used by one thread at a time. Every failure is a <see cref="RegionUnavailableException"/>.</remarks>
internal sealed class SqliteConnection : IDisposable
{
    private const int StepsBetweenQuestions = 100;

    private readonly sqlite3 _handle;
    private readonly List<SqliteStatement> _statements = [];
    private readonly bool _isAlone;
    private LogBuffer? _log;
    private FilePacer? _file;

    static SqliteConnection() => Batteries_V2.Init();

    /// <summary>Opens the file.</summary>
    /// <param name="path">Where it is.</param>
    /// <param name="create">Whether it is made if it is missing.</param>
    /// <param name="cacheKibibytes">Memory for its pages.</param>
    /// <param name="isAlone">Whether to lock the file exclusively until the connection closes, which avoids shared memory.</param>
    /// <param name="readOnly">The URI parameters with which the file is opened for reading only; <see langword="null"/> to write too.</param>
    public SqliteConnection(string path, bool create, int cacheKibibytes, bool isAlone = false, string? readOnly = null)
    {
        if (sqlite3_libversion_number() < SqliteLimits.OldestSqliteVersion)
            throw new NotSupportedException($"SQLite {sqlite3_libversion().utf8_to_string()} can lose commits.");

        var flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX | (create ? SQLITE_OPEN_CREATE : 0);
        var code = readOnly is null
            ? sqlite3_open_v2(path, out _handle, flags, null)
            : sqlite3_open_v2(
                $"file:{Uri.EscapeDataString(path)}?{readOnly}", out _handle, SQLITE_OPEN_READONLY | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_URI, null);
        try
        {
            Check(code);
            sqlite3_extended_result_codes(_handle, 1);
            Check(sqlite3_busy_timeout(_handle, SqliteLimits.LockWaitMilliseconds));
            // Closing must neither checkpoint nor unlink: the path may lead to another file by then.
            Check(sqlite3_db_config(_handle, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _));
            Check(sqlite3_wal_autocheckpoint(_handle, 0));
            _isAlone = isAlone;
            if (isAlone)
                Execute("PRAGMA locking_mode=EXCLUSIVE");
            // Without fullfsync, a commit on macOS stays in the drive's cache. Other systems ignore it.
            Execute("PRAGMA synchronous=FULL; PRAGMA fullfsync=ON; PRAGMA cell_size_check=ON; PRAGMA temp_store=MEMORY");
            Execute($"PRAGMA cache_size=-{cacheKibibytes}");
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Whether the path leads to another file, or to none.</summary>
    public bool HasMoved
    {
        get
        {
            Check(SqliteNative.FileControl(_handle.DangerousGetHandle(), "main", SqliteNative.HasMoved, out int moved));
            return moved != 0;
        }
    }

    /// <summary>Rows changed by the statement that ran last.</summary>
    public int Changes => sqlite3_changes(_handle);

    /// <summary>Compiles a statement that lives as long as the connection.</summary>
    public SqliteStatement Prepare(string sql)
    {
        Check(sqlite3_prepare_v3(_handle, sql, SQLITE_PREPARE_PERSISTENT, out var statement));
        var prepared = new SqliteStatement(this, statement);
        _statements.Add(prepared);
        return prepared;
    }

    /// <summary>Runs statements without results.</summary>
    public void Execute(string sql) => Check(sqlite3_exec(_handle, sql));

    /// <summary>Runs a long statement, and asks <paramref name="stops"/> every few rows whether to roll it back.</summary>
    /// <returns>Whether it completed.</returns>
    public bool TryExecute(string sql, Func<bool> stops)
    {
        sqlite3_progress_handler(_handle, StepsBetweenQuestions, _ => stops() ? 1 : 0, null);
        var code = sqlite3_exec(_handle, sql);
        sqlite3_progress_handler(_handle, 0, null, null);
        if (code != SQLITE_INTERRUPT)
            Check(code);
        return code != SQLITE_INTERRUPT;
    }

    /// <summary>Whether fsync failures are injected, for a drill.</summary>
    public bool IsDiskFailing { get; set; }

    /// <summary>Commits the open transaction: durable when it returns.</summary>
    public void Commit()
    {
        _log ??= OpenLog();
        _log.IsDiskFailing = IsDiskFailing;
        Check(_log.Run(() => sqlite3_exec(_handle, "COMMIT")));
    }

    /// <summary>Ensures that the write-ahead log's content is on disk; see <see cref="LogRenewal"/>.</summary>
    /// <param name="pageBytes">Bytes per page.</param>
    public void RenewLog(long pageBytes)
    {
        if (sqlite3_db_readonly(_handle, "main") == 1)
            Check(SQLITE_READONLY);
        using var pause = new ManualResetEventSlim();
        for (var waited = 0; ; waited += SqliteLimits.CheckpointPauseMilliseconds)
        {
            // The write lock keeps other connections from appending to or restarting the log. After a failure, closing the connection releases it.
            Execute("BEGIN IMMEDIATE");
            var code = IsDiskFailing ? SQLITE_IOERR_FSYNC : TryRenewLog(pageBytes);
            if (code != SQLITE_BUSY || waited >= SqliteLimits.LockWaitMilliseconds)
                Check(code);
            Execute("COMMIT");
            if (code == SQLITE_OK)
                return;
            pause.Wait(SqliteLimits.CheckpointPauseMilliseconds);
        }
    }

    /// <summary>Rolls back an open transaction, unless SQLite already has.</summary>
    public void RollBack()
    {
        // A failed rollback is ignored: it adds nothing to the original error, and the transaction can no longer be committed.
        if (sqlite3_get_autocommit(_handle) == 0)
            sqlite3_exec(_handle, "ROLLBACK");
    }

    /// <summary>Runs a statement once and gives the first column of its first row.</summary>
    public string Query(string sql)
    {
        Check(sqlite3_prepare_v2(_handle, sql, out var statement));
        using (statement)
        {
            var code = sqlite3_step(statement);
            if (code == SQLITE_ROW)
                return sqlite3_column_text(statement, 0).utf8_to_string() ?? string.Empty;
            Check(code);
            return string.Empty;
        }
    }

    /// <summary>Copies pages of the write-ahead log into the file.</summary>
    /// <param name="mode">The checkpoint mode. A checkpoint that another connection blocks stays partial, which is not an error.</param>
    /// <returns>The number of pages in the log, including copied ones; -1 while another connection is checkpointing.</returns>
    public int Checkpoint(CheckpointMode mode)
    {
        _file ??= OpenFile();
        var logged = 0;
        var code = _file.Run(() => sqlite3_wal_checkpoint_v2(_handle, "main", (int)mode, out logged, out _));
        if ((code & 0xFF) is not (SQLITE_BUSY or SQLITE_LOCKED))
            Check(code);
        return logged;
    }

    /// <summary>Sets how long this connection waits for others.</summary>
    public void SetBusyTimeout(int milliseconds) => Check(sqlite3_busy_timeout(_handle, milliseconds));

    /// <summary>Turns a failing result code into an exception.</summary>
    public void Check(int code)
    {
        if (code is not (SQLITE_OK or SQLITE_DONE))
            throw SqliteFailure.From(code, _handle);
    }

    /// <summary>Closes; never fails.</summary>
    public void Dispose()
    {
        foreach (var statement in _statements)
            statement.Dispose();
        _statements.Clear();
        _handle.Dispose();
        _log?.Dispose();
        _file?.Dispose();
    }

    private unsafe int TryRenewLog(long pageBytes)
    {
        var path = sqlite3_db_filename(_handle, "main").utf8_to_string();
        var renewal = new LogRenewal(_isAlone ? null : FileOf(SqliteNative.FilePointer), FileOf(SqliteNative.LogPointer), pageBytes)
        {
            DatabaseInMemory = WriteBack.Of(path),
            LogInMemory = WriteBack.Of(path + "-wal"),
        };
        return renewal.Run();
    }

    private unsafe FilePacer OpenFile() =>
        new(FileOf(SqliteNative.FilePointer), WriteBack.Of(sqlite3_db_filename(_handle, "main").utf8_to_string()));

    // The log is there as soon as a transaction has begun, and stays open as long as the connection.
    private unsafe LogBuffer OpenLog() => new(FileOf(SqliteNative.LogPointer));

    private unsafe SqliteFile* FileOf(int pointer)
    {
        Check(SqliteNative.FileControl(_handle.DangerousGetHandle(), "main", pointer, out IntPtr file));
        return (SqliteFile*)file;
    }
}

/// <summary>How far a checkpoint goes; the values are SQLite's.</summary>
internal enum CheckpointMode
{
    /// <summary>Copies as much as possible without blocking readers or writers.</summary>
    Passive = 0,

    /// <summary>Copies everything and lets the next commit overwrite the log from its beginning.</summary>
    Restart = 2,

    /// <summary>Copies everything and empties the log.</summary>
    Truncate = 3,
}
