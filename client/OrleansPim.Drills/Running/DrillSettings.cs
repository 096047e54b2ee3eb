using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running;

/// <summary>The settings for running drills.</summary>
/// <param name="Folder">The output folder for histories and reports.</param>
/// <param name="Prometheus">The URL of Prometheus; <see langword="null"/> if alerts are not checked.</param>
/// <param name="PreviousProgram">The node program of the previous version, for an upgrade drill; <see langword="null"/> if none was given.</param>
/// <param name="Workload">The size and rate of the workload.</param>
internal sealed record DrillSettings(string Folder, Uri? Prometheus, string? PreviousProgram, WorkloadOptions Workload)
{
    /// <summary>How long a drill waits for the cluster to be healthy before it refuses to begin; default 30 s.</summary>
    public TimeSpan HealthPatience { get; init; } = TimeSpan.FromSeconds(30);
}
