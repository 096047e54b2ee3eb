using OrleansPim.Grains.Metering;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Ledger;

/// <summary>Withholds a result that a check has found wrong, and alerts the operator.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class FailedChecks(SubscriberId subscriber, LedgerSettings settings)
{
    private string? _logged;

    /// <summary>Returns if a check found nothing.</summary>
    /// <param name="subject">What was checked, as the subject of a sentence.</param>
    /// <param name="fault">The rest of that sentence; <see langword="null"/> if the check passed.</param>
    /// <exception cref="UnavailableException">The check failed. Nothing has changed.</exception>
    public void ThrowIf(string subject, string? fault)
    {
        if (fault is null)
            return;
        settings.Regions.Violations.Add(IntegrityViolation.Response);

        // Devices repeat the request until the version is replaced.
        var message = $"{subject} {fault}.";
        if (message != _logged)
            SubscriberLog.CheckFailed(settings.Logger, new LedgerId(subscriber.Value), settings.WriterRelease, _logged = message);
        throw new UnavailableException($"The service withheld a result that failed its own check. {message}") { IsFailedCheck = true };
    }
}
