namespace OrleansPim.Simulation.Mutants;

/// <summary>A fault put into a copy of the product's source, to see whether the simulation notices.</summary>
/// <param name="Name">What is wrong, in words.</param>
/// <param name="Edits">Where; more than one if one alone would not make the fault.</param>
internal sealed record Mutant(string Name, params MutantEdit[] Edits)
{
    /// <summary>The directed scenario that was written for it; <see langword="null"/> if ordinary seeds meet it soon enough.</summary>
    public string? Scenario { get; init; }

    /// <summary>Whether it is tried on runs of subscribers rather than on runs of bare registers.</summary>
    public bool IsOfSubscribers { get; init; }

    /// <summary>Whether it is tried on runs of subscribers that all have much garbage.</summary>
    public bool IsOfGarbage { get; init; }

    /// <summary>Whether it is tried on runs of two subscribers with a share.</summary>
    public bool IsOfShares { get; init; }

    /// <summary>Whether it is tried on runs of the scrub and the garbage collection.</summary>
    public bool IsOfBackground { get; init; }

    /// <summary>Whether it is tried on rebuilds beside a busy subscriber.</summary>
    public bool IsOfBusyRebuilds { get; init; }

    /// <summary>Whether it is tried on rebuilds that several silos share.</summary>
    public bool IsOfSharedRebuilds { get; init; }

    /// <summary>Whether it is tried on garbage collections beside a busy subscriber.</summary>
    public bool IsOfBusyGarbage { get; init; }

    /// <summary>Whether it is tried on uploads that resume beside the collector.</summary>
    public bool IsOfUploads { get; init; }

    /// <summary>Whether it is tried on deletes that arrive after a blob is referenced again.</summary>
    public bool IsOfLateDeletes { get; init; }

    /// <summary>Whether it is tried on retries that meet their failing first attempt.</summary>
    public bool IsOfEarlyRetries { get; init; }

    /// <summary>Whether it is tried on runs of subscribers whose devices are resynced.</summary>
    public bool IsOfResyncs { get; init; }

    /// <summary>Whether it is tried on changes of the number of regions.</summary>
    public bool IsOfResizes { get; init; }

    /// <summary>Whether it is tried on conversions and key rotations.</summary>
    public bool IsOfEncryption { get; init; }

    /// <summary>Whether it is tried on forced recoveries without a key ring.</summary>
    public bool IsOfRingLoss { get; init; }

    /// <summary>Whether it is tried on key rotations by command.</summary>
    public bool IsOfRotations { get; init; }

    /// <summary>Whether it is tried on runs of crowded silos.</summary>
    public bool IsOfCrowdedSilos { get; init; }

    /// <summary>Whether it is tried on runs of backups and a full restore.</summary>
    public bool IsOfBackups { get; init; }

    /// <summary>Whether it is tried on forced recoveries with a vault.</summary>
    public bool IsOfSurvivors { get; init; }

    /// <summary>Whether it is tried on runs of invitations.</summary>
    public bool IsOfInvitations { get; init; }

    /// <summary>Whether it is tried on the interleavings of resting ballots.</summary>
    public bool IsOfBallots { get; init; }

    /// <summary>Whether it is tried on silos with leases.</summary>
    public bool IsOfLeases { get; init; }

    /// <summary>Whether it is tried on the interleavings of terms.</summary>
    public bool IsOfTerms { get; init; }

    /// <summary>Whether it is tried on runs of subscribers whose silos keep heads.</summary>
    public bool IsOfKeptHeads { get; init; }
}

/// <summary>One change of one source file.</summary>
/// <param name="File">Relative to <c>grains/OrleansPim.Replication</c>.</param>
/// <param name="Original">C# tokens that occur there exactly once, or once in <see cref="Method"/>. White space and comments are ignored.</param>
/// <param name="Changed">Text to put in their place; <c>MUTANT</c> in it is true while the mutant is tried.</param>
internal sealed record MutantEdit(string File, string Original, string Changed)
{
    /// <summary>The method that has the tokens, if they occur more than once in the file.</summary>
    public string? Method { get; init; }
}

/// <summary>The known faults that the simulation has to notice.</summary>
internal static class MutantCatalog
{
    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        .. RegisterMutants.All, .. SealMutants.All, .. RepairMutants.All, .. WitnessMutants.All, .. ReplacementMutants.All, .. RecoveryMutants.All,
        .. OrderMutants.All, .. SubscriberMutants.All, .. CheckMutants.All, .. ShareMutants.All, .. BackgroundMutants.All, .. CrowdedMutants.All,
        .. BackupMutants.All, .. ResizeMutants.All, .. EncryptionMutants.All, .. InvitationMutants.All, .. HomeMutants.All,
        .. LeaseMutants.All, .. SurvivorMutants.All,
    ];
}
