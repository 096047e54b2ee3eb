using System.ComponentModel;
using Orleans.Concurrency;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>Finds subscribers by the email address in their profiles. The grain key is 0.</summary>
[Alias("pim.IEmailDirectoryGrain")]
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IEmailDirectoryGrain : IGrainWithIntegerKey
{
    /// <summary>The most subscribers of one result.</summary>
    const int MaximumResults = 20;

    /// <summary>Returns the subscribers who recently had an address, ignoring case. The caller must check each subscriber's current profile.</summary>
    /// <remarks>Confirmed addresses come first and provisioned ones next, so that nobody can displace them by entering the address.</remarks>
    /// <exception cref="UnavailableException">No subscriber is known to have the address, but the directory is incomplete or outdated.</exception>
    [Alias("Find"), AlwaysInterleave]
    Task<IReadOnlyList<SubscriberId>> FindAsync(string address, CancellationToken cancellationToken);

    /// <summary>Like <see cref="FindAsync"/>, but reports an incomplete directory in the same way for a known and for an unknown address.</summary>
    [Alias("FindCandidates"), AlwaysInterleave]
    Task<EmailCandidates> FindCandidatesAsync(string address, CancellationToken cancellationToken);

    /// <summary>Like <see cref="FindAsync"/>, but also finds a subscriber who got the address a moment ago, unless the deployment is very large.</summary>
    /// <param name="address">The address.</param>
    /// <param name="age">
    /// The age of the message for the address. If the directory is older and knows no owner of the address, the call fails, and the caller retries later.
    /// A caller that cannot retry passes <see langword="null"/>, and gets the newest result that is affordable.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <exception cref="UnavailableException">No subscriber is known to own the address, but the directory is incomplete or outdated.</exception>
    [Alias("FindRecipient"), AlwaysInterleave]
    Task<IReadOnlyList<SubscriberId>> FindRecipientAsync(string address, TimeSpan? age, CancellationToken cancellationToken);

    /// <summary>Returns the subscribers who may have issued a token. The caller must ask each of them.</summary>
    /// <param name="token">The token.</param>
    /// <param name="age">
    /// How long the caller has had the token. If it is set, an empty result is final, because it comes from a newer directory. Anonymous requests pass
    /// <see langword="null"/>, and then cost as little as <see cref="FindAsync"/>.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the wait.</param>
    /// <exception cref="UnavailableException">No candidate is known, but the directory is incomplete or outdated.</exception>
    [Alias("FindByToken"), AlwaysInterleave]
    Task<IReadOnlyList<SubscriberId>> FindByTokenAsync(GuestToken token, TimeSpan? age, CancellationToken cancellationToken);
}
