namespace OrleansPim.Silo.Rollouts;

/// <summary>What the judge tells a gateway about the gateways of the other version.</summary>
/// <param name="IsNew">Whether the told gateway runs the new version.</param>
/// <param name="Peers">Where it passes requests: a new gateway all of them, and an old one the cohort's. If there are none, it serves them itself.</param>
[GenerateSerializer, Immutable, Alias("pim.GatewayRoutes")]
internal sealed record GatewayRoutes([property: Id(0)] bool IsNew, [property: Id(1)] GatewayPeer[] Peers)
{
    /// <summary>Whether every request of the cohort is compared, as in the first step, or only a sample.</summary>
    [Id(2)]
    public bool ComparesAll { get; init; }

    /// <summary>The routes on which the operator accepts a difference.</summary>
    [Id(3)]
    public string[] Accepted { get; init; } = [];
}

/// <summary>How other gateways reach a gateway.</summary>
/// <param name="Url">Its listener for phones.</param>
/// <param name="Secret">Random for each process. A request with it comes from another gateway, which may name the client's address.</param>
/// <param name="Certificate">The SHA-256 of the listener's certificate; <see langword="null"/> without TLS.</param>
/// <param name="Intended">The routes on which its version declares a difference from the previous one.</param>
[GenerateSerializer, Immutable, Alias("pim.GatewayPeer")]
internal sealed record GatewayPeer(
    [property: Id(0)] string Url, [property: Id(1)] string Secret, [property: Id(2)] string? Certificate, [property: Id(3)] string[] Intended);

/// <summary>What a gateway reports about its comparisons since its last report.</summary>
/// <param name="Self">The gateway.</param>
/// <param name="Compared">The requests on which both versions agreed.</param>
/// <param name="Differences">The confirmed differences.</param>
[GenerateSerializer, Immutable, Alias("pim.GatewayReport")]
internal sealed record GatewayReport(
    [property: Id(0)] GatewayPeer Self, [property: Id(1)] int Compared, [property: Id(2)] RequestDifference[] Differences);

/// <summary>A request on which the versions disagree. It has none of the subscriber's content.</summary>
/// <param name="Rollout">The rollout's id.</param>
/// <param name="Route">The method and the route's pattern.</param>
/// <param name="Subscriber">Whose request it was.</param>
/// <param name="Part">What differs, such as the status.</param>
[GenerateSerializer, Immutable, Alias("pim.RequestDifference")]
internal sealed record RequestDifference(
    [property: Id(0)] Guid Rollout, [property: Id(1)] string Route, [property: Id(2)] string Subscriber, [property: Id(3)] string Part);
