using OrleansPim.Stores.Sqlite.Native;
using SQLitePCL;
using static SQLitePCL.raw;

namespace OrleansPim.Tests.Stores.Sqlite.Native;

/// <summary>
/// Goal: a commit that is gathered is as durable, as visible and as atomic as one that is not. Method: the real SQLite above the
/// buffer, and below it SQLite's own functions, which fail when they are told to; a second connection looks at the result.
/// </summary>
public sealed unsafe class LogBufferTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly sqlite3 _writer;
    private readonly sqlite3 _reader;
    private readonly FileFunctions _functions;
    private readonly LogBuffer _buffer;

    public LogBufferTests()
    {
        Batteries_V2.Init();
        var path = Path.Combine(_folder.Path, "log.db");
        Assert.Equal(SQLITE_OK, sqlite3_open(path, out _writer));
        Run("PRAGMA page_size=8192; PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL; PRAGMA wal_autocheckpoint=0; CREATE TABLE t (content BLOB)");
        Assert.Equal(SQLITE_OK, sqlite3_open(path, out _reader));
        Assert.Equal(SQLITE_OK, SqliteNative.FileControl(_writer.DangerousGetHandle(), "main", SqliteNative.LogPointer, out IntPtr log));
        _functions = new FileFunctions((SqliteFile*)log);
        _buffer = new LogBuffer((SqliteFile*)log);
    }

    public void Dispose()
    {
        _functions.Dispose();
        _writer.Dispose();
        _reader.Dispose();
        _buffer.Dispose();
        _folder.Dispose();
    }

    [Theory, InlineData(1), InlineData(LogBuffer.Capacity), InlineData(5_000_000)]
    public void Commit_of_any_length_is_whole_for_other_connections(int length)
    {
        Insert(length);

        Assert.Equal(SQLITE_OK, Commit());

        Assert.Equal(length, Query("SELECT total(length(content)) FROM t"));
        Assert.Equal(1, Query("SELECT count(*) FROM pragma_integrity_check WHERE integrity_check = 'ok'"));
    }

    [Fact]
    public void Commit_of_many_pages_is_one_write()
    {
        Insert(80_000);
        var before = _functions.Writes;

        Assert.Equal(SQLITE_OK, Commit());

        Assert.Equal(1, _functions.Writes - before);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Commit_that_the_disk_refuses_is_none_and_the_next_one_is_whole(bool isWrite)
    {
        Insert(80_000);
        _functions.WriteFailure = isWrite ? SQLITE_FULL : SQLITE_OK;
        _functions.SyncFailure = isWrite ? SQLITE_OK : SQLITE_IOERR_FSYNC;

        Assert.NotEqual(SQLITE_OK, Commit());
        sqlite3_exec(_writer, "ROLLBACK");

        Assert.Equal(0, Query("SELECT count(*) FROM t"));
        _functions.WriteFailure = _functions.SyncFailure = SQLITE_OK;
        Insert(90_000);
        Assert.Equal(SQLITE_OK, Commit());
        Assert.Equal(90_000, Query("SELECT total(length(content)) FROM t"));
    }

    [Fact]
    public void Commit_that_was_not_synchronised_is_an_error_and_still_whole()
    {
        Run("PRAGMA synchronous=OFF");
        Insert(80_000);

        Assert.Throws<InvalidOperationException>(() => Commit());

        Assert.Equal(80_000, Query("SELECT total(length(content)) FROM t"));
    }

    [Fact]
    public void Log_that_is_not_open_is_refused() => Assert.Throws<NotSupportedException>(() => new LogBuffer(null));

    private void Insert(int length) => Run($"BEGIN IMMEDIATE; INSERT INTO t VALUES (randomblob({length}))");

    private int Commit() => _buffer.Run(() => sqlite3_exec(_writer, "COMMIT"));

    private void Run(string sql) => Assert.Equal(SQLITE_OK, sqlite3_exec(_writer, sql));

    private long Query(string sql)
    {
        Assert.Equal(SQLITE_OK, sqlite3_prepare_v2(_reader, sql, out var statement));
        using (statement)
        {
            Assert.Equal(SQLITE_ROW, sqlite3_step(statement));
            return sqlite3_column_int64(statement, 0);
        }
    }
}
