using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Replication.Garbage;

/// <summary>An independent check disagreed with the garbage collector. The cause is a bug, so the collection of all ledgers must stop.</summary>
/// <remarks>It is no <see cref="Errors.ReplicationException"/>, so that no retry or fallback handles it.</remarks>
internal sealed partial class WrongDeletionException : Exception
{
    /// <summary>The event id of the error that <see cref="Report"/> logs.</summary>
    public const int StoppedId = 2030;

    private WrongDeletionException(string message)
        : base(message)
    {
    }

    /// <summary>Whether blobs are gone already. The next run would then lose more.</summary>
    public bool HasDeleted { get; private init; }

    /// <summary>Logs the failed check, and returns the exception to throw.</summary>
    /// <param name="settings">The settings of all ledgers.</param>
    /// <param name="id">The ledger.</param>
    /// <param name="fault">What the collector did wrong, as the rest of a sentence.</param>
    /// <param name="hasDeleted">See <see cref="HasDeleted"/>.</param>
    public static WrongDeletionException Report(LedgerSettings settings, LedgerId id, string fault, bool hasDeleted = false)
    {
        LogStopped(settings.Logger, settings.WriterRelease, id, fault);
        return new WrongDeletionException($"The garbage collector of version {settings.WriterRelease} failed a check and was stopped: it {fault}.")
        {
            HasDeleted = hasDeleted,
        };
    }

    [LoggerMessage(StoppedId, LogLevel.Error,
        "The garbage collector of version {Release} failed a check at ledger {Ledger} and was stopped: it {Fault}. Roll this version back.")]
    private static partial void LogStopped(ILogger logger, string release, LedgerId ledger, string fault);
}
