using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Scheduling;

/// <summary>The log events of scheduling. None contains an address.</summary>
internal static partial class SchedulingLog
{
    [LoggerMessage(3100, LogLevel.Debug, "The outbox of {Ledger} could not be woken, and will be tried again: {Reason}")]
    public static partial void WakeFailed(ILogger logger, LedgerId ledger, string reason);

    [LoggerMessage(3101, LogLevel.Debug, "A delivery for {Ledger} failed, and will be tried again: {Reason}")]
    public static partial void DeliveryFailed(ILogger logger, LedgerId ledger, string reason);

    [LoggerMessage(3102, LogLevel.Error, "The deliveries of {Ledger} failed unexpectedly. They are tried again until they expire; report this as a bug.")]
    public static partial void DeliveryBroke(ILogger logger, LedgerId ledger, Exception exception);

    [LoggerMessage(9700, LogLevel.Debug, "Ended rounds could not be removed from {Shard}, which will be tried again: {Reason}")]
    public static partial void RemovalFailed(ILogger logger, string shard, string reason);
}
