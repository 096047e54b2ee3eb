namespace OrleansPim.Client.Administration;

/// <summary>The progress of the most recently requested scrub.</summary>
/// <param name="Stage"><c>none</c>, <c>waiting</c>, <c>comparing</c>, <c>verifying</c>, <c>done</c> or <c>incomplete</c>.</param>
/// <param name="Done">The number of blob replicas that were read in full.</param>
/// <param name="Total">The total number of replicas, as far as the node knows.</param>
/// <param name="Completed">The number of blobs that were missing or stale in a region.</param>
/// <param name="Damaged">The number of damaged replicas found.</param>
/// <param name="Failed">The number of those replicas that are still damaged, plus archived replicas that could not be verified.</param>
/// <param name="Seconds">The elapsed time in seconds.</param>
public sealed record ScrubReport(string Stage, long Done, long Total, long Completed, long Damaged, long Failed, double Seconds)
{
    /// <summary>Gets the unhealthy regions, which may explain an incomplete scrub.</summary>
    public IReadOnlyList<SickRegion> Sick { get; init; } = [];

    /// <summary>Gets the number of subscribers with data that is missing from all regions.</summary>
    public int Incomplete { get; init; }

    /// <summary>Gets the number of blob replicas that the comparison has reached, while the stage is <c>comparing</c>.</summary>
    public long Compared { get; init; }

    /// <summary>Gets whether the scrub is still running.</summary>
    public bool IsRunning => Stage is "waiting" or "comparing" or "verifying";

    /// <summary>Gets whether the scrub has finished and no data remains missing or damaged.</summary>
    public bool IsSound => Stage is "done";
}
