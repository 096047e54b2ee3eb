using OrleansPim.Client;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Client.Testing;

/// <inheritdoc/>
public sealed class SiloConductTests(GatewayHost host) : SubscriberConduct, IClassFixture<GatewayHost>
{
    /// <inheritdoc/>
    protected override PimClient Client => host.Client;
}
