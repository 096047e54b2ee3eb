namespace OrleansPim.Silo.Settings;

/// <summary>The role of a process, <c>Pim:Role</c>.</summary>
internal enum NodeRole
{
    /// <summary>Everything in one process, a cluster of its own.</summary>
    All,

    /// <summary>One of many silos: finds the others through the regions, and serves gateways.</summary>
    Silo,

    /// <summary>One of many gateways: serves phones, finds the silos through the regions, holds no data.</summary>
    Gateway,

    /// <summary>Creates the regions, prints the result, and exits. Silos and gateways never initialize a cluster's regions.</summary>
    Init,

    /// <summary>Restores from the vault, by default all subscribers into new regions, and exits.</summary>
    Restore,

    /// <summary>Backs up a cluster to its vault. It only reads the regions, and does not run Orleans.</summary>
    Vault,

    /// <summary>Deletes backups beyond the retention period, and exits. In a cluster, only this role needs permission to delete from the vault.</summary>
    Prune,

    /// <summary>Restores the secrets of existing regions from the vault, and ends.</summary>
    Keys,

    /// <summary>Reads the regions, the data folder and the vault, prints what happened and what to do, and ends. It changes nothing.</summary>
    Doctor,

    /// <summary>Like <see cref="Init"/>, in place of a deployment that was lost without a backup.</summary>
    StartAgain,
}

/// <summary>Classifies the roles.</summary>
internal static class NodeRoles
{
    /// <summary>Whether such a process holds ledgers, and compares and repairs regions.</summary>
    public static bool HoldsLedgers(this NodeRole role) => role is NodeRole.All or NodeRole.Silo;

    /// <summary>Whether phones connect to such a process.</summary>
    public static bool ServesPhones(this NodeRole role) => role is NodeRole.All or NodeRole.Gateway;

    /// <summary>Whether such a process runs one job and exits, without listening for connections.</summary>
    public static bool RunsOnce(this NodeRole role) =>
        role is NodeRole.Init or NodeRole.Restore or NodeRole.Prune or NodeRole.Keys or NodeRole.Doctor or NodeRole.StartAgain;

    /// <summary>Whether such a process reads or writes the vault, and serves no phones.</summary>
    public static bool WorksOnVault(this NodeRole role) => role is NodeRole.Vault or NodeRole.Restore or NodeRole.Prune;
}
