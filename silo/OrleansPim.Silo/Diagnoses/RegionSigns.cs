using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.Metering;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>Everything that is measured of one region and may tell what ails it; by default a region that is well.</summary>
/// <param name="Name">Which region.</param>
/// <param name="Place">Where its store lies.</param>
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

    /// <summary>Whether it was rebuilt and verified, and waits for an order to vote.</summary>
    public bool IsVerified { get; init; }

    /// <summary>Why it does not answer or has no vote, as its supervisor says; empty when all is well.</summary>
    public string Reason { get; init; } = string.Empty;

    /// <summary>How far its rebuild is; <see langword="null"/> when none is under way.</summary>
    public RebuildProgress? Rebuild { get; init; }

    /// <summary>Whether it gets its vote back without an order, once it was wiped.</summary>
    public bool RebuildsByItself { get; init; } = true;

    /// <summary>How its store fails now, in a way that says more than that it does not answer.</summary>
    public StoreTrouble? Trouble { get; init; }

    /// <summary>What its store said when it last failed in the last seconds, in whatever way; empty if it did not.</summary>
    public string Complaint { get; init; } = string.Empty;

    /// <summary>The store's description of the last archived blob that was read recently; empty if there was none.</summary>
    public string Archived { get; init; } = string.Empty;

    /// <summary>Whether it was compared with the others since it came back and since it missed a write.</summary>
    public bool IsCompared { get; init; } = true;

    /// <summary>How many blobs it is known to lack.</summary>
    public int Missing { get; init; }

    /// <summary>How long it has lacked the oldest of them.</summary>
    public TimeSpan Lag { get; init; }

    /// <summary>What it holds that is left alone.</summary>
    public BlobSample Strays { get; init; } = BlobSample.None;

    /// <summary>The records that it lacks, and of which the other regions cannot tell what they held.</summary>
    public BlobSample Undecided { get; init; } = BlobSample.None;

    /// <summary>How long an answer took in the last seconds, on average; <see langword="null"/> if too few came to tell.</summary>
    public TimeSpan? Pace { get; init; }

    /// <summary>How much room its disk has; <see langword="null"/> of a container, or if it cannot be told.</summary>
    public DiskSpace? Disk { get; init; }

    /// <summary>How long its credential holds; <see langword="null"/> of a folder.</summary>
    public AzureCredentialState? Credential { get; init; }

    /// <summary>Whether it has everything that is known of, so that others may be refilled from it.</summary>
    public bool IsWhole => Answers && HasVote && Trouble is null && Archived.Length == 0 && IsCompared && Missing == 0;
}
