using Orleans.Concurrency;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>Finds subscribers by the email address in their profiles. The grain key is 0.</summary>
[Alias("pim.IEmailDirectoryGrain")]
public interface IEmailDirectoryGrain : IGrainWithIntegerKey
{
    /// <summary>The most subscribers of one result.</summary>
    const int MaximumResults = 20;

    /// <summary>Returns the subscribers who recently had an address, ignoring case. The caller must check each subscriber's current profile.</summary>
    /// <remarks>Subscribers who confirmed the address come first, so that others cannot displace them by entering it.</remarks>
    /// <exception cref="UnavailableException">No subscriber is known to have the address, but the directory is incomplete or outdated.</exception>
    [Alias("Find"), AlwaysInterleave]
    Task<IReadOnlyList<SubscriberId>> FindAsync(string address, CancellationToken cancellationToken);
}
