namespace OrleansPim.ClusterTests.Clusters;

/// <summary>The tests that break a running cluster, and leave it whole.</summary>
/// <remarks>
/// Its eight processes and their load need the whole machine, so no other test runs beside it. Each class gets a new cluster, because Azurite slows down
/// with every blob: a rebuild of thousands takes minutes.
/// </remarks>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class AzuriteClusterCollection : IClassFixture<AzuriteCluster>
{
    /// <summary>The collection's name.</summary>
    public const string Name = "A running cluster on Azurite";
}
