using System.ComponentModel;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>The methods of <see cref="ISubscriberGrain"/> that protect the devices' copies. They throw as that interface documents.</summary>
[Alias("pim.IListingPauseGrain")]
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IListingPauseGrain : IGrainWithStringKey
{
    /// <summary>The same as <see cref="ISubscriberGrain.ReleaseAsync"/>, which on a silo of version 0.7.0 pauses only photos.</summary>
    /// <inheritdoc cref="ISubscriberGrain.AcceptLossAsync(CancellationToken)"/>
    [Alias("ReleaseAndPause")]
    Task<SubscriberHold> ReleaseAndPauseAsync(CancellationToken cancellationToken);

    /// <summary>Ends a <see cref="ListingPause"/>. Devices then delete what the account lacks. Safe to repeat.</summary>
    /// <param name="since">The <see cref="ListingPause.Since"/> of the pause that the caller has seen. A later pause continues.</param>
    /// <param name="by">A device that owns the account, or <see cref="DeviceId.Administration"/> for an operator.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>Whether no listing is paused now.</returns>
    [Alias("ResumeListings")]
    Task<bool> ResumeListingsAsync(DateTimeOffset since, DeviceId by, CancellationToken cancellationToken);
}
