using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.Metering;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>The measurements (vital signs) from which a region is diagnosed. The defaults describe a healthy region.</summary>
/// <param name="Name">Which region.</param>
/// <param name="Place">The store's location.</param>
internal sealed record RegionSigns(RegionName Name, RegionPlace Place)
{
    /// <summary>Whether its store answered every inspection of the last seconds.</summary>
    public bool Answers { get; init; } = true;

    /// <summary>Whether its store has a vote.</summary>
    public bool HasVote { get; init; } = true;

    /// <summary>Whether only the settings list it, and not the deployment. Its store then need not exist.</summary>
    public bool IsUnlisted { get; init; }

    /// <summary>Whether it has no vote until it was rebuilt.</summary>
    public bool IsQuarantined { get; init; }

    /// <summary>Whether it is rebuilt and verified, and waits for an operator to admit it.</summary>
    public bool IsVerified { get; init; }

    /// <summary>Why it does not answer or has no vote, as its supervisor says; empty when all is well.</summary>
    public string Reason { get; init; } = string.Empty;

    /// <summary>How far its rebuild is; <see langword="null"/> when none is under way.</summary>
    public RebuildProgress? Rebuild { get; init; }

    /// <summary>Whether a wiped store is rebuilt and admitted without an operator.</summary>
    public bool RebuildsByItself { get; init; } = true;

    /// <summary>The store's current failure, if it is more specific than being unreachable.</summary>
    public StoreTrouble? Trouble { get; init; }

    /// <summary>The message of the store's latest failure of any kind in the last seconds; empty if there was none.</summary>
    public string Complaint { get; init; } = string.Empty;

    /// <summary>The store's description of the last archived blob that was read recently; empty if there was none.</summary>
    public string Archived { get; init; } = string.Empty;

    /// <summary>Whether it was compared with the others since it came back and since it missed a write.</summary>
    public bool IsCompared { get; init; } = true;

    /// <summary>How many blobs it is known to lack.</summary>
    public int Missing { get; init; }

    /// <summary>How long it has lacked the oldest of them.</summary>
    public TimeSpan Lag { get; init; }

    /// <summary>Its unknown or orphaned blobs, which are left in place.</summary>
    public BlobSample Strays { get; init; } = BlobSample.None;

    /// <summary>The records that it lacks and whose last value the other regions cannot determine.</summary>
    public BlobSample Undecided { get; init; } = BlobSample.None;

    /// <summary>The mean latency in the last seconds; <see langword="null"/> if there were too few responses.</summary>
    public TimeSpan? Pace { get; init; }

    /// <summary>Its disk space; <see langword="null"/> for a cloud store, or if unknown.</summary>
    public DiskSpace? Disk { get; init; }

    /// <summary>The state and expiry of its credential; <see langword="null"/> for a folder.</summary>
    public AzureCredentialState? Credential { get; init; }

    /// <summary>Whether it has all known data, so that other regions may be rebuilt from it.</summary>
    public bool IsWhole => Answers && HasVote && Trouble is null && Archived.Length == 0 && IsCompared && Missing == 0;
}
