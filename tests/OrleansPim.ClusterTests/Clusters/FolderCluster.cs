namespace OrleansPim.ClusterTests.Clusters;

/// <summary>A running cluster whose regions are folders. None of its silos may be suspended, because it would keep its file locks.</summary>
public sealed class FolderCluster : RunningCluster;
