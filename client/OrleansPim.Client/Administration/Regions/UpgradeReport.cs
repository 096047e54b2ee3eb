namespace OrleansPim.Client.Administration;

/// <summary>Reports whether the deployment writes the newest storage format, which older versions cannot read.</summary>
/// <param name="Finalized">Whether the deployment writes the newest format. Until it does, a rollback is possible.</param>
/// <param name="Obstacles">The reasons why the upgrade cannot be finalized now, one sentence each. Empty if it can be finalized or already is.</param>
public sealed record UpgradeReport(bool Finalized, IReadOnlyList<string> Obstacles)
{
    /// <summary>Returns a human-readable description of the state and the next step.</summary>
    public string Describe() => this switch
    {
        { Finalized: true } => "The upgrade is finalized: the deployment writes the newest storage format.",
        { Obstacles.Count: 0 } => "The upgrade can be finalized: no older process was found. Finalizing turns on the newest features and rules out a rollback. "
            + "When you are ready, run pim upgrade finalize.",
        _ => $"The upgrade cannot be finalized yet. {string.Join(' ', Obstacles)}",
    };
}
