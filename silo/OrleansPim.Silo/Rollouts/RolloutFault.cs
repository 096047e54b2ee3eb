using OrleansPim.Silo.Rollouts.Trials;

namespace OrleansPim.Silo.Rollouts;

/// <summary>A reason to stop a rollout.</summary>
/// <param name="Reason">A sentence that names no subscriber.</param>
internal sealed record RolloutFault(string Reason)
{
    /// <summary>The affected subscriber, if the fault has one.</summary>
    public string? Subscriber { get; init; }

    /// <summary>What a revert can repair; <see langword="null"/> if nothing.</summary>
    public DamagedSubscriber? Damage { get; init; }

    /// <summary>Whether a change of the subscriber could not be stored again.</summary>
    public bool IsUnrepaired { get; init; }

    /// <summary>The further devices that may have got wrong responses.</summary>
    public MisledDevices Misled { get; init; }

    public static RolloutFault OfUnrepaired(string subscriber) =>
        new("An acknowledged change could not be stored again.") { Subscriber = subscriber, IsUnrepaired = true };

    public static RolloutFault OfUnreadable(string subscriber) =>
        new("The old version cannot load a ledger that the new version wrote.") { Subscriber = subscriber };

    public static RolloutFault OfWrongSnapshot(string subscriber) =>
        new("The new version wrote a snapshot that contradicts its ledger.") { Subscriber = subscriber };

    // After the first step, only a sample of the requests is compared.
    public static RolloutFault OfDifference(RequestDifference difference, bool wereAllCompared) => new(
        $"The new gateways differ from the old ones in {difference.Part} of {difference.Route}. "
        + $"If that is intended, abort the rollout, and start it with --accept '{difference.Route}'.")
    {
        Subscriber = difference.Subscriber,
        Misled = wereAllCompared ? MisledDevices.None : MisledDevices.Cohort,
    };

    // The call has taken effect, and so may others that were not in the sample.
    public static RolloutFault OfDecision(string subscriber, string route, string path, DateTimeOffset calledAt, long sequence) => new(
        $"A new silo decides {route} differently from the old version, in {CallValues.WithoutIndexes(path)}. "
        + FormattableString.Invariant($"That call has taken effect, at {calledAt.UtcDateTime:u}, after the subscriber's entry {sequence}. ")
        + "No printed command takes it back: see 'After a wrong decision' in docs/recover/bad-release.md. "
        + $"If the difference is intended, abort the rollout, and start it with --accept '{route}'.")
    {
        Subscriber = subscriber,
        Misled = MisledDevices.Cohort,
    };

    // Only a sample of the reads is compared, so the fault may have reached anybody in the cohort.
    public static RolloutFault OfWrongRead(string subscriber) =>
        new("A response to a read differs from the old version's.") { Subscriber = subscriber, Misled = MisledDevices.Cohort };
}

/// <summary>The devices that may hold wrong copies, beside those of the named subscribers. The record stores the number.</summary>
internal enum MisledDevices
{
    None = 0,

    /// <summary>Those of the cohort.</summary>
    Cohort = 1,

    /// <summary>Anybody's, because a new gateway had no old one beside it.</summary>
    All = 2,
}
