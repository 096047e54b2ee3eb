namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>Puts a <see cref="Situation"/> into sentences. Pure.</summary>
internal static class Observations
{
    /// <summary>One line for each region, the data folder and the vault.</summary>
    public static IReadOnlyList<string> Of(Situation situation) => [.. situation.Regions.Select(Of), Of(situation.Folder), Of(situation.Vault)];

    private static string Of(RegionEvidence region) => $"Region {region.Name}{(region.Place is null ? null : $" ({region.Place})")} " + (region.Condition switch
    {
        RegionCondition.Intact => "is intact.",
        RegionCondition.Lost => "is missing or empty.",
        RegionCondition.Old => $"is outdated, damaged or being rebuilt. {region.Detail}",
        RegionCondition.Unreachable => $"cannot be read, and may hold data. {region.Detail}",
        RegionCondition.UnknownKey => $"has data under integrity key {region.Detail}.",
        RegionCondition.Unconfirmed => region.HasSubscribers ? "holds subscribers." : "holds records, but no subscriber.",
        RegionCondition.Quarantined => "is quarantined.",
        _ => "is not in use.",
    }).TrimEnd();

    /// <summary>The line for the data folder.</summary>
    public static string Of(FolderEvidence folder) => $"The data folder {folder.Path} " + folder switch
    {
        { Failure: not null } => "cannot be read.",
        { Damage: not null } => "has a file that cannot be used.",
        { IsInUse: true } => "is in use by a running node.",
        { HasServed: true } => "records an earlier start.",
        _ => "records no earlier start.",
    };

    private static string Of(VaultEvidence vault) => vault.Condition switch
    {
        VaultCondition.HasBackups => $"The vault {vault.Place} contains subscribers as of {vault.BackedUpAt:u}."
            + LossTexts.TimeWarningOf(vault)
            + (vault.IsLocked ? " Its keys need the recovery key." : null),
        VaultCondition.Missing => $"The vault {vault.Place} is missing or empty.",
        VaultCondition.Unused => $"The vault {vault.Place} has no subscriber.",
        VaultCondition.Unnamed when vault.RecordedPlace is { } place => $"There is no vault in {vault.Place}. The data folder records one in {place}.",
        VaultCondition.Unnamed => "The vault was not read, because these settings do not name it.",
        _ => vault.Detail,
    };
}
