namespace OrleansPim.Replication.Stores;

/// <summary>Specifies why a request was sent to a region store.</summary>
public enum TrafficCause
{
    /// <summary>A subscriber's ledger serves phones, the web portal or other clients.</summary>
    Phone,

    /// <summary>Inspections, membership, heartbeats and the audit log.</summary>
    Cluster,

    /// <summary>Comparing and verifying copies.</summary>
    Scrub,

    /// <summary>Garbage collection.</summary>
    Gc,

    /// <summary>Backups to the vault, and restore tests.</summary>
    Vault,

    /// <summary>Rebuilding, replacing, authenticating (sealing) or recovering regions.</summary>
    Repair,

    /// <summary>The census and the search index.</summary>
    Survey,
}
