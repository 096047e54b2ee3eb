using OrleansPim.Client.Sharing;

namespace OrleansPim.Client;

/// <summary>The entry point of the client library, as an interface that tests can substitute.</summary>
/// <remarks><see cref="PimClient"/> is the default implementation.</remarks>
public interface IPimClient
{
    /// <summary>Returns a client for one subscriber, which need not exist yet. Makes no remote call.</summary>
    ISubscriberClient Subscriber(SubscriberId id);

    /// <inheritdoc cref="PimClient.Shares"/>
    SubscriberShares Shares(SubscriberId id) => throw new NotSupportedException("This substitute has no shares.");
}
