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

    // Only a sample of the reads is compared, so the fault may have reached anybody in the cohort.
    public static RolloutFault OfWrongRead(string subscriber) =>
        new("A response to a read differs from the old version's.") { Subscriber = subscriber, Misled = MisledDevices.Cohort };
}

/// <summary>The devices that may hold wrong copies, beside those of the named subscribers. The record stores the number.</summary>
internal enum MisledDevices
{
    None = 0,

    /// <summary>Those of the cohort, because of a new silo.</summary>
    Cohort = 1,

    /// <summary>Anybody's, because of a new gateway.</summary>
    All = 2,
}
