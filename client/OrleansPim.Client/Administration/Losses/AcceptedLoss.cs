namespace OrleansPim.Client.Administration;

/// <summary>The result of accepting a loss: the subscriber is served again, without the lost changes.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="Sequence">The newest remaining change.</param>
/// <param name="Witnessed">The newest change known to have been seen (the high-water mark), or <see langword="null"/> if none was reported.</param>
/// <param name="MayBeMissing">The maximum number of acknowledged changes that are lost, or <see langword="null"/> if unknown.</param>
public sealed record AcceptedLoss(string Id, long? Sequence, long? Witnessed, long? MayBeMissing)
{
    /// <summary>Gets a human-readable description of the loss, or an empty string if there is nothing to report.</summary>
    public string Detail { get; init; } = string.Empty;

    /// <summary>Gets whether the devices' listings are paused from now on. They are not after a total loss, whose hold had that purpose.</summary>
    public bool PausesListings { get; init; }
}
