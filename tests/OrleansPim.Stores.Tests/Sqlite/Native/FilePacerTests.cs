using OrleansPim.Stores.Sqlite;
using OrleansPim.Stores.Sqlite.Native;
using SQLitePCL;
using static SQLitePCL.raw;

namespace OrleansPim.Tests.Stores.Sqlite.Native;

/// <summary>
/// Goal: a paced checkpoint copies what an unpaced one copies, and says so if it could not. Method: the real SQLite above the pacer, and
/// below it SQLite's own functions, which fail when they are told to; the file is then read without its write-ahead log.
/// </summary>
public sealed unsafe class FilePacerTests : IDisposable
{
    private const int Length = (3 * SqliteLimits.CheckpointPieceBytes) + 1;

    private readonly TemporaryFolder _folder = new();
    private readonly string _path;
    private readonly sqlite3 _connection;
    private readonly FileFunctions _functions;
    private readonly FilePacer _pacer;

    public FilePacerTests()
    {
        Batteries_V2.Init();
        _path = Path.Combine(_folder.Path, "paced.db");
        Assert.Equal(SQLITE_OK, sqlite3_open(_path, out _connection));
        Assert.Equal(SQLITE_OK, sqlite3_exec(
            _connection,
            $"PRAGMA journal_mode=WAL; PRAGMA wal_autocheckpoint=0; CREATE TABLE t (content BLOB); INSERT INTO t VALUES (randomblob({Length}))"));
        Assert.Equal(SQLITE_OK, SqliteNative.FileControl(_connection.DangerousGetHandle(), "main", SqliteNative.FilePointer, out IntPtr file));
        _functions = new FileFunctions((SqliteFile*)file);
        _pacer = new FilePacer((SqliteFile*)file, WriteBack.Of(_path));
    }

    public void Dispose()
    {
        _functions.Dispose();
        _connection.Dispose();
        _pacer.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void Checkpoint_copies_all_pages()
    {
        Assert.Equal(SQLITE_OK, Checkpoint());

        AssertIsWholeWithoutLog();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Checkpoint_that_the_disk_refuses_fails_and_the_next_one_copies_all_pages(bool isWrite)
    {
        _functions.WriteFailure = isWrite ? SQLITE_FULL : SQLITE_OK;
        _functions.SyncFailure = isWrite ? SQLITE_OK : SQLITE_IOERR_FSYNC;

        Assert.NotEqual(SQLITE_OK, Checkpoint());

        _functions.WriteFailure = _functions.SyncFailure = SQLITE_OK;
        Assert.Equal(SQLITE_OK, Checkpoint());
        AssertIsWholeWithoutLog();
    }

    [Fact]
    public void File_that_is_not_open_is_refused() => Assert.Throws<NotSupportedException>(() => new FilePacer(null, new WriteBack(-1)));

    private int Checkpoint() =>
        _pacer.Run(() => sqlite3_wal_checkpoint_v2(_connection, "main", (int)CheckpointMode.Passive, out _, out _));

    private void AssertIsWholeWithoutLog()
    {
        var copy = Path.Combine(_folder.Path, "copy.db");
        File.Copy(_path, copy);
        using var connection = new SqliteConnection(copy, create: false, cacheKibibytes: 64);
        Assert.Equal($"{Length}", connection.Query("SELECT length(content) FROM t"));
        Assert.Equal("ok", connection.Query("PRAGMA integrity_check"));
    }
}
