using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Encryption;

/// <summary>The log messages about the encryption of the regions.</summary>
internal static partial class EncryptionLog
{
    [LoggerMessage(1601, LogLevel.Information,
        "New data in the regions is encrypted with the data key of integrity key {Key}. Existing data is converted in the background.")]
    public static partial void KeyActivated(ILogger logger, RecordKeyId key);

    [LoggerMessage(1602, LogLevel.Information, "All data in the regions is encrypted with the data key of integrity key {Key}{Rest}.")]
    public static partial void Converted(ILogger logger, RecordKeyId key, string rest);

    [LoggerMessage(1603, LogLevel.Warning, "The configuration or its key ring could not be updated. This is retried, and no data is affected. {Reason}")]
    public static partial void RingNotUpdated(ILogger logger, string reason);

    [LoggerMessage(1605, LogLevel.Warning,
        "The new regions are NOT encrypted, because this process has no integrity key. "
        + "To encrypt them, set Pim:Replication:RecordKeys:0 and run pim region seal.")]
    public static partial void FormedInPlaintext(ILogger logger);

    [LoggerMessage(1604, LogLevel.Warning,
        "Blob {Key} in region {Region}, and perhaps others, could not be encrypted with the active key. The next scrub tries again. {Reason}")]
    public static partial void NotConverted(ILogger logger, BlobKey key, RegionName region, string reason);

    [LoggerMessage(1606, LogLevel.Error,
        "Region {Region} is being rebuilt without blob {Key}, which cannot be decrypted. The region is incomplete until the blob is copied. {Reason}")]
    public static partial void RebuiltWithoutKey(ILogger logger, RegionName region, BlobKey key, string reason);

    [LoggerMessage(1607, LogLevel.Information,
        "Region {Region} is being rebuilt from a store with data in plaintext or under an earlier key. The conversion has started again.")]
    public static partial void Restarted(ILogger logger, RegionName region);

    [LoggerMessage(1608, LogLevel.Information, "The rotation to integrity key {Key} has finished. The former keys are retired, and authenticate nothing.")]
    public static partial void Rotated(ILogger logger, RecordKeyId key);
}
