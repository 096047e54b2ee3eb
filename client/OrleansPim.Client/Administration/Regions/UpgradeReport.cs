namespace OrleansPim.Client.Administration;

/// <summary>Whether the deployment writes the newest storage format, which older releases cannot read.</summary>
/// <param name="Finalized">Whether it does. Until then a rollback is possible.</param>
/// <param name="Obstacles">Why the upgrade cannot be finalized now, one sentence each; empty if it can be, or is finalized.</param>
public sealed record UpgradeReport(bool Finalized, IReadOnlyList<string> Obstacles)
{
    /// <summary>The state and the next step, for people.</summary>
    public string Describe() => this switch
    {
        { Finalized: true } => "The upgrade is finalized: the deployment writes the newest storage format.",
        { Obstacles.Count: 0 } => "The upgrade can be finalized: no older process was found. Finalizing turns on compressed storage and rules out a rollback. "
            + "When you are ready: pim upgrade finalize.",
        _ => $"The upgrade cannot be finalized yet. {string.Join(' ', Obstacles)}",
    };
}
