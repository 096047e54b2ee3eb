using OrleansPim.Contracts.Push;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Sync;

namespace OrleansPim.Grains.Push;

/// <summary>Answers the long polls of event streams with each collection's newest sequence (its mark). Waits if the caller is up to date.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class MarkAnswers(SubscriberLedger subscriber, ChangeWait wait)
{
    private readonly Dictionary<CollectionId, long> _links = [];
    private long _hints;

    /// <summary>Records that the collection behind a share mount has changed.</summary>
    public void Note(LinkHint hint)
    {
        _links[hint.Address] = hint.Sequence;
        _hints++;
        subscriber.Changed.Raise();
    }

    /// <inheritdoc cref="ISubscriberGrain.WaitForChangeAsync"/>
    public async Task<ChangeMarks> GiveAsync(Caller caller, DeviceId device, long sequence, long hints, CancellationToken cancellationToken)
    {
        // Take the signal first: a commit during the read is then either in the state, or ends the wait.
        var next = subscriber.Changed.Next;
        var state = await subscriber.ReadOutlineAsync(caller, ReadConsistency.Bounded, cancellationToken);
        if (state.Sequence == sequence && _hints == hints)
        {
            await wait.ForAsync(next, SyncRequest.MaximumWait, cancellationToken);
            state = await subscriber.ReadOutlineAsync(caller, ReadConsistency.Bounded, cancellationToken);
        }

        var scope = ChooseScope(caller.Context, state, sequence);
        if (scope == MarkScope.All && state.OmittedFolders is not null)
            state = await subscriber.ReadIndexAsync(caller, ReadConsistency.Bounded, cancellationToken);
        if (scope == MarkScope.Changes && state.OmittedFolders?.Sequence > sequence)
        {
            state = await subscriber.ReadIndexAsync(caller, ReadConsistency.Bounded, cancellationToken);
            scope = ChooseScope(caller.Context, state, sequence);
        }

        var marks = FindMarks(state, scope, sequence);
        marks.Remove(CollectionId.ImportLog);
        foreach (var link in StoredPush.Links(state))
            marks.TryAdd(link, _links.GetValueOrDefault(link));
        return new ChangeMarks(state.Sequence, _hints, state.FindDevice(device)?.Stamp, marks)
        {
            Epoch = state.Epoch,
            FolderCount = scope == MarkScope.Changes ? CountFolders(state) : null,
        };
    }

    private static MarkScope ChooseScope(CallContext context, SubscriberState state, long sequence)
    {
        if (context.FolderPath == CallContext.NoFolders)
            return MarkScope.TopLevel;

        // A resync changes the mark of every folder, and a state that is older than the caller's may lower any.
        var isRecent = sequence >= Resyncs.SequenceOf(state) && sequence <= state.Sequence;
        return context.AcceptsPartialMarks && isRecent ? MarkScope.Changes : MarkScope.All;
    }

    private static Dictionary<CollectionId, long> FindMarks(SubscriberState state, MarkScope scope, long sequence)
    {
        if (scope == MarkScope.TopLevel)
            return FolderTree.TopLevel(state).ToDictionary(collection => collection.Id, collection => FolderTree.SequenceOf(state, collection));
        var listed = scope == MarkScope.All
            ? state.Collections.Values
            : FolderTree.TopLevel(state).UnionBy(state.Collections.ChangedSince(sequence), collection => collection.Id);
        return listed.ToDictionary(collection => collection.Id, collection => Resyncs.SequenceOf(state, collection));
    }

    private static int CountFolders(SubscriberState state) => state.OmittedFolders?.Count ?? FolderTree.TotalsOfSubfolders(state).Count;

    /// <summary>The photo folders that an answer lists beside the address books, the calendars and the root folder.</summary>
    private enum MarkScope
    {
        /// <summary>None. The root's mark stands for all of them.</summary>
        TopLevel,

        /// <summary>Those that changed after the caller's sequence.</summary>
        Changes,

        All,
    }
}
