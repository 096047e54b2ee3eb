using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal;

/// <summary>The tests that share one host. They run one at a time, because some of them break its regions.</summary>
[CollectionDefinition(nameof(PortalTests))]
public sealed class PortalTests : ICollectionFixture<GatewayHost>;
