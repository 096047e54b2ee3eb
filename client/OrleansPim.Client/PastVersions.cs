using OrleansPim.Contracts.History;

namespace OrleansPim.Client;

/// <summary>Finds a past version of an item in the subscriber's own history, or in that of a share.</summary>
internal static class PastVersions
{
    /// <summary>Opens the version with the client of the ledger that has its chunks.</summary>
    public static async Task<ItemStream?> OpenAsync(
        IUndoableHistory history, SubscriberClient owner, ChangeId change, ItemVersion version, CancellationToken cancellationToken)
    {
        var request = new DetailsRequest(new ChangeSpan(change.Sequence, change.Sequence, null), change, OnlyRemovals: false);
        var detail = (await history.GetDetailsAsync(request, cancellationToken).ConfigureAwait(false)).Changes.FirstOrDefault(one => one.Id == change);
        return (version == ItemVersion.Before ? detail?.Before : detail?.After) is { } item ? new ItemStream(owner, item) : null;
    }
}
