using Microsoft.Extensions.Logging;

namespace OrleansPim.Replication.Ledger.Terms;

/// <summary>What terms report. Event ids 9600 to 9619.</summary>
internal static partial class TermLog
{
    [LoggerMessage(9600, LogLevel.Error,
        "Ledger {Ledger} changed while a term was in force, so this silo may have answered from an outdated head. It ends all terms, and keeps no heads "
        + "until it restarts. See the runbook PimIntegrityViolation.")]
    public static partial void StaleHead(ILogger logger, LedgerId ledger);

    [LoggerMessage(9601, LogLevel.Warning, "The list of terms is unavailable, so polls read the regions: {Reason}")]
    public static partial void Unavailable(ILogger logger, string reason);

    [LoggerMessage(9602, LogLevel.Warning, "The list of terms was damaged, and is replaced by an empty one. No subscriber's data is affected. {Reason}")]
    public static partial void Emptied(ILogger logger, string reason);

    [LoggerMessage(9603, LogLevel.Warning, "The reading of terms failed with an unexpected error. The kept heads are dropped, and polls read the regions.")]
    public static partial void Broke(ILogger logger, Exception exception);
}
