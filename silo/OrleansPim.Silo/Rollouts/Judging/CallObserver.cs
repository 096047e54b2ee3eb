using System.Collections.Concurrent;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Sharing;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>Observes a gateway's calls to subscribers during a rollout: counts their outcomes, and keeps a receipt for each change of the cohort.</summary>
/// <remarks>Thread-safe. Without a rollout it only passes the call on.</remarks>
internal sealed class CallObserver(TimeProvider time) : IOutgoingGrainCallFilter
{
    /// <summary>The most receipts that wait for their check. Further ones are dropped and counted.</summary>
    public const int MaximumWaiting = 4_096;

    private static readonly TimeSpan SlowCall = TimeSpan.FromSeconds(1);

    /// <summary>How long a receipt is tried again if its ledger cannot be read.</summary>
    private static readonly TimeSpan MaximumAge = TimeSpan.FromMinutes(5);

    private readonly int[] _counts = new int[CallCounts.Length];
    private readonly ConcurrentQueue<WaitingReceipt> _receipts = new();
    private int _dropped;

    /// <summary>The cohort to observe; <see langword="null"/> for none.</summary>
    public Cohort? Cohort
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The number of dropped receipts that the judge does not know of yet.</summary>
    public int Dropped => Volatile.Read(ref _dropped);

    /// <inheritdoc/>
    public Task Invoke(IOutgoingGrainCallContext context) =>
        Cohort is { } cohort && context.InterfaceMethod?.DeclaringType == typeof(ISubscriberGrain) ? ObserveAsync(context, cohort) : context.Invoke();

    /// <summary>Returns the counts since the last call.</summary>
    public CallCounts TakeCounts() => new([.. Enumerable.Range(0, _counts.Length).Select(index => Interlocked.Exchange(ref _counts[index], 0))]);

    /// <summary>Reduces <see cref="Dropped"/> by the number that the judge has received.</summary>
    public void ForgetDropped(int count) => Interlocked.Add(ref _dropped, -count);

    /// <summary>Removes the oldest receipts.</summary>
    public List<WaitingReceipt> TakeReceipts()
    {
        var taken = new List<WaitingReceipt>();
        while (taken.Count < IRolloutJudgeGrain.MaximumReceipts && _receipts.TryDequeue(out var receipt))
            taken.Add(receipt);
        return taken;
    }

    /// <summary>Adds a receipt, or returns one that could not be checked.</summary>
    public void Keep(WaitingReceipt waiting)
    {
        if (_receipts.Count < MaximumWaiting && time.GetElapsedTime(waiting.Since) < MaximumAge)
            _receipts.Enqueue(waiting);
        else
            Interlocked.Increment(ref _dropped);
    }

    private async Task ObserveAsync(IOutgoingGrainCallContext context, Cohort cohort)
    {
        var (subscriber, request, start) = (context.TargetId.Key.ToString()!, context.Request, time.GetTimestamp());
        var (isCohort, group) = (cohort.Contains(subscriber), cohort.GroupOf(subscriber));
        var first = request.GetArgumentCount() > 0 ? request.GetArgument(0) : null;
        var (pass, change) = first is SharePass shared ? (shared, request.GetArgument(1) as ChangeRequest) : (null, first as ChangeRequest);
        var isLongPoll = first is SyncRequest { Wait.Ticks: > 0 } or SharedRead || request.GetMethodName() == nameof(ISubscriberGrain.WaitForChangeAsync);
        try
        {
            await context.Invoke();
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            Count(exception is UnavailableException { IsOnHold: true } ? CallSignal.Held : CallSignal.Failed);
            throw;
        }
        finally
        {
            Count(CallSignal.Call);
            if (!isLongPoll && time.GetElapsedTime(start) > SlowCall)
                Count(CallSignal.Slow);
        }

        if (isCohort && change is not null && context.Result is ChangeResult { IsCommitted: true } result)
        {
            var id = (pass is null ? change : SharedChanges.Sign(pass, change)).RequestId;
            Keep(new WaitingReceipt(new ChangeReceipt(subscriber, id.Value, result.Sequence, RequestEffects.Of(change.Changes)), start));
        }

        void Count(CallSignal signal) => Interlocked.Increment(ref _counts[CallCounts.IndexOf(isCohort, signal, group)]);
    }
}

/// <summary>A receipt that has not been checked yet.</summary>
/// <param name="Receipt">The receipt.</param>
/// <param name="Since">The timestamp of its call.</param>
internal sealed record WaitingReceipt(ChangeReceipt Receipt, long Since);
