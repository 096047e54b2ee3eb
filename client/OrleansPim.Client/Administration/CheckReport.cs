namespace OrleansPim.Client.Administration;

/// <summary>The result of the production checklist for a single node or one cluster.</summary>
/// <param name="Lines">The result of each line, in the checklist's order.</param>
public sealed record CheckReport(IReadOnlyList<CheckLineReport> Lines)
{
    /// <summary>Gets the health findings behind the line <c>health</c>, or <see langword="null"/> from versions before 0.6.0.</summary>
    public IReadOnlyList<HealthFinding>? Findings { get; init; }

    /// <summary>Gets whether a line failed. An unverified line is not a failure.</summary>
    public bool HasFailed => Lines.Any(line => line.Result == CheckLineReport.Fail);
}
