using OrleansPim.Contracts.History;
using OrleansPim.Grains.History;

namespace OrleansPim.Grains.Subscribers;

// The calls that read the history, and those that bring back from it.
internal sealed partial class SubscriberGrain
{
    /// <inheritdoc/>
    public Task<RestoreResult> RestoreAsync(RestoreRequest request, CancellationToken cancellationToken) =>
        _restores.RunAsync(RestoreIdentity.Of(request), request.Patience, stop => _historyRestore.RunAsync(request, stop), cancellationToken);

    /// <inheritdoc/>
    public Task<RestoreResult> PreviewRestoreAsync(RestoreRequest request, CancellationToken cancellationToken) =>
        _historyRestore.PreviewAsync(request, cancellationToken);

    /// <inheritdoc/>
    public Task<HistoryPage> GetHistoryAsync(HistoryRequest request, CancellationToken cancellationToken) => _history.ReadAsync(request, cancellationToken);

    /// <inheritdoc/>
    public Task<DetailsPage> GetDetailsAsync(DetailsRequest request, CancellationToken cancellationToken) => _history.ReadAsync(request, cancellationToken);

    /// <inheritdoc/>
    public Task<UndoResult> UndoAsync(UndoRequest request, CancellationToken cancellationToken) => _undoing.RunAsync(request, cancellationToken);

    /// <inheritdoc/>
    public Task<UndoResult> PreviewUndoAsync(UndoRequest request, CancellationToken cancellationToken) => _undoing.PreviewAsync(request, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> SettleDeletionsAsync(RequestId requestId, DeviceId device, IReadOnlyList<long> deletions, bool isOnPurpose, CancellationToken cancellationToken) =>
        _undoing.SettleAsync(requestId, device, deletions, isOnPurpose, cancellationToken);

    /// <inheritdoc/>
    public Task<long> FindSequenceAsync(DateTimeOffset time, CancellationToken cancellationToken) => _historyRestore.FindAsync(time, cancellationToken);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<ReleaseActivity>> GetReleasesAsync(DateTimeOffset? since, CancellationToken cancellationToken)
    {
        var isInUse = _ledger.IsOpen || _ledger.Hold is not null;

        // Silos of two releases may be at work, and an operator must hear of what the other one wrote a moment ago.
        var ledger = await _ledger.OpenFreshAsync(ReadConsistency.Linearizable, cancellationToken);
        var releases = await ReleaseHistory.ListAsync(ledger, since ?? DateTimeOffset.MinValue, cancellationToken);
        if (!isInUse)
            DeactivateOnIdle();
        return releases;
    }

    /// <inheritdoc/>
    public Task<RestoreResult> RevertReleaseAsync(RevertRequest request, CancellationToken cancellationToken) =>
        _restores.RunAsync(RestoreIdentity.Of(request), request.Patience, stop => _historyRestore.RevertAsync(request, stop), cancellationToken);
}
