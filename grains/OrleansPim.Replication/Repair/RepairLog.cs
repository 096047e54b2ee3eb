using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair;

/// <summary>The log messages of supervision and repair; event ids 1100 to 1199.</summary>
internal static partial class RepairLog
{
    /// <summary>The id of <see cref="WentBack"/>, which a checker of the simulation listens to.</summary>
    public const int WentBackId = 1112;

    [LoggerMessage(1100, LogLevel.Error, "Region {Region} is quarantined: {Reason} It has no vote until it is rebuilt from the others.")]
    public static partial void Quarantined(ILogger logger, RegionName region, string reason);

    [LoggerMessage(1101, LogLevel.Warning, "Rebuilding region {Region} under the new incarnation {Incarnation}.")]
    public static partial void RebuildBegins(ILogger logger, RegionName region, StoreIncarnation incarnation);

    [LoggerMessage(1102, LogLevel.Warning, "Region {Region} has been rebuilt and votes again: {Blobs} blobs in {Duration}.")]
    public static partial void RebuildEnds(ILogger logger, RegionName region, long blobs, TimeSpan duration);

    [LoggerMessage(1130, LogLevel.Warning, "Region {Region} has all its photos and other content again: {Blobs} blobs in {Duration}.")]
    public static partial void ContentCopied(ILogger logger, RegionName region, long blobs, TimeSpan duration);

    [LoggerMessage(1131, LogLevel.Warning,
        "The progress of region {Region}'s rebuild cannot be shared with other silos, so this silo continues on its own until it can: {Reason}")]
    public static partial void RebuildNotShared(ILogger logger, RegionName region, string reason);

    [LoggerMessage(1132, LogLevel.Warning, "Ledger {Ledger} cannot be opened, so its long items reach region {Region} together with the photos: {Reason}")]
    public static partial void BodiesPostponed(ILogger logger, LedgerId ledger, RegionName region, string reason);

    [LoggerMessage(1103, LogLevel.Error, "The rebuild of region {Region} was interrupted and will resume: {Reason}")]
    public static partial void RebuildBrokeOff(ILogger logger, RegionName region, string reason);

    [LoggerMessage(1192, LogLevel.Warning, "The rebuild of region {Region} is waiting for a pause in the writes to {Count} registers, such as {Key}. "
        + "Finish the upgrade if a silo is older than 0.5.0, or rebuild from a silo that is closer to the other regions.")]
    public static partial void RebuildWaitsForLeaders(ILogger logger, RegionName region, int count, BlobKey key);

    [LoggerMessage(1104, LogLevel.Warning, "Region {Region} is not responding: {Reason}")]
    public static partial void Unavailable(ILogger logger, RegionName region, string reason);

    [LoggerMessage(1105, LogLevel.Information, "Region {Region} is responding and has a vote.")]
    public static partial void Votes(ILogger logger, RegionName region);

    [LoggerMessage(EventId = 1106, Message = "The configuration cannot be read: {Reason}")]
    public static partial void ConfigurationUnreadable(ILogger logger, LogLevel level, string reason);

    [LoggerMessage(1107, LogLevel.Critical, "The inspection of the regions failed with an unexpected error and will be retried.")]
    public static partial void InspectionBroke(ILogger logger, Exception exception);

    [LoggerMessage(1108, LogLevel.Information, "Scrub compared {Regions} regions and repaired {Blobs} blobs.")]
    public static partial void Scrubbed(ILogger logger, int regions, long blobs);

    [LoggerMessage(1109, LogLevel.Warning, "The scrub was interrupted and will restart: {Reason}")]
    public static partial void ScrubBrokeOff(ILogger logger, string reason);

    [LoggerMessage(1122, LogLevel.Warning,
        "Region {Region} failed during the scrub. The scrub continues without it, and is repeated for all regions once it responds: {Reason}")]
    public static partial void LeftOut(ILogger logger, RegionName region, string reason);

    [LoggerMessage(1170, LogLevel.Warning,
        "The scrub's progress cannot be shared with other silos, so this silo continues on its own until it can: {Reason}")]
    public static partial void ProgressNotShared(ILogger logger, string reason);

    [LoggerMessage(1110, LogLevel.Critical, "The scrub failed with an unexpected error and will be retried.")]
    public static partial void ScrubBroke(ILogger logger, Exception exception);

    [LoggerMessage(1111, LogLevel.Warning, "Blob {Key} is stored on only a quorum of regions and could not be copied to the rest: {Reason}")]
    public static partial void NotCompleted(ILogger logger, BlobKey key, string reason);

    [LoggerMessage(WentBackId, LogLevel.Error,
        "Rollback detected in region {Region}: {Reason} Its store was replaced with an older copy, of incarnation {Incarnation}.")]
    public static partial void WentBack(ILogger logger, RegionName region, string reason, StoreIncarnation incarnation);

    [LoggerMessage(1113, LogLevel.Warning, "Region {Region} has replaced another region but is not a full member yet; its promotion will be retried: {Reason}")]
    public static partial void NotPromoted(ILogger logger, RegionName region, string reason);

    [LoggerMessage(1114, LogLevel.Warning, "Region {Old} is being replaced by {New}: {Stage}.")]
    public static partial void Replacing(ILogger logger, RegionName old, RegionName @new, ReplacementStage stage);

    [LoggerMessage(1115, LogLevel.Error,
        "The replacement of region {Old} by {New} was interrupted; if it had already started, it resumes automatically: {Reason}")]
    public static partial void ReplacementBrokeOff(ILogger logger, RegionName old, RegionName @new, string reason);

    [LoggerMessage(1116, LogLevel.Critical, "The replacement of region {Old} failed with an unexpected error. Run the command again.")]
    public static partial void ReplacementBroke(ILogger logger, Exception exception, RegionName old);

    [LoggerMessage(1180, LogLevel.Warning, "The number of regions is changing to {Count}: {Activity}.")]
    public static partial void Resizing(ILogger logger, int count, string activity);

    [LoggerMessage(1181, LogLevel.Warning, "The change of the number of regions was interrupted, and resumes automatically: {Reason}")]
    public static partial void ResizeInterrupted(ILogger logger, string reason);

    [LoggerMessage(1182, LogLevel.Critical, "The change of the number of regions failed with an unexpected error. Run the command again.")]
    public static partial void ResizeFailed(ILogger logger, Exception exception);

    [LoggerMessage(1140, LogLevel.Error,
        "Ledger {Ledger} references blobs that no region has any more: {Needed} that it needs and {Past} from its history, such as {Key}. "
        + "Find out what is deleting from the regions, and run pim impact for the next steps.")]
    public static partial void LostEverywhere(ILogger logger, LedgerId ledger, int needed, int past, BlobKey key);

    [LoggerMessage(1141, LogLevel.Warning, "Cannot currently determine whether ledger {Ledger} has blobs that are missing from all regions: {Reason}")]
    public static partial void NotSearched(ILogger logger, LedgerId ledger, string reason);

    [LoggerMessage(1117, LogLevel.Error,
        "Region {Region} is being rebuilt without blob {Key}, because no region has an intact copy: {Reason} If a subscriber's history references it, "
        + "pim verify reports that.")]
    public static partial void RebuiltWithout(ILogger logger, RegionName region, BlobKey key, string reason);

    [LoggerMessage(1190, LogLevel.Error,
        "Region {Region} is being rebuilt without blob {Key}, which is archived. Rehydrate it; the region is incomplete until it is copied. {Reason}")]
    public static partial void RebuiltWithoutArchived(ILogger logger, RegionName region, BlobKey key, string reason);

    [LoggerMessage(1191, LogLevel.Warning, "The scrub skips blob {Key} in region {Region}, because it is archived. Rehydrate it.")]
    public static partial void SkippedArchived(ILogger logger, BlobKey key, RegionName region);

    [LoggerMessage(1160, LogLevel.Warning, "Blob {Key} is unreadable in region {Region}, and counts as damaged there. {Reason}")]
    public static partial void Unreadable(ILogger logger, BlobKey key, RegionName region, string reason);

    [LoggerMessage(1161, LogLevel.Warning,
        "The scrub skips blob {Key} in region {Region}, because its reads time out. If that recurs, delete this copy, and the scrub restores it.")]
    public static partial void SkippedSlow(ILogger logger, BlobKey key, RegionName region);

    [LoggerMessage(1120, LogLevel.Warning,
        "An operator had suspended the vote of {Regions}. "
        + "The vote is reinstated, because so many other regions have since been lost that nothing could be stored without it.")]
    public static partial void Yielded(ILogger logger, string regions);

    [LoggerMessage(1121, LogLevel.Error, "The settings do not match the deployment. {Fault}")]
    public static partial void SettingsWrong(ILogger logger, string fault);

    [LoggerMessage(1126, LogLevel.Error, "{Reason}")]
    public static partial void UnknownKey(ILogger logger, string reason);

    [LoggerMessage(1118, LogLevel.Information,
        "All records in the regions are authenticated (sealed); {Records} were checked. Records without a MAC are no longer accepted.")]
    public static partial void Sealed(ILogger logger, long records);

    [LoggerMessage(1119, LogLevel.Warning, "Not all records in the regions are authenticated (sealed) yet. Run pim region seal again. {Reason}")]
    public static partial void SealingBrokeOff(ILogger logger, string reason);

    [LoggerMessage(1123, LogLevel.Warning,
        "Region {Region} contains {Count} unknown blobs, which no version of the service writes or which belong to no subscriber: {Names}. "
        + "They are left in place and do no harm. Find out what is writing to that region.")]
    public static partial void Strays(ILogger logger, RegionName region, long count, BlobSample names);

    [LoggerMessage(1124, LogLevel.Error,
        "The regions cannot determine the value of register {Key}. Its remaining records are kept, and it is never treated as empty. "
        + "Run pim impact to see its owner and the next steps. {Reason}")]
    public static partial void Undecided(ILogger logger, BlobKey key, string reason);

    [LoggerMessage(1125, LogLevel.Error,
        "Region {Region} is being rebuilt without register {Key}, because the other regions cannot determine its latest value. "
        + "The register stays undecided in that region and is never treated as empty. Run pim impact to see its owner and the next steps. {Reason}")]
    public static partial void LeftUndecided(ILogger logger, RegionName region, BlobKey key, string reason);
}
