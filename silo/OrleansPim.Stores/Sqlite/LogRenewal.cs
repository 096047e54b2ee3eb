using System.Buffers.Binary;
using OrleansPim.Stores.Sqlite.Native;
using static SQLitePCL.raw;

namespace OrleansPim.Stores.Sqlite;

/// <summary>Makes certain, whenever the file is opened, that the disk holds what the write-ahead log says, and not this computer's memory alone.</summary>
/// <remarks>
/// <para>
/// After a failed fsync the kernel takes the pages for clean: everybody goes on reading them from memory, and no later fsync writes them
/// (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020). Whoever opens the file cannot know whether that has happened, for the
/// process before may have died in that very fsync. So every opening takes these steps, and after a failed fsync the file is opened again.
/// </para>
/// <para>
/// Linux is told to forget what it has in memory, so that everybody reads what the disk holds. To write such pages once more would not do: on ext4 they
/// are zeros after a power cut, although the fsync succeeds, if the blocks below them were new. Of the log only its end can be in doubt, for a commit is
/// built only on commits that were synchronised. Other systems may have no way to forget, so that end is also written anew. If the disk refuses,
/// the opening fails, and nothing was acknowledged on top.
/// </para>
/// <para>
/// Then SQLite reads the log from its beginning. Otherwise it would go on behind the pages that earlier checkpoints copied into the database, which may be
/// lost there, and in the end give up the log, which still has them. Readers of other processes are not disturbed: they find the log's index as a writer
/// leaves it that dies in the middle (sqlite.org/walformat.html#recovery).
/// </para>
/// <para>A connection that is alone with the file has this index in its own memory: all of the log is treated so, and the connection has to be opened again.</para>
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

    /// <summary>What the system has of the database in memory.</summary>
    public required WriteBack DatabaseInMemory { get; init; }

    /// <summary>What the system has of the log in memory.</summary>
    public required WriteBack LogInMemory { get; init; }

    /// <summary>Does it; the connection must be the one that may write now.</summary>
    /// <returns>SQLite's result code; busy while a checkpoint is going on, which everybody would have to wait for.</returns>
    public int Run()
    {
        long length;
        var code = log->Methods->Measure(log, &length);
        if (code != SQLITE_OK || length < HeaderBytes)
            return code;
        if (database == null)
            return WriteAnew(0, length);

        // Without a checkpoint meanwhile: it would copy pages of a commit that is not on the disk yet.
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

    // From the last commit that SQLite sees to the end of what it could take for a later one: a commit that failed is there, and may come to light.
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
        // What is still to be written could not be forgotten.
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
