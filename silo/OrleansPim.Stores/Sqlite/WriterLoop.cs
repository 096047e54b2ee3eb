namespace OrleansPim.Stores.Sqlite;

/// <summary>Executes queued writes and deletions in batches that share one commit.</summary>
/// <param name="queue">The request queue.</param>
/// <param name="gate">Opens the file.</param>
/// <param name="checkpoints">Is notified of each committed batch.</param>
/// <remarks>
/// Group commit as in DeWitt et al., "Implementation techniques for main memory database systems" (1984), section 5: while one
/// commit waits for the disk, the next batch accumulates. No request is acknowledged before the commit is durable and the file is
/// verified to be still in place. If a commit fails, the outcome of the whole batch is unknown.
/// </remarks>
internal sealed class WriterLoop(BoundedQueue queue, RegionFileGate gate, CheckpointLoop checkpoints)
{
    private readonly List<IStoreRequest> _batch = new(SqliteLimits.BatchRequests);
    private bool _wasTakenBack;

    /// <summary>Serves the queue until it is closed.</summary>
    public void Run()
    {
        while (queue.TryTake(_batch, SqliteLimits.BatchRequests))
        {
            Serve(_batch);
            _batch.Clear();
        }
    }

    private void Serve(List<IStoreRequest> batch)
    {
        _wasTakenBack = false;
        var failure = gate.TryUse(
            mayCreate: false, (loop: this, batch), static (file, work) => work.loop.Commit(file, work.batch));

        // If one request failed and the batch was rolled back, each request is retried in its own commit. A batch
        // whose commit failed is not retried, because it may be on disk.
        if (failure is null || !_wasTakenBack || batch.Count == 1)
        {
            AnswerRun.Start(batch, failure);
            return;
        }

        foreach (var request in batch)
            Serve([request]);
    }

    private void Commit(RegionFile file, List<IStoreRequest> batch)
    {
        file.Writer.Execute("BEGIN IMMEDIATE");
        try
        {
            foreach (var request in batch)
            {
                if (!request.IsAbandoned)
                    request.Run(file.WriterTable);
            }
        }
        catch
        {
            file.Writer.RollBack();
            _wasTakenBack = true;
            throw;
        }

        try
        {
            file.Writer.Commit();
        }
        catch
        {
            file.Writer.RollBack();
            throw;
        }
        file.EnsureInPlace(file.Writer);
        checkpoints.Written(file, batch);
    }
}
