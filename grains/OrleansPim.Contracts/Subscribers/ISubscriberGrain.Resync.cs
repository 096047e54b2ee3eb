namespace OrleansPim.Contracts.Subscribers;

// The repair of the copies on devices.
public partial interface ISubscriberGrain
{
    /// <summary>Makes the next sync of every device report all existing items, beside the removals since its token.</summary>
    /// <remarks>Only an operator may call it, and a repeated call resyncs again.</remarks>
    /// <returns>The sequence number of the entry.</returns>
    [Alias("Resync")]
    Task<long> ResyncAsync(ResyncTags tags, CancellationToken cancellationToken);
}
