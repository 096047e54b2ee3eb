namespace OrleansPim.ClusterTests.Clusters;

/// <summary>The upgrade from 0.3.0, the oldest release whose silos can share a finalized cluster with this version. Only the full run tests it.</summary>
[Trait("Category", "Slow")]
public sealed class OldestReleaseTests() : UnencryptedReleaseTests("0.3.0");
