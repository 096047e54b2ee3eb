using OrleansPim.Silo.Regions;

namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>Everything that was observed of a deployment. <see cref="Triage"/> decides from this alone.</summary>
/// <param name="Regions">The regions of the settings, in order.</param>
/// <param name="Folder">The data folder.</param>
/// <param name="Vault">The vault.</param>
internal sealed record Situation(IReadOnlyList<RegionEvidence> Regions, FolderEvidence Folder, VaultEvidence Vault)
{
    /// <summary>Whether any store has the records of a deployment.</summary>
    public bool HasDeployment { get; init; }

    /// <summary>Whether a process that started with these settings would find a quorum.</summary>
    public bool HasQuorum { get; init; }

    /// <summary>The id of the integrity key without which nothing is served; <see langword="null"/> if none is missing.</summary>
    public string? MissingKey { get; init; }

    /// <summary>Whether a quorum exists but is on hold, because the regions sealed with <see cref="MissingKey"/> may be newer (rule V3a).</summary>
    public bool IsKeyHold { get; init; }

    /// <summary>How many integrity keys the settings declare as lost.</summary>
    public int LostKeys { get; init; }

    /// <summary>Whether the settings have integrity keys, which override those of the data folder.</summary>
    public bool HasKeysInSettings { get; init; }

    /// <summary>The lost regions for which the settings name no location although one is recorded, each with its index in the settings.</summary>
    public IReadOnlyList<(int Index, ListedRegion Region)> Elsewhere { get; init; } = [];

    /// <summary>Whether only the vault can say where the regions are, and needs the recovery key for that.</summary>
    public bool ArePlacesLocked { get; init; }

    /// <summary>Why the settings do not fit the deployment's regions; <see langword="null"/> if they do.</summary>
    public string? SettingsFault { get; init; }

    /// <summary>The regions that the settings should list; empty if that is unknown.</summary>
    public IReadOnlyList<string> ExpectedRegions { get; init; } = [];

    /// <summary>Why a forced recovery would be refused; <see langword="null"/> if it would not, or if none is needed.</summary>
    public string? RecoveryRefusal { get; init; }

    /// <summary>Whether all regions are behind what the data folder has recorded of them.</summary>
    public bool IsRolledBack { get; init; }

    /// <summary>The cause of the recovery that holds all subscribers; <see langword="null"/> if there is none.</summary>
    public string? Recovery { get; init; }

    /// <summary>Whether the regions record an unfinished full restore.</summary>
    public bool IsRestoring { get; init; }

    /// <summary>Whether that restore has yet to restore some subscribers, before which no node starts on its data folder.</summary>
    public bool IsInFirstPhase { get; init; }

    /// <summary>Whether that restore has gone through the vault, and data is still missing.</summary>
    public bool HasExhaustedVault { get; init; }

    /// <summary>Whether the regions record an unfinished rotation of the integrity key.</summary>
    public bool IsRotating { get; init; }

    /// <summary>When the deployment was started again after a total loss. It is set only as long as accounts are created on hold.</summary>
    public DateTimeOffset? TotalLossAt { get; init; }

    /// <summary>Whether that new start has formed the regions, and has not yet set aside the data folder's files of the lost deployment.</summary>
    public bool IsNewStartUnfinished { get; init; }

    /// <summary>Whether any region is known to have a subscriber.</summary>
    public bool HasSubscribers => Regions.Any(region => region.HasSubscribers);

    /// <summary>Whether no region that responds has anything to continue from.</summary>
    public bool IsBlank => !HasSubscribers && !HasDeployment && MissingKey is null;

    /// <summary>Whether regions without a subscriber may be what a loss has left, so that no process may form them as new.</summary>
    public bool ContradictsFirstStart =>
        Vault.Condition is VaultCondition.HasBackups or VaultCondition.LostPacks or VaultCondition.Unreachable || (IsBlank && Folder.HasServed);

    /// <summary>The regions in one condition.</summary>
    public IReadOnlyList<RegionEvidence> Those(RegionCondition condition) => [.. Regions.Where(region => region.Condition == condition)];
}

/// <summary>What was observed of one region.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Place">Its folder; <see langword="null"/> for a container or a bucket.</param>
/// <param name="Condition">Its condition.</param>
/// <param name="HasSubscribers">Whether it is known to have a subscriber.</param>
/// <param name="Detail">The failure, the evidence, or the key's id.</param>
internal sealed record RegionEvidence(string Name, string? Place, RegionCondition Condition, bool HasSubscribers, string Detail = "")
{
    /// <summary>Whether its store does not exist, as opposed to being empty.</summary>
    public bool IsDeleted { get; init; }
}

/// <summary>The condition of a region.</summary>
internal enum RegionCondition
{
    /// <summary>It has a vote.</summary>
    Intact,

    /// <summary>It responded that it does not exist, or has no data.</summary>
    Lost,

    /// <summary>It is an old copy, is damaged, or is being rebuilt.</summary>
    Old,

    /// <summary>It could not be read, so it may have any data.</summary>
    Unreachable,

    /// <summary>It is authenticated with an integrity key that the settings and the data folder lack.</summary>
    UnknownKey,

    /// <summary>It has data, and there is no quorum to judge it.</summary>
    Unconfirmed,

    /// <summary>It waits for an operator to order its rebuild.</summary>
    Quarantined,

    /// <summary>The deployment does not use it, as before or after a resize.</summary>
    Unused,
}

/// <summary>What was observed of the data folder.</summary>
/// <param name="Path">Its full path.</param>
/// <param name="HasServed">Whether it has any record of a deployment.</param>
internal sealed record FolderEvidence(string Path, bool HasServed)
{
    /// <summary>Whether a single node has it open.</summary>
    public bool IsInUse { get; init; }

    /// <summary>Whether it belongs to a single node that has the sync token key neither there nor in its settings.</summary>
    public bool LacksTokenKey { get; init; }

    /// <summary>Whether the file of that key exists, and is too short.</summary>
    public bool IsTokenKeyDamaged { get; init; }

    /// <summary>Whether a node creates a missing sync token key itself, provided that the vault cannot have the key.</summary>
    public bool MayCreateTokenKey { get; init; }

    /// <summary>Whether a restore of the keys has written a cluster's secrets there. No process reads those by itself.</summary>
    public bool HasClusterSecrets { get; init; }

    /// <summary>Whether it has an integrity key that the settings do not override.</summary>
    public bool HasKey { get; init; }

    /// <summary>The path of the integrity key's file, if that is too short for a key.</summary>
    public string? DamagedKey { get; init; }

    /// <summary>Why it, or a file in it, cannot be read; <see langword="null"/> if all can. The keys may then be intact.</summary>
    public string? Failure { get; init; }

    /// <summary>Which of its files cannot be used, and why; <see langword="null"/> if all can.</summary>
    public string? Damage { get; init; }

    /// <summary>The path of the record of the first start, if that is the file of <see cref="Damage"/>.</summary>
    public string? DamagedMemory { get; init; }

    /// <summary>The vault of a full restore into this folder that has not finished its first phase; <see langword="null"/> if there is none.</summary>
    public string? RestoringFrom { get; init; }

    /// <summary>Whether the folder records that a vault existed at the configured location.</summary>
    public bool HadVault { get; init; }
}

/// <summary>What was observed of the vault.</summary>
/// <param name="Place">Its folder or address.</param>
/// <param name="Condition">Its condition.</param>
/// <param name="Detail">The failure, or what is lost.</param>
internal sealed record VaultEvidence(string Place, VaultCondition Condition, string Detail = "")
{
    /// <summary>The time of a finished backup, usually the newest; <see langword="null"/> without backups.</summary>
    public DateTimeOffset? BackedUpAt { get; init; }

    /// <summary>Says that a later backup had not finished, or that none had; otherwise <see langword="null"/>.</summary>
    public string? TimeWarning { get; init; }

    /// <summary>The deployment that it belongs to; <see langword="null"/> if there is no vault.</summary>
    public Guid? Deployment { get; init; }

    /// <summary>Whether it belongs to another deployment than the regions.</summary>
    public bool IsForeign { get; init; }

    /// <summary>Whether a recovery key locks its secrets.</summary>
    public bool HasRecoveryKey { get; init; }

    /// <summary>Whether its secrets need a recovery key that was not given, so that they are unknown.</summary>
    public bool IsLocked { get; init; }

    /// <summary>Whether a command that reads it must ask for the recovery key.</summary>
    public bool AsksForKey { get; init; }

    /// <summary>Where the data folder says it is, if that is not <see cref="Place"/>; the condition is then <see cref="VaultCondition.Unnamed"/>.</summary>
    public string? RecordedPlace { get; init; }

    /// <summary>Its newest region list; empty if it has none.</summary>
    public IReadOnlyList<ListedRegion> Regions { get; init; } = [];

    /// <summary>The ids of the integrity keys that can be restored from it.</summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>Whether it has the sync token key.</summary>
    public bool HasTokenKey { get; init; }

    /// <summary>Whether a restore of the keys may bring back this deployment's sync token key.</summary>
    public bool MayHaveTokenKey => !IsForeign && (IsLocked || HasTokenKey);
}

/// <summary>The condition of a vault.</summary>
internal enum VaultCondition
{
    /// <summary>It has backups of subscribers.</summary>
    HasBackups,

    /// <summary>Its location is missing or empty.</summary>
    Missing,

    /// <summary>It exists, and has never had a subscriber.</summary>
    Unused,

    /// <summary>It has had subscribers, and has lost all of their data.</summary>
    LostPacks,

    /// <summary>It could not be read, so it may have backups.</summary>
    Unreachable,

    /// <summary>The settings do not say where it is: they look like a silo's, or the data folder records another location.</summary>
    Unnamed,
}
