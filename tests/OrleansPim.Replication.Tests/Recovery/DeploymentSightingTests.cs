using OrleansPim.Replication.Recovery;

namespace OrleansPim.Tests.Replication.Recovery;

/// <summary>Goal: regions that all went back in time are found out, and no others. Method: what was noted down is held against what they show.</summary>
public sealed class DeploymentSightingTests
{
    private static readonly Guid[] Incarnations = [Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid()];
    private static readonly DeploymentSighting Noted = New(version: 7, 100, 100, 100);

    [Fact]
    public void Older_copies_of_all_regions_are_found_out()
    {
        Assert.True(Noted.IsAheadOf(New(version: 7, 90, 99, 80), quorum: 2));
        Assert.True(Noted.IsAheadOf(New(version: 6, 100, 100, 100), quorum: 2));
        Assert.True((Noted with { Recovery = Guid.NewGuid() }).IsAheadOf(New(version: 6, 500, 500, 500), quorum: 2));
    }

    [Fact]
    public void Regions_that_went_on_are_not_accused()
    {
        Assert.False(Noted.IsAheadOf(Noted, quorum: 2));
        Assert.False(Noted.IsAheadOf(New(version: 7, 101, 100, 150), quorum: 2));
        Assert.False(Noted.IsAheadOf(New(version: 9, 90, 101, 90), quorum: 2));
    }

    /// <summary>The others have accused it, and its rebuild has begun another incarnation.</summary>
    [Fact]
    public void Rebuilt_regions_prove_nothing()
    {
        var rebuilt = New(version: 9, 1, 1, 99);
        var stores = rebuilt.Stores.ToDictionary(line => line.Key, line => line.Key == "r2" ? line.Value : line.Value with { Incarnation = Guid.NewGuid() });

        Assert.False(Noted.IsAheadOf(rebuilt with { Stores = stores }, quorum: 2));
    }

    [Fact]
    public void Note_from_before_a_recovery_or_of_another_deployment_proves_nothing()
    {
        Assert.False(Noted.IsAheadOf(New(version: 1_007, 50, 50, 50) with { Recovery = Guid.NewGuid() }, quorum: 2));
        Assert.False(Noted.IsAheadOf(New(version: 1, 1, 1, 1) with { Deployment = Guid.NewGuid() }, quorum: 2));
    }

    private static DeploymentSighting New(long version, params long[] counters) => new(
        Guid.Empty, version, null, counters.Index().ToDictionary(line => $"r{line.Index}", line => new StoreSighting(Incarnations[line.Index], line.Item)));
}
