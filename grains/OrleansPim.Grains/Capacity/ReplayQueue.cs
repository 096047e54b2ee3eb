using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Capacity;

/// <summary>Bounds the memory of one subscriber's past states, which history pages, previews, undos and restores replay beside the present state.</summary>
/// <remarks>Reads take turns, so a subscriber has one read and one restore at a time. Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class ReplayQueue(Residency residency)
{
    /// <summary>The most reads that run or wait. The recipients of shares get half, so they cannot lock out the owner.</summary>
    public const int MaximumReads = 64;

    private Task _last = Task.CompletedTask;
    private int _reads;

    /// <summary>Estimates the memory of a ledger's largest past state from its snapshots, in bytes. It may be far larger than the present one.</summary>
    public static long MemoryOf(LedgerHead head) => head.Snapshots.Concat(head.Moments).Select(snapshot => snapshot.Length).Append(head.LoadLength).Max();

    /// <summary>Waits until the earlier reads have ended, and reserves a past state. Disposing the result ends the turn.</summary>
    /// <exception cref="InvalidException">Too many reads wait.</exception>
    /// <exception cref="UnavailableException">The silo is overloaded.</exception>
    public async Task<IDisposable> StartReadAsync(long bytes, bool isRecipient, CancellationToken cancellationToken)
    {
        if (_reads >= (isRecipient ? MaximumReads / 2 : MaximumReads))
            throw new InvalidException(InvalidReason.HistoryReadLimit, "Too many requests are waiting to read this account's history. Try again later.");
        var (before, turn) = (_last, new Turn(this));
        (_last, _reads) = (turn.Ended, _reads + 1);
        try
        {
            await before;
            cancellationToken.ThrowIfCancellationRequested();
            turn.Memory = await residency.BorrowAsync(bytes, OpenPriority.Read);
            return turn;
        }
        catch
        {
            turn.Dispose();
            throw;
        }
    }

    private sealed class Turn(ReplayQueue queue) : IDisposable
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Ended => _ended.Task;

        public IDisposable? Memory { get; set; }

        public void Dispose()
        {
            if (!_ended.TrySetResult())
                return;
            Memory?.Dispose();
            queue._reads--;
        }
    }
}
