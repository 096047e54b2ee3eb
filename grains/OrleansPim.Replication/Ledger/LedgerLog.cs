using Microsoft.Extensions.Logging;

namespace OrleansPim.Replication.Ledger;

/// <summary>The log messages of a ledger. Event ids 2020 to 2039.</summary>
internal static partial class LedgerLog
{
    /// <summary>The id of <see cref="Contradicted"/>.</summary>
    public const int ContradictedId = 2026;

    [LoggerMessage(ContradictedId, LogLevel.Error,
        "A state of ledger {Ledger}, whose head was written by version {Release}, failed a check and is not used. The cause is a bug: {Reason}")]
    public static partial void Contradicted(ILogger logger, LedgerId ledger, string release, string reason);

    [LoggerMessage(2020, LogLevel.Error, "The snapshot of ledger {Ledger} at entry {Sequence} is unusable; falling back to an older one")]
    public static partial void SnapshotUnusable(ILogger logger, LedgerId ledger, long sequence, Exception exception);

    [LoggerMessage(2021, LogLevel.Warning, "Folding the tail of ledger {Ledger} failed; the next commit retries it")]
    public static partial void FoldFailed(ILogger logger, LedgerId ledger, Exception exception);

    [LoggerMessage(2022, LogLevel.Warning, "Writing a snapshot of ledger {Ledger} failed; a later commit retries it")]
    public static partial void SnapshotFailed(ILogger logger, LedgerId ledger, Exception exception);

    [LoggerMessage(2023, LogLevel.Warning, "A commit to ledger {Ledger} had an unknown outcome; reacquiring leadership to determine it")]
    public static partial void OutcomeUnknown(ILogger logger, LedgerId ledger, Exception exception);

    [LoggerMessage(2025, LogLevel.Error, "The known state of ledger {Ledger} up to entry {Sequence} does not lead to its head; reloading it from the regions")]
    public static partial void MemoryUnusable(ILogger logger, LedgerId ledger, long sequence, Exception exception);

    [LoggerMessage(2024, LogLevel.Warning, "Ledger {Ledger} was taken over by another activation; discarding its in-memory state")]
    public static partial void Superseded(ILogger logger, LedgerId ledger, Exception exception);
}
