using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.History;

/// <summary>Computes the result of a restore by applying it to a temporary state.</summary>
internal static class RestoreDryRun
{
    /// <summary>Restores in memory.</summary>
    /// <param name="state">The current state.</param>
    /// <param name="past">The state to restore.</param>
    /// <param name="scope">Limits what the restore may change.</param>
    /// <param name="time">The timestamp of the simulated entries.</param>
    /// <param name="cancellationToken">Cancels the dry run.</param>
    public static async Task<RestoreResult> RunAsync(
        SubscriberState state, SubscriberState past, RestoreScope scope, DateTimeOffset time, CancellationToken cancellationToken)
    {
        var (before, restored, removed) = (state.Sequence, 0, 0);
        var own = scope.Own.ToHashSet();
        var work = new RestoreWork(past, scope with { LastSeen = Math.Min(scope.LastSeen, before), Own = own });
        await work.RunAsync(() => Task.FromResult(state), ApplyAsync, cancellationToken);
        return work.Complete(new RestoreResult(before, state.Sequence, restored, removed));

        async Task<RestoreStep> ApplyAsync(RestoreWork.Decider decide)
        {
            await Task.Yield();
            var step = decide(state, time);
            if (step.Mutations.Count == 0)
                return step;
            var content = new EntryContent();
            content.Mutations.AddRange(step.Mutations);
            var draft = new EntryDraft(time, DeviceId.Administration.Value, Guid.Empty, content.ToByteArray());
            state = state.Apply(Entry.Create(draft, state.Sequence + 1, default, string.Empty));
            own.Add(state.Sequence);
            (restored, removed) = (restored + step.Restored, removed + step.Removed);
            return step;
        }
    }
}
