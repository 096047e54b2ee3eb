namespace OrleansPim.Gateway.ImportExport;

/// <summary>The subscriber and the device on whose behalf one import runs.</summary>
/// <param name="Subscriber">The client of the subscriber who receives the items.</param>
/// <param name="Device">The device that is recorded as the author of the changes.</param>
/// <param name="Cancellation">Cancels the import.</param>
internal sealed record ImportCall(SubscriberClient Subscriber, DeviceId Device, CancellationToken Cancellation)
{
    public ImportProgress Progress { get; init; } = new();

    /// <summary>Commits changes. The first commit includes the <see cref="ImportProgress.Marker"/>, so no crash can come between the two.</summary>
    public async Task<ChangeResult> CommitAsync(IReadOnlyList<Change> changes)
    {
        if (Progress.Marker is { } marker && await TryCommitAsync(changes, marker) is { } result)
            return result;
        return await Subscriber.ChangeAsync(Device, changes, Cancellation);
    }

    /// <returns><see langword="null"/> if the marker may be why nothing was committed.</returns>
    private async Task<ChangeResult?> TryCommitAsync(IReadOnlyList<Change> changes, ImportMarker marker)
    {
        try
        {
            var result = await Subscriber.ChangeAsync(Device, [.. changes, marker.Create()], Cancellation);
            if (result.Refusal is { } refusal)
                return refusal.Index < changes.Count ? result : null;
            Progress.Marker = null;
            marker.OnCommitted();
            return result;
        }
        catch (InvalidException refusal) when (ImportFailure.IsOfItem(refusal))
        {
            return null;
        }
    }
}
