using OrleansPim.Contracts.Mail;

namespace OrleansPim.Outbound.Mail;

/// <summary>Calls the cluster's <see cref="IMailRelayGrain"/>, and never throws. Thread-safe.</summary>
/// <param name="find">Returns the grain; <see langword="null"/> in a host without Orleans, which has no shared limits.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Gets the cause of a failure, once until a call succeeds or the type of the failure changes.</param>
internal sealed partial class SharedRelay(Func<IMailRelayGrain?> find, TimeProvider time, ILogger logger)
{
    public static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(2);

    private Type? _lastFailure;

    /// <inheritdoc cref="IMailRelayGrain.AdmitAsync"/>
    public async Task<MailPermit> AdmitAsync(MailClass kind, TimeSpan timeout)
    {
        var (free, unknown) = (new MailPermit(Hold: null, TimeSpan.Zero), new MailPermit(RelayHold.Unknown, TimeSpan.Zero));
        return await CallAsync(grain => grain?.AdmitAsync(kind, CancellationToken.None) ?? Task.FromResult(free), unknown, timeout).ConfigureAwait(false);
    }

    /// <inheritdoc cref="IMailRelayGrain.ReportAsync"/>
    public Task<bool> ReportAsync(MailClass kind, Guid mail, RelayResponse response) =>
        CallAsync(grain => grain?.ReportAsync(kind, mail, response, CancellationToken.None) ?? Task.FromResult(false), false, ReportTimeout);

    private async Task<T> CallAsync<T>(Func<IMailRelayGrain?, Task<T>> call, T onFailure, TimeSpan timeout)
    {
        try
        {
            var result = await call(find()).WaitOrAbandonAsync(timeout, time, CancellationToken.None).ConfigureAwait(false);
            Volatile.Write(ref _lastFailure, null);
            return result;
        }
        catch (Exception failure)
        {
            // The boundary to the silos, which may be unreachable or older. A mail without a permit waits, and the reserve covers a lost report.
            if (Interlocked.Exchange(ref _lastFailure, failure.GetType()) != failure.GetType())
                LogUnreachable(failure.Message);
            return onFailure;
        }
    }

    [LoggerMessage(4315, LogLevel.Warning, "The grain that paces the mail server cannot be reached. Invitations and notices wait, and account mail is sent "
        + "without being counted: {Reason}")]
    private partial void LogUnreachable(string reason);
}
