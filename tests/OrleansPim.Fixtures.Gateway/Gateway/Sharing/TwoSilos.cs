using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Sharing;

/// <summary>One cluster of two silos, each with a gateway, on two regions of three. A subscriber lives in the silo at which it was made.</summary>
public sealed class TwoSilos : IAsyncLifetime
{
    public TwoSilos() => Second = new GatewayHost { Cluster = First.Cluster, First = First, ReplicaTimeout = First.ReplicaTimeout };

    public GatewayHost First { get; } = new() { ReplicaTimeout = TimeSpan.FromSeconds(5) };

    public GatewayHost Second { get; }

    public async ValueTask InitializeAsync()
    {
        await First.InitializeAsync();
        await Second.InitializeAsync();
        First.Cluster.Lose(0);
    }

    public async ValueTask DisposeAsync()
    {
        await Second.DisposeAsync();
        await First.DisposeAsync();
    }
}
