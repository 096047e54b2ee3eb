namespace OrleansPim.ClusterTests.Clusters;

/// <summary>A running cluster whose regions are folders. Suspend a silo only with <see cref="ClusterProcesses.SuspendAsync"/>.</summary>
public sealed class FolderCluster : RunningCluster;
