using Microsoft.Extensions.Logging;

namespace OrleansPim.Stores.Sqlite;

/// <summary>The log messages of the embedded region store.</summary>
internal static partial class StoreLog
{
    [LoggerMessage(4100, LogLevel.Error, "The region store in {Folder} failed because of a bug in this program")]
    public static partial void Defect(this ILogger logger, Exception defect, string folder);

    [LoggerMessage(4101, LogLevel.Warning, "The region store in {Folder} could not checkpoint its write-ahead log")]
    public static partial void CheckpointFailed(this ILogger logger, Exception failure, string folder);
}
