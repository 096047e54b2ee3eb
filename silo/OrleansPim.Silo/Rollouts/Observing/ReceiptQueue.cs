using OrleansPim.Contracts.Changes;
using OrleansPim.Silo.Rollouts.Judging;

namespace OrleansPim.Silo.Rollouts.Observing;

/// <summary>Keeps a gateway's receipts (records of acknowledged changes) until the rollout's judge has checked and repaired them. Thread-safe.</summary>
/// <remarks>
/// A checked receipt stays for another minute. If its subscriber turns out to be damaged, it goes to the judge once more, because the revert would undo
/// that good change too.
/// </remarks>
internal sealed class ReceiptQueue(TimeProvider time)
{
    /// <summary>The most receipts that wait for their check. Further ones are dropped and counted.</summary>
    public const int MaximumWaiting = 4_096;

    /// <summary>The most memory for requests. Beyond it, a change is still checked, but cannot be stored again.</summary>
    public const long MaximumBytes = 32 * 1024 * 1024;

    /// <summary>How long a receipt is tried again if its ledger cannot be read or repaired.</summary>
    public static readonly TimeSpan MaximumAge = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan CheckedAge = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Queue<WaitingReceipt> _waiting = new();
    private Queue<WaitingReceipt> _checked = new();
    private long _bytes;
    private int _dropped;

    /// <summary>The number of dropped receipts that the judge does not know of yet.</summary>
    public int Dropped => Volatile.Read(ref _dropped);

    /// <summary>Reduces <see cref="Dropped"/> by the number that the judge has received.</summary>
    public void ForgetDropped(int count) => Interlocked.Add(ref _dropped, -count);

    public void Add(ChangeReceipt receipt) => Return(new WaitingReceipt(receipt, time.GetTimestamp()));

    /// <summary>Removes the oldest receipts that wait. Each must come back through <see cref="Return"/> or <see cref="Finish"/>.</summary>
    /// <param name="damaged">The subscribers that the revert will cover. If the list is full, it covers everybody.</param>
    public List<WaitingReceipt> Take(IEnumerable<string> damaged)
    {
        var (ids, taken) = (damaged.ToHashSet(), new List<WaitingReceipt>());
        lock (_gate)
        {
            var (earlier, kept) = (_checked, new Queue<WaitingReceipt>());
            foreach (var one in earlier)
            {
                if ((ids.Count >= Rollout.MaximumDamaged || ids.Contains(one.Receipt.Subscriber)) && _waiting.Count < MaximumWaiting)
                    _waiting.Enqueue(one with { IsRepeated = true });
                else if (time.GetElapsedTime(one.Since) < CheckedAge)
                    kept.Enqueue(one);
                else
                    _bytes -= one.Bytes;
            }

            _checked = kept;
            while (taken.Count < IRolloutJudgeGrain.MaximumReceipts && _waiting.TryDequeue(out var next))
                taken.Add(next);
            _bytes -= taken.Sum(one => one.Bytes);
        }

        return taken;
    }

    /// <summary>Takes back a receipt that the judge has not finished.</summary>
    public void Return(WaitingReceipt waiting)
    {
        lock (_gate)
        {
            if (_waiting.Count >= MaximumWaiting || time.GetElapsedTime(waiting.Since) >= MaximumAge)
            {
                Interlocked.Increment(ref _dropped);
                return;
            }

            while (_bytes + waiting.Bytes > MaximumBytes && _checked.TryDequeue(out var oldest))
                _bytes -= oldest.Bytes;
            waiting = _bytes + waiting.Bytes > MaximumBytes ? waiting with { Receipt = waiting.Receipt with { Sent = null } } : waiting;
            _waiting.Enqueue(waiting);
            _bytes += waiting.Bytes;
        }
    }

    /// <summary>Takes back a receipt that the judge has finished.</summary>
    public void Finish(WaitingReceipt waiting)
    {
        lock (_gate)
        {
            if (waiting.IsRepeated)
                return;

            // The oldest receipts are evicted, because a revert covers the last seconds before the rollout stopped.
            while ((_checked.Count >= MaximumWaiting || _bytes + waiting.Bytes > MaximumBytes) && _checked.TryDequeue(out var oldest))
                _bytes -= oldest.Bytes;
            if (_bytes + waiting.Bytes > MaximumBytes)
                return;
            _checked.Enqueue(waiting);
            _bytes += waiting.Bytes;
        }
    }
}

/// <summary>A receipt in a gateway's memory.</summary>
/// <param name="Receipt">The receipt.</param>
/// <param name="Since">The timestamp of its acknowledgement.</param>
internal sealed record WaitingReceipt(ChangeReceipt Receipt, long Since)
{
    private const int BytesPerChange = 1024, BytesPerChunk = 160;

    /// <summary>Whether it was checked before.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>An estimate of the memory of its request.</summary>
    public long Bytes => Receipt.Sent?.Changes.Sum(change => change switch
    {
        PutItem { Properties: null } put => BytesPerChange + (put.Body?.Length ?? 0) + (BytesPerChunk * (put.Content?.Chunks.Count ?? 0)),
        DeleteItem or MoveItem => BytesPerChange,
        _ => ChangeRequest.MaximumStoredBytes,
    }) ?? 0;
}
