using System.Globalization;

namespace OrleansPim.Client.Administration;

/// <summary>The staged rollout of one cluster.</summary>
/// <param name="State">The state.</param>
/// <param name="Silos">The number of active silos of each version.</param>
/// <param name="Problems">The reasons why the rollout does not fully protect the subscribers, each with the next step.</param>
public sealed record RolloutReport(RolloutState State, IReadOnlyDictionary<string, int> Silos, IReadOnlyList<string> Problems)
{
    /// <summary>Gets the new version, or <see langword="null"/> without a rollout.</summary>
    public string? Version { get; init; }

    /// <summary>Gets the old version, or <see langword="null"/> without a rollout.</summary>
    public string? Previous { get; init; }

    /// <summary>Gets the time of the start, or <see langword="null"/> without a rollout.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <inheritdoc cref="RolloutRequest.Steps"/>
    public IReadOnlyList<double> Steps { get; init; } = [];

    /// <summary>Gets the number of the current step, from 1.</summary>
    public int Step { get; init; }

    /// <summary>Gets the percentage of subscribers that silos of the new version host now. It differs from the step's if a version has too few silos.</summary>
    public double Share { get; init; }

    /// <inheritdoc cref="RolloutRequest.Subscribers"/>
    public IReadOnlyList<string> Subscribers { get; init; } = [];

    /// <inheritdoc cref="RolloutRequest.AcceptedRoutes"/>
    public IReadOnlyList<string> AcceptedRoutes { get; init; } = [];

    /// <summary>Gets the reason for the automatic stop, or <see langword="null"/> if there was none. It names no subscriber.</summary>
    public string? Reason { get; init; }

    /// <summary>Gets the subscribers with a ledger entry that does something other than its request asked.</summary>
    public IReadOnlyList<string> Damaged { get; init; } = [];

    /// <summary>Gets the commands that revert the damage, one for each build that wrote such entries.</summary>
    public IReadOnlyList<string> RevertCommands { get; init; } = [];

    /// <summary>Gets the subscribers that are known to be affected: by a damaged entry, a change that was not stored, or a wrong response.</summary>
    public IReadOnlyList<string> Affected { get; init; } = [];

    /// <summary>Gets the subscribers with a change that could not be stored again so far. Their devices may have the only good copy.</summary>
    public IReadOnlyList<string> Unrepaired { get; init; } = [];

    /// <summary>Gets the command that repairs the copies on devices after the revert, or <see langword="null"/> if there is no sign of wrong ones.</summary>
    public string? ResyncCommand { get; init; }

    /// <summary>Gets what a running step still lacks before it may advance, as sentences.</summary>
    public IReadOnlyList<string> MissingEvidence { get; init; } = [];

    /// <summary>Gets the evidence, or <see langword="null"/> if no silo of the new version runs or the evidence cannot be fetched.</summary>
    public RolloutEvidence? Evidence { get; init; }

    /// <summary>Returns a human-readable description of the state. It names no subscriber.</summary>
    public string Describe() => State switch
    {
        RolloutState.Running => string.Create(
            CultureInfo.InvariantCulture,
            $"The rollout of version {Version} is at step {Step} of {Steps.Count}: it serves {Share:0.####} % of the subscribers."),
        RolloutState.Stopped => $"The rollout of version {Version} was stopped automatically. {Reason}",
        RolloutState.Aborted => $"The rollout of version {Version} was aborted. {Reason}".TrimEnd(),
        _ => "No rollout is in progress: any silo may host any subscriber.",
    };
}
