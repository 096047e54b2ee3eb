using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Stores.Sqlite;

/// <summary>Checkpoints the write-ahead log on a background thread, concurrently with commits.</summary>
/// <param name="gate">Provides the open file.</param>
/// <param name="logger">Logs failures, because no caller waits for a checkpoint.</param>
/// <param name="folder">The store's folder, for log messages.</param>
/// <remarks>
/// Under continuous commits, a passive checkpoint never reaches the log's end, and the log would grow without bound. So once the log
/// is long and the checkpoint has almost caught up, the writer restarts the log between two batches, and has to copy only the
/// small remainder.
/// </remarks>
internal sealed class CheckpointLoop(RegionFileGate gate, ILogger logger, string folder) : IDisposable
{
    // Serializes the checkpoints of this process's stores. All regions get the same commits, so they would checkpoint together and delay the
    // quorum. A single slow region delays no commit.
    private static readonly Lock Turn = new();

    private readonly AutoResetEvent _wake = new(initialState: false);
    private readonly AutoResetEvent _isRestarted = new(initialState: false);
    private long _bytes;
    private long _bytesSinceRestart;
    private long _lastAt = TimeProvider.System.GetTimestamp();
    private volatile bool _isClosed;

    /// <summary>Checkpoints when enough was written, until closed.</summary>
    public void Run()
    {
        while (_wake.WaitOne() && !_isClosed)
        {
            // The wait is bounded, so that one hung disk cannot block the other stores' checkpoints.
            var isOurTurn = Turn.TryEnter(SqliteLimits.CheckpointTurnMilliseconds);
            try
            {
                if (gate.TryUseIfOpen(Copy) is { } failure)
                    logger.CheckpointFailed(failure, folder);
            }
            finally
            {
                if (isOurTurn)
                    Turn.Exit();
            }
        }
    }

    /// <summary>Counts what the writer committed; called on the writer's thread, with the file that it committed to.</summary>
    public void Written(RegionFile file, List<IStoreRequest> batch)
    {
        foreach (var request in batch)
        {
            _bytes += request.Length;
            _bytesSinceRestart += request.Length;
        }
        // A far too long log is restarted without waiting for the background thread, whose starvation must not fill the disk.
        if (file.IsRestartDue || _bytesSinceRestart > SqliteLimits.LongestWriteAheadLogBytes)
        {
            file.IsRestartDue = false;
            _bytesSinceRestart = 0;
            Restart(file);
            _isRestarted.Set();
        }
        if (!IsDue)
            return;
        _bytes = 0;
        _lastAt = TimeProvider.System.GetTimestamp();
        _wake.Set();
    }

    // A large checkpoint delays concurrent commits by 20 to 50 ms, in all stores on that disk at about the same time. Small checkpoints
    // rewrite the hot pages repeatedly, so they are used only at low write rates.
    private bool IsDue => _bytes >= SqliteLimits.CheckpointBytes
        || (_bytes >= SqliteLimits.QuietCheckpointBytes
            && _bytes <= TimeProvider.System.GetElapsedTime(_lastAt).TotalSeconds * SqliteLimits.QuietBytesPerSecond);

    /// <summary>Ends <see cref="Run"/>.</summary>
    public void Close()
    {
        _isClosed = true;
        _wake.Set();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _wake.Dispose();
        _isRestarted.Dispose();
    }

    private void Copy(RegionFile file)
    {
        var logged = file.Checkpointer.Checkpoint(CheckpointMode.Passive);
        if (logged * file.PageBytes < SqliteLimits.WriteAheadLogBytes)
            return;

        // Repeats for newly written pages while the remainder keeps halving. A smaller remainder shortens the writer's pause.
        int fresh, left = logged;
        do
        {
            fresh = left;
            var before = logged;
            logged = file.Checkpointer.Checkpoint(CheckpointMode.Passive);
            left = logged - before;
        }
        while (left > SqliteLimits.CatchUpPages && left < fresh / 2);
        _isRestarted.Reset();
        file.IsRestartDue = true;

        // Waits for the restart, because another checkpoint now would only block the writer.
        _isRestarted.WaitOne(SqliteLimits.RestartTurnMilliseconds);
    }

    private void Restart(RegionFile file)
    {
        try
        {
            file.Writer.SetBusyTimeout(SqliteLimits.RestartWaitMilliseconds);
            file.Writer.Checkpoint(CheckpointMode.Restart);
        }
        catch (RegionUnavailableException failure) when (SqliteFailure.LeavesConnectionsUsable(failure))
        {
            // The preceding commit is still durable, and the next one reports a lasting cause. Other failures are not caught: pages may then be
            // missing from the database file, and only reopening it recovers them.
            logger.CheckpointFailed(failure, folder);
        }
        finally
        {
            file.Writer.SetBusyTimeout(SqliteLimits.LockWaitMilliseconds);
        }
    }
}
