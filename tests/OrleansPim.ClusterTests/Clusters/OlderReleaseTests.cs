namespace OrleansPim.ClusterTests.Clusters;

/// <summary>An upgrade that skips a release, which only the full run tests.</summary>
[Trait("Category", "Long")]
public sealed class OlderReleaseTests() : ReleaseUpgradeTests("0.3.0");
