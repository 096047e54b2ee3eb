namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>What the doctor says about steps that lose data.</summary>
internal static class LossTexts
{
    public const string RegionsFirst =
        "First check that these are the node's settings, and mount any missing disk. Put back any region that was moved, and undelete any container "
        + "(on Azure, az storage container restore): a region that returns loses less, and cannot be undeleted after these steps.";

    public const string Devices =
        "Devices keep their copies: in each account that may lack changes, listings and syncs with an outdated token pause until its owner confirms.";

    public const string NameVault =
        "Add the vault's settings (Pim__Vault__...) with a read credential. Only if there never was a vault, set Pim__Vault__Enabled=false.";

    public const string LostHistory = "No current data. The older history that only the vault had stays lost.";

    private const string LaterHolds = "A phone that has seen a lost change may put its subscriber on hold later: `pim impact` then prints the command.";

    /// <summary>The loss of a forced recovery.</summary>
    public static string OfRegions(VaultEvidence vault, bool hadVault)
    {
        var hasBackups = vault is { Condition: VaultCondition.HasBackups, IsForeign: false };
        var since = hasBackups ? FormattableString.Invariant($" since {vault.BackedUpAt:u}") : string.Empty;
        var isGone = hadVault && vault.Condition == VaultCondition.Missing;
        var warning = isGone ? " The vault may have them, but is gone too: first mount its disk, or put it back." : string.Empty;
        var lag = hasBackups ? TimeWarningOf(vault) : string.Empty;
        return $"The changes{since} that the remaining regions lack.{lag}{warning} {Devices} {LaterHolds}";
    }

    /// <summary>The sentence that follows the time of the backup, with a space before it; usually empty.</summary>
    public static string TimeWarningOf(VaultEvidence vault) => vault.TimeWarning is { } warning ? $" {warning}" : string.Empty;
}
