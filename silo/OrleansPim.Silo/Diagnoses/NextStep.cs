using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>Recommends an operator's next step for a region. It never advises work on a healthy region.</summary>
/// <remarks>Pure. Except for the last source of a running rebuild, it advises replacing a store only if the others form a complete quorum.</remarks>
internal static class NextStep
{
    /// <summary>How the step for an interrupted rebuild begins.</summary>
    public const string FixRebuild = "If the reported error lasts, fix it";

    /// <summary>Returns the next step; empty for a healthy region.</summary>
    /// <param name="kind">The region's diagnosis.</param>
    /// <param name="region">The region's measurements.</param>
    /// <param name="regions">Those of all regions.</param>
    /// <param name="quorum">The quorum size.</param>
    public static string Of(DiagnosisKind kind, RegionSigns region, IReadOnlyList<RegionSigns> regions, int quorum)
    {
        var name = region.Name;
        var place = region.Place;
        return kind switch
        {
            DiagnosisKind.Healthy => string.Empty,
            DiagnosisKind.Strays => $"Find out what else writes to region {name}'s {place}; delete only blobs that you know belong to no subscriber.",
            DiagnosisKind.Undecided =>
                $"Leave region {name}'s {place} as it is and run `pim impact` to list the subscribers on hold; "
                + "`pim subscriber accept-loss ID` continues from the remaining data.",
            DiagnosisKind.Archived =>
                $"Remove the lifecycle rule that archives blobs in region {name}'s {place}, and rehydrate them to the hot tier; "
                + "this state ends an hour after the last failed read.",
            DiagnosisKind.FillingUp => $"Add disk space for region {name}'s {place} before it is full; do not delete anything in it.",
            DiagnosisKind.Expiring when place.IsBucket => $"Correct the credential file for region {name}'s {place} before the previous key expires.",
            DiagnosisKind.Expiring =>
                $"Replace the SAS token for region {name}'s {place}; keep the regions' expiry dates weeks apart, and renew one token at a time.",
            DiagnosisKind.Full when place.IsBucket =>
                $"Raise the quota or add capacity for region {name}'s {place}, or expire its old versions, but do not delete any current object in it; "
                + "the region then catches up automatically.",
            DiagnosisKind.Full =>
                $"Free up disk space for region {name}'s {place}, but do not delete anything in it; the region then catches up automatically.",
            DiagnosisKind.ReadOnly =>
                $"Make region {name}'s {place} writable again; if the disk became read-only on its own, it is failing and must be replaced.",
            DiagnosisKind.Denied when region.Trouble is { IsClockSkew: true } =>
                $"Synchronize this machine's clock; region {name}'s {place} denies requests with a wrong time, even with a valid credential.",
            DiagnosisKind.Denied when place.IsBucket =>
                $"Fix the reported error of region {name}'s {place}; if the probe refused it, restart the silos afterwards, one at a time.",
            DiagnosisKind.Denied => place.IsFolder
                ? $"Give the node's user read and write access to region {name}'s {place}."
                : $"Renew region {name}'s own credential for its {place}.",
            DiagnosisKind.Slow =>
                $"Check the storage behind region {name}'s {place} for load or failures; "
                + "the service continues with the other regions, so do not restart anything.",
            DiagnosisKind.Behind when region.Complaint.Length > 0 =>
                $"Fix the error reported by the store in region {name}'s {place}; the region catches up automatically once it accepts writes.",
            DiagnosisKind.Behind when region.Pace >= Physician.LongAnswer =>
                $"Check the storage behind region {name}'s {place} for load, locks or failures; the region catches up automatically once it accepts writes.",
            DiagnosisKind.Behind => $"Wait: region {name}'s {place} is catching up automatically; do not take another region down until it is done.",
            DiagnosisKind.Rebuilding when region.Reason.Contains(RebuildQueue.Interrupted, StringComparison.Ordinal) =>
                $"{FixRebuild}: the rebuild of region {name}'s {place} then resumes. Do not take another region down until it is done.",
            DiagnosisKind.Rebuilding =>
                $"Wait: region {name}'s {place} is being rebuilt from the other regions; do not take another region down until it is done.",
            DiagnosisKind.Unreachable =>
                $"Bring the machine, disk or network of region {name}'s {place} back online; the region then catches up automatically.",
            DiagnosisKind.Quarantined when region.IsVerified =>
                $"Run `pim region admit {name}`: region {name}'s {place} is rebuilt and verified, and is waiting for its vote.",
            DiagnosisKind.WithoutVote => $"Leave region {name}'s {place} as it is and follow the instructions in the reason; if there are none, wait.",

            // The other region cannot finish copying while this one is broken, so advice to wait for it would never end.
            DiagnosisKind.Missing or DiagnosisKind.Malformed or DiagnosisKind.Quarantined when IsLastSource(region, regions, quorum) =>
                $"Keep whatever remains of region {name}'s {place}: it may have the only copy of some photos. {Refill(kind, region)}",
            _ => CanRefill(region, regions, quorum) ? Refill(kind, region) : Spare(region, regions, quorum),
        };
    }

    private static bool CanRefill(RegionSigns region, IReadOnlyList<RegionSigns> regions, int quorum) =>
        regions.Count(other => other != region && other.IsWhole) >= quorum;

    private static bool IsLastSource(RegionSigns region, IReadOnlyList<RegionSigns> regions, int quorum) => !CanRefill(region, regions, quorum)
        && regions.Count(other => other != region && (other.IsWhole || other is { Answers: true, HasVote: true, Rebuild: not null })) >= quorum;

    private static string Refill(DiagnosisKind kind, RegionSigns region)
    {
        var (name, place) = (region.Name, region.Place);
        var order = region.RebuildsByItself ? "automatically" : $"when you run `pim region rebuild {name}`";
        return kind switch
        {
            DiagnosisKind.Malformed when place.IsFolder =>
                $"Move region {name}'s folder away (mv {place.Address} {place.Address}.damaged): it is recreated and rebuilt from the other regions {order}.",
            DiagnosisKind.Missing when place.IsBucket =>
                $"Check the settings for region {name}'s {place}. If it was deleted, run `pim region init --recreate {name}` to create an empty one, "
                + $"which is rebuilt from the other regions {order}.",
            DiagnosisKind.Missing when !place.IsFolder =>
                $"Undelete region {name}'s {place} (az storage container restore). "
                + $"Only if it is permanently lost, run `pim region init --recreate {name}` to create an empty one, "
                + $"which is rebuilt from the other regions {order}.",
            DiagnosisKind.Missing => $"Wait: region {name}'s {place} is recreated and rebuilt from the other regions {order}.",
            _ => $"Run `pim region rebuild {name}` if the rebuild does not start automatically: it rebuilds region {name}'s {place} from the other regions.",
        };
    }

    private static string Spare(RegionSigns region, IReadOnlyList<RegionSigns> regions, int quorum)
    {
        var spare = $"Leave region {region.Name}'s {region.Place} as it is";
        if (regions.Count(IsLeft) < quorum)
            return $"{spare}: too few other regions remain to rebuild it; run `pim recover` for the next steps.";
        RegionName[] others = [.. regions.Where(other => other != region && !other.IsWhole).Select(other => other.Name)];
        return others.Length == 1
            ? $"{spare} until region {others[0]} is complete and voting: only then can it be rebuilt."
            : $"{spare} until regions {string.Join(" and ", others)} are complete and voting: only then can it be rebuilt.";
    }

    // An unreachable, full or read-only region still has its data.
    private static bool IsLeft(RegionSigns region) => !region.IsQuarantined && region.Trouble?.Failure is not (RegionFailure.Corrupt or RegionFailure.Missing);
}
