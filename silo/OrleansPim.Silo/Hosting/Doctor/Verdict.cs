namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>What happened, and what to do next. <c>pim doctor --json</c> prints these members.</summary>
/// <param name="Kind">The kind of advice.</param>
/// <param name="Cause">What happened.</param>
/// <param name="Steps">What to do, in order.</param>
internal sealed record Verdict(VerdictKind Kind, string Cause, IReadOnlyList<Step> Steps)
{
    /// <summary>One sentence or two about each region, the data folder and the vault.</summary>
    public IReadOnlyList<string> Observations { get; init; } = [];

    /// <summary>The most that the steps lose.</summary>
    public StepLoss Loses { get; init; }

    /// <summary>A human-readable description of that loss.</summary>
    public string Loss { get; init; } = "No data.";

    /// <summary>What to try first, because it loses less; <see langword="null"/> if there is nothing.</summary>
    public string? Safer { get; init; }

    /// <summary>The text for a console. Only commands are indented, each on a line of its own.</summary>
    public string ToText()
    {
        string?[] lines =
        [
            .. Observations, string.Empty, $"{Cause} Nothing was changed.", Safer, $"What the next steps lose: {Loss}", string.Empty,
            .. Steps.SelectMany(step => step.Commands.Select(command => $"  {command}").Prepend(step.Text)),
        ];
        return string.Join(Environment.NewLine, lines.OfType<string>());
    }
}

/// <summary>One step of a <see cref="Verdict"/>.</summary>
/// <param name="Text">What to do.</param>
/// <param name="Commands">The shell commands that do it; none if they depend on the deployment.</param>
internal sealed record Step(string Text, params IReadOnlyList<string> Commands);

/// <summary>The most that the steps of a <see cref="Verdict"/> lose, in ascending order.</summary>
internal enum StepLoss
{
    /// <summary>No acknowledged change.</summary>
    Nothing,

    /// <summary>The changes that the remaining regions lack.</summary>
    NewerThanRegions,

    /// <summary>The changes since the last backup.</summary>
    NewerThanBackup,

    /// <summary>All data that is not on devices.</summary>
    Everything,
}

/// <summary>The kinds of advice. A test follows each of them.</summary>
internal enum VerdictKind
{
    /// <summary>Nothing is lost.</summary>
    Healthy,

    /// <summary>Nothing shows that there ever was a deployment.</summary>
    NoDeployment,

    /// <summary>A file of the data folder cannot be used.</summary>
    DamagedFile,

    /// <summary>The settings list the wrong regions.</summary>
    WrongRegions,

    /// <summary>The default folders are empty, and only the locked vault says whether the regions are elsewhere.</summary>
    NeedsRecoveryKey,

    /// <summary>A region cannot be read.</summary>
    RegionUnreachable,

    /// <summary>The vault cannot be read, is another deployment's, or is not named.</summary>
    VaultUnusable,

    /// <summary>Only the vault is gone, or all of its backups.</summary>
    VaultLost,

    /// <summary>A minority of the regions is lost or old.</summary>
    Rebuild,

    /// <summary>A key is missing, and the vault has it.</summary>
    RestoreKeys,

    /// <summary>The integrity key is missing, and the vault lacks it.</summary>
    KeyLost,

    /// <summary>The sync token key is missing, and the vault lacks it.</summary>
    TokenKeyLost,

    /// <summary>The settings declare a key as lost, so its replacement is unfinished.</summary>
    SealAgain,

    /// <summary>A region may be newer than the others, and its key is nowhere.</summary>
    Quarantine,

    /// <summary>A rotation of the integrity key is unfinished.</summary>
    ResumeRotation,

    /// <summary>Too few regions are left for a quorum.</summary>
    ForceRecovery,

    /// <summary>Subscribers are on hold after a loss, or will be at the next start.</summary>
    LiftHolds,

    /// <summary>The regions have data from which no command can continue.</summary>
    ReplaceRegions,

    /// <summary>All regions are lost, and the vault has backups.</summary>
    FullRestore,

    /// <summary>A full restore is unfinished.</summary>
    ResumeRestore,

    /// <summary>All regions are lost, and there is no backup.</summary>
    StartAgain,

    /// <summary>The deployment was started again, and creates accounts on hold.</summary>
    AddSubscribers,
}
