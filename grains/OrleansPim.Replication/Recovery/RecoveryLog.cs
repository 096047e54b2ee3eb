using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Recovery;

/// <summary>The log messages of a recovery; event ids 1150 to 1169.</summary>
internal static partial class RecoveryLog
{
    [LoggerMessage(1150, LogLevel.Error,
        "No remaining region has an intact copy of blob {Key}. If a subscriber's history references it, pim verify reports that.")]
    public static partial void NowhereIntact(ILogger logger, BlobKey key);

    [LoggerMessage(1158, LogLevel.Error,
        "Forced recovery did not copy blob {Key}, because it is archived in region {Region}. Keep that region, and rehydrate the blob; the scrub copies it.")]
    public static partial void SkippedArchived(ILogger logger, BlobKey key, RegionName region);

    [LoggerMessage(1156, LogLevel.Error, "Register {Name} is unreadable in all remaining regions. The copy from region {Region} is preserved as {Aside}.")]
    public static partial void SetAside(ILogger logger, RegisterName name, RegionName region, BlobKey aside);

    [LoggerMessage(1157, LogLevel.Error,
        "Register {Name} is authenticated with integrity key {Key} in region {Region}. "
        + "This process does not have that key, so another party wrote the record. It is preserved as {Aside}. "
        + "If it was a subscriber's only head, that subscriber is on hold.")]
    public static partial void SetAsideForKey(ILogger logger, RegisterName name, RegionName region, RecordKeyId key, BlobKey aside);

    [LoggerMessage(1151, LogLevel.Error,
        "Recovery {Id} has started ({Cause}): every subscriber is on hold (503) until the hold is lifted. "
        + "`pim recover` lists the changes that each subscriber may have lost, and `pim recover --all` lifts the hold for all of them.")]
    public static partial void Begun(ILogger logger, Guid id, RecoveryCause cause);

    [LoggerMessage(1152, LogLevel.Error,
        "Forced recovery continues from the data remaining in {Regions}: {Blobs} blobs, recovery {Id}. "
        + "Every subscriber is on hold (503) until the hold is lifted: see `pim recover`.")]
    public static partial void GoneOn(ILogger logger, string regions, long blobs, Guid id);

    [LoggerMessage(1153, LogLevel.Error, "Merging the regions was interrupted; run `pim recover begin` to resume: {Reason}")]
    public static partial void BrokeOff(ILogger logger, string reason);

    [LoggerMessage(1154, LogLevel.Critical, "Merging the regions failed with an unexpected error; run `pim recover begin` to resume.")]
    public static partial void Broke(ILogger logger, Exception exception);

    [LoggerMessage(1155, LogLevel.Warning, "Recovery {Id} has ended: its hold is lifted. Holds for other reasons remain.")]
    public static partial void Ended(ILogger logger, Guid id);
}
