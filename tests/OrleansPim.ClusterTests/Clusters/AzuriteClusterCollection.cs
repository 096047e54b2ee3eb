namespace OrleansPim.ClusterTests.Clusters;

/// <summary>The tests that break one running cluster, and leave it whole.</summary>
/// <remarks>Its eight processes and their load need the whole machine, so no other test runs beside it.</remarks>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class AzuriteClusterCollection : ICollectionFixture<AzuriteCluster>
{
    /// <summary>The collection's name.</summary>
    public const string Name = "A running cluster on Azurite";
}
