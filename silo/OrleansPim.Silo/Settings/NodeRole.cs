namespace OrleansPim.Silo.Settings;

/// <summary>What a process is, <c>Pim:Role</c>.</summary>
internal enum NodeRole
{
    /// <summary>Everything in one process, a cluster of its own.</summary>
    All,

    /// <summary>One of many silos: finds the others through the regions, and serves gateways.</summary>
    Silo,

    /// <summary>One of many gateways: serves phones, finds the silos through the regions, holds no data.</summary>
    Gateway,

    /// <summary>Makes the regions, says what it did, and ends. The only one that may make the regions of a cluster.</summary>
    Init,

    /// <summary>Makes the regions anew, brings back everybody whom the vault knows, and ends.</summary>
    Restore,

    /// <summary>Keeps the vault of a cluster: only reads the regions, and is no part of Orleans.</summary>
    Vault,

    /// <summary>Deletes what nobody may go back to any more from the vault, and ends. The only one who needs to delete there.</summary>
    Prune,

    /// <summary>Restores the secrets of existing regions from the vault, and ends.</summary>
    Keys,

    /// <summary>Reads the regions, the data folder and the vault, prints what happened and what to do, and ends. It changes nothing.</summary>
    Doctor,

    /// <summary>Like <see cref="Init"/>, in place of a deployment that was lost without a backup.</summary>
    StartAgain,
}

/// <summary>What roles have in common.</summary>
internal static class NodeRoles
{
    /// <summary>Whether such a process holds ledgers, and compares and repairs regions.</summary>
    public static bool HoldsLedgers(this NodeRole role) => role is NodeRole.All or NodeRole.Silo;

    /// <summary>Whether phones connect to such a process.</summary>
    public static bool ServesPhones(this NodeRole role) => role is NodeRole.All or NodeRole.Gateway;

    /// <summary>Whether such a process does one thing and ends: nobody connects to it.</summary>
    public static bool RunsOnce(this NodeRole role) =>
        role is NodeRole.Init or NodeRole.Restore or NodeRole.Prune or NodeRole.Keys or NodeRole.Doctor or NodeRole.StartAgain;

    /// <summary>Whether such a process reads or writes the vault, and serves no phones.</summary>
    public static bool WorksOnVault(this NodeRole role) => role is NodeRole.Vault or NodeRole.Restore or NodeRole.Prune;
}
