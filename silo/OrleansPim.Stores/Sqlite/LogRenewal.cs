using System.Buffers.Binary;
using OrleansPim.Stores.Sqlite.Native;
using static SQLitePCL.raw;

namespace OrleansPim.Stores.Sqlite;

/// <summary>Ensures, whenever the file is opened, that the write-ahead log's content is on disk and not only in the page cache.</summary>
/// <remarks>
/// <para>
/// After a failed fsync the kernel marks the pages clean: reads still return them from memory, and no later fsync writes them
/// (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020). A process that opens the file cannot know whether that happened,
/// because its predecessor may have died in that fsync. So every opening takes these steps, and the file is reopened after a failed fsync.
/// </para>
/// <para>
/// On Linux the cached pages are dropped, so that reads return the disk's content. Rewriting them is not enough: on ext4, newly allocated blocks
/// read as zeros after a power cut even though the fsync succeeds. Only the log's tail can be in doubt, because each commit builds on synced
/// commits. Other systems may be unable to drop the cache, so that tail is also rewritten. If the disk fails, the opening fails, and no write
/// has been acknowledged on top of the tail.
/// </para>
/// <para>
/// SQLite is then made to reread the whole log. Otherwise it would skip the pages that earlier checkpoints copied, which the database file may have
/// lost, and would eventually discard the log that still has them. Readers in other processes are safe: they find the log's index in the same state
/// as after a writer's crash (sqlite.org/walformat.html#recovery).
/// </para>
/// <para>An exclusive connection keeps the index in private memory, so the whole log is rewritten and the connection must be reopened.</para>
/// </remarks>
internal sealed unsafe class LogRenewal(SqliteFile* database, SqliteFile* log, long pageBytes)
{
    // sqlite.org/fileformat2.html#walformat
    private const int HeaderBytes = 32;
    private const int FrameHeaderBytes = 24;
    private const int SaltsInHeader = 16;
    private const int SaltsInFrame = 8;
    private const int SaltBytes = 8;
    private const int SizeAfterCommit = 4;

    // sqlite.org/walformat.html#the_wal_index_header
    private const int IndexBytes = 32 * 1024;
    private const int IndexHeaderBytes = 48;
    private const int IsInitialized = 12;
    private const int LastFrame = 16;

    // sqlite.org/walformat.html#wal_locks, and the flags of sqlite.org/c3ref/c_shm_exclusive.html
    private const int CheckpointLock = 1;
    private const int LockAlone = 2 | 8;
    private const int UnlockAlone = 1 | 8;

    // SQLITE_SYNC_FULL, which SQLite itself passes with PRAGMA fullfsync.
    private const int SynchronizeFully = 3;

    private readonly byte[] _piece = new byte[LogBuffer.Capacity];

    /// <summary>The page cache of the database file.</summary>
    public required WriteBack DatabaseInMemory { get; init; }

    /// <summary>The page cache of the log.</summary>
    public required WriteBack LogInMemory { get; init; }

    /// <summary>Renews the log. The connection must hold the write lock.</summary>
    /// <returns>SQLite's result code. During a checkpoint it is SQLITE_BUSY, because waiting here would block all writers.</returns>
    public int Run()
    {
        long length;
        var code = log->Methods->Measure(log, &length);
        if (code != SQLITE_OK || length < HeaderBytes)
            return code;
        if (database == null)
            return WriteAnew(0, length);

        // Excludes checkpoints, which could copy pages of a commit that is not on disk yet.
        code = database->Methods->LockMemory(database, CheckpointLock, 1, LockAlone);
        if (code != SQLITE_OK)
            return code;
        byte* index;
        code = database->Methods->ShareMemory(database, 0, IndexBytes, 0, (void**)&index);
        if (code == SQLITE_OK)
            code = WriteAnew(*(uint*)(index + LastFrame), length);
        if (code == SQLITE_OK)
        {
            Volatile.Write(ref index[IsInitialized], 0);
            Volatile.Write(ref index[IndexHeaderBytes + IsInitialized], 0);
        }

        _ = database->Methods->LockMemory(database, CheckpointLock, 1, UnlockAlone);
        return code;
    }

    private long FrameBytes => FrameHeaderBytes + pageBytes;

    private long OffsetOf(uint frame) => frame <= 1 ? 0 : HeaderBytes + ((frame - 1) * FrameBytes);

    // Rewrites from the last visible commit to the last frame that SQLite could still accept, because a failed commit there may become visible later.
    private int WriteAnew(uint lastFrame, long length)
    {
        var first = lastFrame;
        while (first > 1 && TryRead(OffsetOf(first - 1), FrameHeaderBytes, length, out var before) && BinaryPrimitives.ReadUInt32BigEndian(before[SizeAfterCommit..]) == 0)
            first--;

        TryRead(0, HeaderBytes, length, out var header);
        var salts = header.Slice(SaltsInHeader, SaltBytes).ToArray();
        var end = HeaderBytes + (lastFrame * FrameBytes);
        while (TryRead(end, FrameHeaderBytes, length, out var frame) && frame.Slice(SaltsInFrame, SaltBytes).SequenceEqual(salts))
            end += FrameBytes;
        return WriteAnew(OffsetOf(first), Math.Min(end, length));
    }

    private int WriteAnew(long offset, long end)
    {
        // Syncs first, because dirty pages cannot be dropped from the cache.
        if (log->Methods->Sync(log, SynchronizeFully) is not SQLITE_OK and var failure)
            return failure;
        LogInMemory.Drop();
        DatabaseInMemory.Drop();
        fixed (byte* piece = _piece)
        {
            while (offset < end)
            {
                var length = (int)Math.Min(end - offset, _piece.Length);
                var code = log->Methods->Read(log, piece, length, offset);
                if (code == SQLITE_OK)
                    code = log->Methods->Write(log, piece, length, offset);
                if (code != SQLITE_OK)
                    return code;
                offset += length;
            }
        }

        return log->Methods->Sync(log, SynchronizeFully);
    }

    private bool TryRead(long offset, int count, long length, out ReadOnlySpan<byte> bytes)
    {
        bytes = _piece.AsSpan(0, count);
        if (offset + count > length)
            return false;
        fixed (byte* piece = _piece)
            return log->Methods->Read(log, piece, count, offset) == SQLITE_OK;
    }
}
