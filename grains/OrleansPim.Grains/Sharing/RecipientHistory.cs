using OrleansPim.Contracts.History;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Ledger;

namespace OrleansPim.Grains.Sharing;

/// <summary>Gives a share's recipient the history and the undo of the changes in their <see cref="ShareScope"/>.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class RecipientHistory(SubscriberLedger owner, HistoryReader history, Undoing undoing)
{
    /// <summary>Adds the requested part of the history to the answer that describes the share.</summary>
    public async Task<SharedAnswer> ReadAsync(SharedRead read, SharedAnswer answer, CancellationToken cancellationToken)
    {
        var scope = await FindScopeAsync(read.Pass, ReadConsistency.Bounded, cancellationToken);
        answer = read switch
        {
            { History: { } page } => answer with { History = await history.ReadAsync(page, scope, cancellationToken) },
            { Details: { } details } => answer with { Details = await history.ReadAsync(details, scope, cancellationToken) },
            _ => answer with { UndoPreview = await undoing.PreviewAsync(SharedChanges.Sign(read.Pass, read.UndoPreview!), scope, cancellationToken) },
        };

        // The replay may have seen a newer state than the one that granted access.
        return await FindScopeAsync(read.Pass, ReadConsistency.Bounded, cancellationToken) == scope
            ? answer
            : throw new UnavailableException("The share changed while it was being read.");
    }

    /// <inheritdoc cref="ISubscriberGrain.UndoSharedAsync"/>
    public async Task<UndoResult> UndoAsync(SharePass pass, UndoRequest request, CancellationToken cancellationToken) => await undoing.RunAsync(
        SharedChanges.Sign(pass, request), await FindScopeAsync(pass, ReadConsistency.Linearizable, cancellationToken), cancellationToken);

    private async Task<ShareScope> FindScopeAsync(SharePass pass, ReadConsistency consistency, CancellationToken cancellationToken) =>
        ShareScope.Of(await owner.ReadEvenIfDeletedAsync(consistency, needsProperties: true, cancellationToken), pass);
}
