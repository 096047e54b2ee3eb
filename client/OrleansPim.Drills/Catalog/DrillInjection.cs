using System.Text.Json.Serialization;

namespace OrleansPim.Drills.Catalog;

/// <summary>The fault that a drill injects, and its parameters.</summary>
/// <param name="Fault">The kind of fault: a name from the admin API, or one that the drill implements, such as kill, hang or upgrade.</param>
/// <param name="Seconds">The fault's duration; the maximum if the fault ends with a repair.</param>
/// <param name="Regions">The number of regions that are affected at once.</param>
/// <param name="Pulses">The number of times that the fault is injected.</param>
/// <param name="PauseSeconds">The pause between two pulses.</param>
/// <param name="LatencyMilliseconds">For latency and overload, the added latency.</param>
/// <param name="Blobs">For corruption and release, the number of contacts that are available to be damaged.</param>
/// <param name="AgeSeconds">For rollback, how old the copy is.</param>
/// <param name="OffsetsSeconds">For clock, the clock's offset in each pulse.</param>
/// <param name="Subscribers">
/// The number of extra subscribers: a crowd that adds load for heap, overload, neighbour and rollout; realistic accounts for total, forged and latency.
/// </param>
/// <param name="Shards">For total and forged, the number of processes that share the restore. The last one is killed and run again.</param>
/// <param name="Defects">For rollout, the defect of the new version in each pulse, as in the setting <c>Pim:Faults:Release</c>.</param>
/// <param name="DelaysMilliseconds">For latency, the delays of three regions in each pulse, nearest first. The victim gets the last.</param>
/// <param name="EnoughWrites">
/// Ends the fault early, once each device has had this many writes acknowledged during it, and the expected detection, recovery and alerts have been seen.
/// </param>
internal sealed record DrillInjection(
    string Fault,
    int Seconds,
    int Regions = 1,
    int Pulses = 1,
    int PauseSeconds = 0,
    int? LatencyMilliseconds = null,
    int? Blobs = null,
    int? AgeSeconds = null,
    IReadOnlyList<int>? OffsetsSeconds = null,
    int? Subscribers = null,
    int? Shards = null,
    IReadOnlyList<string>? Defects = null,
    IReadOnlyList<IReadOnlyList<int>>? DelaysMilliseconds = null,
    int? EnoughWrites = null)
{
    /// <summary>Whether the fault ends as soon as the cluster has repaired the damage.</summary>
    public bool EndsWithRepair => Fault is "wipe" or "rollback" || DamagesBlobs;

    /// <summary>Whether the fault alters the contents of individual blobs in a region.</summary>
    public bool DamagesBlobs => Fault is "corruption" or "forgery";

    /// <summary>Whether the fault affects regions, rather than silos or their processes.</summary>
    public bool IsOfRegions => Fault is not ("clock" or "release" or "rubbish" or "insider") && !NeedsProcesses && !NeedsSmallNode;

    /// <summary>Whether it needs a node of its own that keeps a vault.</summary>
    public bool NeedsVault => Fault is "total" or "forged" or "rubbish" or "insider";

    /// <summary>Whether it destroys all regions, and ends with a full restore.</summary>
    [JsonIgnore]
    public bool IsTotalLoss => Fault is "total" or "forged";

    /// <summary>Whether it needs a node of its own with little memory.</summary>
    public bool NeedsSmallNode => Fault is "heap" or "overload" or "neighbour";

    /// <summary>Whether it needs a cluster of its own with regions at several providers.</summary>
    public bool NeedsProviders => Fault is "provider";

    /// <summary>The environment variables of the drill's dedicated node.</summary>
    public IReadOnlyList<(string Name, string Value)> NodeSettings() => Fault switch
    {
        "heap" => [("DOTNET_GCHeapHardLimit", "0x8000000")],
        "neighbour" => [("DOTNET_GCHeapHardLimit", "0x20000000")],
        "overload" => [("Pim__Silo__MemoryBudgetBytes", "4194304"), ("Pim__Silo__OpenCapacity", "2")],

        // Low enough for an insider to reach. In other drills, provisioning would exceed it and raise a ticket.
        "insider" => [("Pim__Admin__AccountsPerHour", "5")],
        _ => [],
    };

    /// <summary>Whether it needs the processes of a cluster.</summary>
    public bool NeedsProcesses => Fault is "kill" or "hang" or "partition" or "rival" or "upgrade" or "rollout";
}
