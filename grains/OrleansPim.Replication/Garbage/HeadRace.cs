using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Replication.Garbage;

/// <summary>Commits heads that add no entry, beside a writer that keeps committing.</summary>
/// <remarks>
/// The caller does its long work on <see cref="Head"/> without the leadership. Each attempt to commit then reads only what was added since the previous
/// attempt. That is enough beside a writer that leaves gaps. No acquisition succeeds between back-to-back commits, because each changes the version token
/// that a promise needs. So every retry first asks the writer for a pause. Safety does not depend on the pause.
/// Invariant: the history of <see cref="Head"/> continues that of every earlier <see cref="Head"/>. One call at a time.
/// </remarks>
internal sealed class HeadRace(LedgerSettings settings, LedgerBlobs blobs, HeadRegister heads, LedgerHead opened)
{
    /// <summary>The maximum number of attempts for one commit. Each may cost the writer a reopening of its ledger.</summary>
    private const int MaximumAttempts = 12;

    /// <summary>By how much the requested pause grows with each retry.</summary>
    private static readonly TimeSpan PauseStep = TimeSpan.FromMilliseconds(150);

    /// <summary>The newest head that was read or committed.</summary>
    public LedgerHead Head { get; private set; } = opened;

    /// <summary>Called before <see cref="Head"/> advances to a head that was read, with both heads and the entries between them.</summary>
    public Func<LedgerHead, LedgerHead, IReadOnlyList<Entry>, CancellationToken, Task>? OnAdvanceAsync { get; init; }

    /// <summary>Derives a head from the newest one, and commits it directly after that one. Repeats both if another writer was faster.</summary>
    /// <param name="deriveAsync">Returns the next head, or <see langword="null"/> to commit nothing. Its argument may include an earlier attempt.</param>
    /// <param name="cancellationToken">Stops the call between two steps.</param>
    /// <returns>Whether the result of the last call of <paramref name="deriveAsync"/> was committed.</returns>
    /// <exception cref="FencedException">Other writers won every race, or replaced the history.</exception>
    /// <exception cref="ReplicationException">Too few regions responded, or data is missing.</exception>
    public async Task<bool> CommitAsync(Func<LedgerHead, Task<LedgerHead?>> deriveAsync, CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt <= MaximumAttempts; attempt++)
        {
            if (attempt > 1 && settings.PauseWriterAsync is { } pauseAsync)
                await pauseAsync(blobs.Keys.Id, PauseStep * (attempt - 1), cancellationToken);

            // The first attempt only reads, so that it fences no writer while it catches up, or if there is nothing to commit.
            if (await TryOpenAsync(forWriting: attempt > 1, cancellationToken) is not { } newest)
                continue;
            if (await AdvanceAsync(newest, deriveAsync, cancellationToken) is not { } next)
                return false;
            if (DeletionCheck.FindFault(newest, next) is { } fault)
                throw WrongDeletionException.Report(settings, blobs.Keys.Id, fault);
            cancellationToken.ThrowIfCancellationRequested();
            if (!await TryWriteAsync(next))
                continue;
            Head = next;
            return true;
        }

        throw new FencedException(
            $"Other changes of ledger {blobs.Keys.Id} were committed first, {MaximumAttempts} times in a row. The regions responded; run it again.");
    }

    /// <summary>Creates the error for a history that another party truncated, restored or rolled back.</summary>
    public static FencedException Replaced(LedgerId id) => new($"The history of ledger {id} was truncated or restored meanwhile. Run it again.");

    private static bool IsLostRace(Exception? exception) => exception is FencedException or QuorumUnavailableException { IsLostRace: true }
        || (exception is OutcomeUnknownException && IsLostRace(exception.InnerException));

    private async Task<LedgerHead?> TryOpenAsync(bool forWriting, CancellationToken cancellationToken)
    {
        try
        {
            return await heads.OpenAsync(forWriting, cancellationToken)
                ?? throw new CorruptReplicasException($"The head of ledger {blobs.Keys.Id} was read before, but is missing now.");
        }
        catch (ReplicationException exception) when (IsLostRace(exception))
        {
            return null;
        }
    }

    // A head without a new entry cannot be recognized in a later head. So an attempt counts only if it is known to have committed.
    private async Task<bool> TryWriteAsync(LedgerHead next)
    {
        try
        {
            return await heads.WriteAsync(next);
        }
        catch (ReplicationException exception) when (IsLostRace(exception))
        {
            return false;
        }
    }

    private async Task<LedgerHead?> AdvanceAsync(LedgerHead newest, Func<LedgerHead, Task<LedgerHead?>> deriveAsync, CancellationToken cancellationToken)
    {
        try
        {
            var entries = await ReadNewEntriesAsync(newest, cancellationToken);
            if (OnAdvanceAsync is not null)
                await OnAdvanceAsync(Head, newest, entries, cancellationToken);
            Head = newest;
            return await deriveAsync(newest);
        }
        catch (CorruptReplicasException exception)
        {
            await CollectedMeanwhile.ThrowAsync(settings, blobs.Keys, newest, exception, cancellationToken);
            throw;
        }
    }

    private async Task<List<Entry>> ReadNewEntriesAsync(LedgerHead newest, CancellationToken cancellationToken)
    {
        var entries = new List<Entry>();
        foreach (var run in (await blobs.FindSegmentsAsync(newest, Head.Sequence, cancellationToken)).Chunk(LedgerBlobs.ReadConcurrency))
        {
            var segments = await Task.WhenAll(run.Select(segment => blobs.ReadSegmentAsync(segment, cancellationToken)));
            entries.AddRange(segments.SelectMany(segment => segment).Select(Entry.Read).Where(entry => entry.Sequence > Head.Sequence));
        }

        entries.AddRange(newest.Tail.Skip((int)Math.Max(0, Head.Sequence - newest.TailStart + 1)).Select(Entry.Read));
        try
        {
            return entries.Aggregate(Head.Chain, (chain, entry) => chain.Next(entry)) == newest.Chain ? entries : throw Replaced(blobs.Keys.Id);
        }
        catch (CorruptReplicasException)
        {
            // Each blob matched its hash, so the entries are intact, and belong to another history.
            throw Replaced(blobs.Keys.Id);
        }
    }
}
