using OrleansPim.Drills.Reports;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>An injection's own results, in addition to those of the workload.</summary>
/// <param name="DamagedBlobs">Blobs that it damaged.</param>
/// <param name="RepairedBlobs">How many of them were repaired before the fault was removed.</param>
/// <param name="HasNewIncarnation">Whether the stores that it broke were rebuilt under another incarnation.</param>
/// <param name="Checks">Criteria of its own.</param>
internal sealed record InjectionFindings(long DamagedBlobs, long RepairedBlobs, bool HasNewIncarnation, IReadOnlyList<DrillCheck> Checks)
{
    /// <summary>No findings.</summary>
    public static InjectionFindings None { get; } = new(0, 0, false, []);
}
