namespace OrleansPim.Client.Administration;

/// <summary>The node's diagnosis of a region.</summary>
/// <param name="Kind">
/// <see cref="Healthy"/>, <see cref="FillingUp"/>, <see cref="Expiring"/>, <see cref="Strays"/>, <c>archived</c>, <c>undecided</c>, <c>behind</c>, <c>slow</c>,
/// <c>without-vote</c>, <c>rebuilding</c>, <c>quarantined</c>, <c>unreachable</c>, <c>missing</c>, <c>denied</c>, <c>read-only</c>, <c>full</c> or
/// <c>malformed</c>. Later versions may add values.
/// </param>
/// <param name="Since">The time the condition began.</param>
/// <param name="Reason">The evidence, in one sentence. Empty for a healthy region.</param>
/// <param name="Step">The safe next step, in one sentence. Empty for a healthy region.</param>
public sealed record DiagnosisReport(string Kind, DateTimeOffset Since, string Reason, string Step)
{
    /// <summary>The region is healthy.</summary>
    public const string Healthy = "healthy";

    /// <summary>A warning that the region's disk is nearly full.</summary>
    public const string FillingUp = "filling-up";

    /// <summary>A warning that the region's credential expires within weeks.</summary>
    public const string Expiring = "expiring";

    /// <summary>A warning that the region contains unknown blobs, which no version of the service wrote.</summary>
    public const string Strays = "strays";

    /// <summary>Gets whether the region is healthy.</summary>
    public bool IsHealthy => Kind == Healthy;
}
