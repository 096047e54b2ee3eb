using OrleansPim.Grains.Metering;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Grains.Ledger;

/// <summary>Maps each replication failure to the error that callers of the grain see, and to its outcome in the metrics.</summary>
internal static class ReplicationErrors
{
    /// <summary>Returns the exception for the caller. It has no inner exception, because the caller may not have that type.</summary>
    public static PimException ToPim(ReplicationException exception) => exception switch
    {
        QuorumUnavailableException => new UnavailableException(exception.Message),
        OutcomeUnknownException => new UnknownOutcomeException(exception.Message),
        FencedException => new ConflictException(exception.Message),
        _ => new CorruptException(exception.Message),
    };

    public static CommitOutcome ToOutcome(ReplicationException exception) => exception switch
    {
        QuorumUnavailableException => CommitOutcome.Unavailable,
        OutcomeUnknownException => CommitOutcome.Unknown,
        FencedException => CommitOutcome.Conflict,
        _ => CommitOutcome.Corrupt,
    };
}
