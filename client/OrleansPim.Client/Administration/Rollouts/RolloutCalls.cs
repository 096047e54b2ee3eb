namespace OrleansPim.Client.Administration;

/// <summary>The calls that control the staged rollout of the responding silo's cluster. They fail with an <see cref="AdministrationException"/>.</summary>
public static class RolloutCalls
{
    private const string Path = "admin/rollout";

    /// <summary>Gets the state of the rollout, and the evidence about the new version.</summary>
    public static Task<RolloutReport> GetRolloutAsync(this AdministrationClient client, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<RolloutReport>(HttpMethod.Get, Path, null, cancellationToken);

    /// <summary>Starts a rollout at its first step. Call it before the first silo of the new version starts.</summary>
    public static Task<RolloutReport> StartRolloutAsync(this AdministrationClient client, RolloutRequest request, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<RolloutReport>(HttpMethod.Post, Path, request, cancellationToken);

    /// <summary>Goes to the next step, or ends the rollout after the last one. After an unknown outcome, read the state before you call it again.</summary>
    /// <remarks>It is refused while the step has <see cref="RolloutReport.MissingEvidence"/>.</remarks>
    public static Task<RolloutReport> AdvanceRolloutAsync(this AdministrationClient client, CancellationToken cancellationToken) =>
        client.AdvanceRolloutAsync(forces: false, cancellationToken);

    /// <summary>Goes to the next step, or ends the rollout after the last one. After an unknown outcome, read the state before you call it again.</summary>
    /// <param name="client">The node.</param>
    /// <param name="forces">Whether to advance even if the step has <see cref="RolloutReport.MissingEvidence"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<RolloutReport> AdvanceRolloutAsync(this AdministrationClient client, bool forces, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<RolloutReport>(HttpMethod.Post, forces ? $"{Path}/advance?force=true" : $"{Path}/advance", null, cancellationToken);

    /// <summary>Moves the cohort back to the old version, or acknowledges an automatic stop. Safe to repeat.</summary>
    /// <param name="client">The node.</param>
    /// <param name="forgets">Whether to delete the rollout instead, so that silos of any version may host any subscriber.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<RolloutReport> AbortRolloutAsync(this AdministrationClient client, bool forgets, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<RolloutReport>(HttpMethod.Post, $"{Path}/abort?forget={forgets}", null, cancellationToken);
}
