namespace OrleansPim.Stores.Sqlite;

/// <summary>Every limit of the embedded region store, named once.</summary>
internal static class SqliteLimits
{
    /// <summary>Bytes per page of a new file: pages of 16 KiB write more for each commit, those of 4 KiB cost more processor time.</summary>
    public const int PageBytes = 8 * 1024;

    /// <summary>The maximum number of requests in one queue. Further ones are refused.</summary>
    public const int QueuedRequests = 4096;

    /// <summary>The maximum content queued for the writer. Further writes are refused.</summary>
    public const int QueuedBytes = 64 * 1024 * 1024;

    /// <summary>Requests that share one commit.</summary>
    public const int BatchRequests = 512;

    /// <summary>Content that shares one commit; a single request may be larger.</summary>
    public const int BatchBytes = 8 * 1024 * 1024;

    /// <summary>Threads that serve reads; listings have one of their own, so that a scrub delays no read.</summary>
    public const int ReaderThreads = 2;

    /// <summary>Reads per transaction. Few, because each may return <see cref="Replication.Stores.IRegionStore.MaximumContentLength"/> bytes.</summary>
    public const int BatchReads = 8;

    /// <summary>Milliseconds to wait for another process before a request fails as locked.</summary>
    public const int LockWaitMilliseconds = 2000;

    /// <summary>The polling interval while waiting for another process's checkpoint.</summary>
    public const int CheckpointPauseMilliseconds = 10;

    /// <summary>Milliseconds that restarting the write-ahead log may wait for readers of other processes.</summary>
    public const int RestartWaitMilliseconds = 100;

    /// <summary>Page cache of the writer, in KiB; above <see cref="BatchBytes"/>, so that no batch spills.</summary>
    public const int WriterCacheKibibytes = 32 * 1024;

    /// <summary>Page cache of every other connection, in KiB; each commit empties it, so it stays small.</summary>
    public const int OtherCacheKibibytes = 1024;

    /// <summary>Content written before the next background checkpoint begins.</summary>
    public const long CheckpointBytes = 64 * 1024 * 1024;

    /// <summary>The checkpoint threshold while the write rate is at most <see cref="QuietBytesPerSecond"/>.</summary>
    public const long QuietCheckpointBytes = 256 * 1024;

    /// <summary>The write rate up to which frequent small checkpoints are used, which barely delay commits.</summary>
    public const long QuietBytesPerSecond = 16 * 1024 * 1024;

    /// <summary>The bytes that a checkpoint copies between two starts of write-back.</summary>
    public const int CheckpointPieceBytes = 2 * 1024 * 1024;

    /// <summary>How long a checkpoint waits for those of this process's other stores before it runs concurrently.</summary>
    public const int CheckpointTurnMilliseconds = 1000;

    /// <summary>How long the checkpoint thread pauses so that the writer can restart the log, which a checkpoint would block.</summary>
    public const int RestartTurnMilliseconds = 100;

    /// <summary>The size above which the write-ahead log is restarted.</summary>
    public const long WriteAheadLogBytes = 192 * 1024 * 1024;

    /// <summary>The written content after which the writer restarts the log, regardless of the checkpoint's progress.</summary>
    public const long LongestWriteAheadLogBytes = 4 * WriteAheadLogBytes;

    /// <summary>The number of uncopied pages at which the checkpoint has caught up enough for a restart.</summary>
    public const int CatchUpPages = 64;

    /// <summary>The first SQLite release that loses no checkpointed commit (sqlite.org/wal.html#walresetbug).</summary>
    public const int OldestSqliteVersion = 3_051_003;
}
