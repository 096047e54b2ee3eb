using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Blobs;

/// <summary>The log messages of <see cref="ImmutableBlobs"/>. Event ids 2000 to 2019.</summary>
internal static partial class BlobLog
{
    [LoggerMessage(2000, LogLevel.Warning, "Region {Region} has a damaged copy of {Key}; replacing it")]
    public static partial void ReplacingDamagedBlob(ILogger logger, RegionName region, BlobKey key);

    [LoggerMessage(2001, LogLevel.Warning, "Region {Region} was missing {Key}; the copy was repaired")]
    public static partial void FilledHole(ILogger logger, RegionName region, BlobKey key);

    [LoggerMessage(2002, LogLevel.Warning, "Region {Region} is missing {Key}, and the copy could not be repaired")]
    public static partial void HoleNotFilled(ILogger logger, RegionName region, BlobKey key, Exception exception);
}
