using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite.Native;
using SQLitePCL;
using static SQLitePCL.raw;

namespace OrleansPim.Tests.Stores.Sqlite;

/// <summary>
/// Goal: whoever opens the file disturbs nobody who has it open. Method: connections of a neighbour that is in the middle of something, and SQLite's own
/// locks. What a renewal is for is shown by <see cref="SqliteDiskFailureTests"/>.
/// </summary>
public sealed class LogRenewalTests : SqliteStoreTest
{
    // sqlite.org/walformat.html#wal_locks
    private const int CheckpointLock = 1;

    [Fact]
    public async Task Checkpoint_of_a_neighbour_is_waited_for()
    {
        await Store.TryWriteAsync(Key, Content("one"), null, Stop);
        await Store.DisposeAsync();
        await NewStore().TryWriteAsync(new BlobKey("other"), Content("two"), null, Stop);
        using var neighbour = new Neighbour(Database);

        neighbour.Lock(isLocked: true);
        await AssertFailsAsync(RegionFailure.Locked, async () => await NewStore().ReadAsync(Key, Stop));
        neighbour.Lock(isLocked: false);

        Assert.Equal("one", await ReadTextAsync(NewStore()));
    }

    [Fact]
    public async Task Reader_of_a_neighbour_goes_on_seeing_what_it_saw()
    {
        await Store.TryWriteAsync(Key, Content("one"), null, Stop);
        using var reader = new SqliteConnection(Database, create: false, cacheKibibytes: 64);
        reader.Execute("BEGIN");
        Assert.Equal("1", reader.Query("SELECT count(*) FROM blobs"));

        for (var opening = 1; opening <= 5; opening++)
        {
            Assert.NotNull(await NewStore().TryWriteAsync(new BlobKey($"k{opening}"), new byte[100_000], null, Stop));
            Assert.Equal("1", reader.Query("SELECT count(*) FROM blobs"));
        }

        reader.Execute("COMMIT");
        Assert.Equal("6", reader.Query("SELECT count(*) FROM blobs"));
        Assert.Equal("ok", reader.Query("PRAGMA integrity_check"));
    }

    private sealed unsafe class Neighbour : IDisposable
    {
        private readonly sqlite3 _handle;

        public Neighbour(string path)
        {
            Assert.Equal(SQLITE_OK, sqlite3_open(path, out _handle));
            Assert.Equal(SQLITE_OK, sqlite3_exec(_handle, "SELECT count(*) FROM blobs"));
        }

        public void Lock(bool isLocked)
        {
            Assert.Equal(SQLITE_OK, SqliteNative.FileControl(_handle.DangerousGetHandle(), "main", SqliteNative.FilePointer, out IntPtr pointer));
            var file = (SqliteFile*)pointer;
            Assert.Equal(SQLITE_OK, file->Methods->LockMemory(file, CheckpointLock, 1, isLocked ? 2 | 8 : 1 | 8));
        }

        public void Dispose() => _handle.Dispose();
    }
}
