using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Metering;

/// <summary>
/// The subscriber grain's log messages (event ids 3000 to 3019, 3080, 3081). They never contain contents, passwords or, above Debug, subscriber ids.
/// </summary>
internal static partial class SubscriberLog
{
    /// <summary>The ids of <see cref="WrongSummary"/> and <see cref="CheckFailed"/>.</summary>
    public const int WrongSummaryId = 3080, CheckFailedId = 3081;

    [LoggerMessage(3000, LogLevel.Error, "Subscriber {Subscriber} is on hold: {Reason}, previously seen up to sequence {Witnessed}")]
    public static partial void Held(ILogger logger, LedgerId subscriber, HeldReason reason, long witnessed);

    [LoggerMessage(3001, LogLevel.Warning, "Subscriber {Subscriber} is no longer on hold: the ledger is at sequence {Sequence}")]
    public static partial void Released(ILogger logger, LedgerId subscriber, long sequence);

    [LoggerMessage(3002, LogLevel.Warning, "A commit for subscriber {Subscriber} failed: {Outcome}")]
    public static partial void CommitFailed(ILogger logger, LedgerId subscriber, CommitOutcome outcome, Exception exception);

    [LoggerMessage(3003, LogLevel.Error, "The ledger of subscriber {Subscriber} cannot be trusted")]
    public static partial void Corrupt(ILogger logger, LedgerId subscriber, Exception exception);

    [LoggerMessage(3004, LogLevel.Information, "Subscriber {Subscriber} was provisioned")]
    public static partial void Provisioned(ILogger logger, LedgerId subscriber);

    [LoggerMessage(3006, LogLevel.Warning, "A device of subscriber {Subscriber} deleted a large part of a collection, detected at sequence {Sequence}; "
        + "`pim subscriber undelete` restores the items")]
    public static partial void MassDeletion(ILogger logger, LedgerId subscriber, long sequence);

    [LoggerMessage(3007, LogLevel.Warning,
        "An operator accepted data loss: subscriber {Subscriber} continues from sequence {Sequence}, although sequence {Witnessed} was seen")]
    public static partial void LossAccepted(ILogger logger, LedgerId subscriber, long sequence, long witnessed);

    [LoggerMessage(3008, LogLevel.Warning,
        "A device of subscriber {Subscriber} had seen sequence {Seen} of a ledger epoch that was abandoned after {Common}: "
        + "the device keeps its copy, but its changes in between are missing on the server")]
    public static partial void WasAhead(ILogger logger, LedgerId subscriber, long seen, long common);

    [LoggerMessage(3017, LogLevel.Warning,
        "A device of subscriber {Subscriber} presented an unverifiable sync token for data that is not here. "
        + "If both data and the sync token key were lost, see pim doctor and Pim:Gateway:AfterTotalLoss")]
    public static partial void UnprovenToken(ILogger logger, LedgerId subscriber);

    [LoggerMessage(3018, LogLevel.Warning,
        "This silo cannot refresh trust/holds, and may miss devices that were revoked during a hold. If this lasts, repeat those revocations: {Reason}")]
    public static partial void HoldRegisterFailed(ILogger logger, string reason);

    [LoggerMessage(WrongSummaryId, LogLevel.Error,
        "The summary in the head of subscriber {Subscriber}, written by version {Release}, differs from the ledger; the next change replaces it")]
    public static partial void WrongSummary(ILogger logger, LedgerId subscriber, string release);

    [LoggerMessage(CheckFailedId, LogLevel.Error,
        "A result for subscriber {Subscriber} failed a check and was withheld. Version {Release} has a bug; roll it back. {Fault}")]
    public static partial void CheckFailed(ILogger logger, LedgerId subscriber, string release, string fault);

    [LoggerMessage(3005, LogLevel.Debug, "Subscriber {Subscriber} has the alias {Alias} in this process")]
    public static partial void IsCalled(ILogger logger, SubscriberId subscriber, LedgerId alias);
}
