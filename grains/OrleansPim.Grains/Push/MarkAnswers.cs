using OrleansPim.Contracts.Push;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Sync;

namespace OrleansPim.Grains.Push;

/// <summary>Answers event streams: how far everything has come, once that is further than they know.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class MarkAnswers(SubscriberLedger subscriber, ChangeWait wait)
{
    private readonly Dictionary<CollectionId, long> _links = [];
    private long _hints;

    /// <summary>What a link leads to has changed.</summary>
    public void Note(LinkHint hint)
    {
        _links[hint.Address] = hint.Sequence;
        _hints++;
        subscriber.Changed.Raise();
    }

    /// <inheritdoc cref="ISubscriberGrain.WaitForChangeAsync"/>
    public async Task<ChangeMarks> GiveAsync(DeviceId device, long sequence, long hints, CancellationToken cancellationToken)
    {
        // Taken first: what is committed while the state is read is in it, or ends the wait.
        var next = subscriber.Changed.Next;
        var state = await subscriber.ReadOutlineAsync(ReadConsistency.Bounded, cancellationToken);
        if (state.Sequence == sequence && _hints == hints)
        {
            await wait.ForAsync(next, SyncRequest.MaximumWait, cancellationToken);
            state = await subscriber.ReadOutlineAsync(ReadConsistency.Bounded, cancellationToken);
        }

        var marks = state.Collections.ToDictionary(collection => collection.Key, collection => Resyncs.SequenceOf(state, collection.Value));
        marks.Remove(CollectionId.ImportLog);
        foreach (var link in StoredPush.Links(state))
            marks.TryAdd(link, _links.GetValueOrDefault(link));
        return new ChangeMarks(state.Sequence, _hints, state.FindDevice(device)?.Stamp, marks);
    }
}
