namespace OrleansPim.ClusterTests.Clusters;

/// <summary>The upgrade from the latest release, which the gate runs.</summary>
[Trait("Category", "Slow")]
public sealed class PreviousReleaseTests() : ReleaseUpgradeTests("0.4.0");
