using System.Diagnostics.Metrics;
using System.Threading.Channels;
using MimeKit;
using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Mail;
using OrleansPim.Outbound.Network;
using OrleansPim.Outbound.Push;

namespace OrleansPim.Outbound.Mail;

/// <summary>Sends mail, counts the results, and retries temporary failures in the background for half an hour. This class is thread-safe.</summary>
/// <remarks>
/// The queue is in memory, and is lost when the process exits. A message is retried only if the server has certainly not accepted it, so there are no
/// duplicates. The methods never resume on the caller's context.
/// </remarks>
public sealed partial class MailQueue : BackgroundService
{
    internal const int Capacity = 1_000;

    internal static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    internal static readonly TimeSpan RetryPeriod = TimeSpan.FromMinutes(30);

    /// <summary>The interval between retries of different messages: Microsoft 365 accepts 30 a minute.</summary>
    private static readonly TimeSpan Spacing = TimeSpan.FromSeconds(2);

    private readonly MailSender _sender;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly OutcomeCounter<MailResult> _results = new();

    // Bounded by _count, which includes the message being retried, so that putting it back cannot fail.
    private readonly Channel<Retry> _retries = Channel.CreateUnbounded<Retry>(new UnboundedChannelOptions { SingleReader = true });
    private int _count;

    /// <summary>Creates the queue. Retries are sent only while it runs as a hosted service.</summary>
    public MailQueue(MailSender sender, IMeterFactory meters, TimeProvider time, ILogger<MailQueue> logger)
    {
        (_sender, _time, _logger) = (sender, time, logger);
        if (sender.IsConfigured)
        {
            meters.Create(PushOutlet.MeterName).CreateObservableCounter(
                "pim.mail.messages", () => _results.Read("result"), description: "Attempts to send a mail, by result.");
        }
    }

    private enum MailResult
    {
        Sent,
        Retried,
        Failed,
    }

    /// <inheritdoc cref="MailSender.IsConfigured"/>
    public bool IsConfigured => _sender.IsConfigured;

    /// <summary>Makes one attempt to send a message, and queues the message if the failure is temporary.</summary>
    /// <returns><see langword="true"/> if the server accepted the message, <see langword="false"/> if it was queued.</returns>
    /// <exception cref="MailException">The failure is permanent, the outcome is unknown, or the queue is full. The message is not retried.</exception>
    public Task<bool> SendAsync(string to, string subject, string text, CancellationToken cancellationToken) =>
        BeginAsync(to, subject, text, mayRetry: true, cancellationToken);

    /// <summary>Makes one attempt to send a message, and never retries it.</summary>
    /// <exception cref="MailException">The server has not confirmed that it accepted the message.</exception>
    public Task SendOnceAsync(string to, string subject, string text, CancellationToken cancellationToken) =>
        BeginAsync(to, subject, text, mayRetry: false, cancellationToken);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            // One at a time, which leaves the other connection to new messages.
            await foreach (var retry in _retries.Reader.ReadAllAsync(stoppingToken))
            {
                if (RetryInterval - _time.GetElapsedTime(retry.FailedAt) is { Ticks: > 0 } wait)
                    await Task.Delay(wait, _time, stoppingToken);
                if (_time.GetElapsedTime(retry.QueuedAt) > RetryPeriod + RetryInterval)
                {
                    GiveUp(retry, retry.Reason);
                    continue;
                }

                await RetryAsync(retry, stoppingToken);
                await Task.Delay(Spacing, _time, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            if (Volatile.Read(ref _count) is > 0 and var lost)
                LogLost(_logger, lost);
        }
    }

    // Whether a retry may succeed. A 5xx is normally permanent, but some providers use it for throttling.
    private static bool MayPass(MailException failure) => failure.IsTemporary || RelayResponses.Of(failure) == RelayResponse.Throttled;

    private async Task<bool> BeginAsync(string to, string subject, string text, bool mayRetry, CancellationToken cancellationToken)
    {
        RequestTrial.Exclude();
        MimeMessage? message = null;
        try
        {
            message = _sender.Write(to, subject, text);
            await _sender.SendAsync(message, cancellationToken).ConfigureAwait(false);
            _results.Add(MailResult.Sent);
            return true;
        }
        catch (MailException exception)
        {
            if (!mayRetry || !MayPass(exception) || !TryReserve())
            {
                _results.Add(MailResult.Failed);
                throw;
            }

            var now = _time.GetTimestamp();
            Enqueue(new Retry(message!, now, now, exception.Message));
            message = null;
            LogQueued(_logger, exception.Message);
            return false;
        }
        finally
        {
            message?.Dispose();
        }
    }

    private async Task RetryAsync(Retry retry, CancellationToken cancellationToken)
    {
        try
        {
            await _sender.SendAsync(retry.Message, cancellationToken);
            Finish(retry, MailResult.Sent);
        }
        catch (MailException exception) when (MayPass(exception) && _time.GetElapsedTime(retry.QueuedAt) < RetryPeriod)
        {
            Enqueue(retry with { FailedAt = _time.GetTimestamp(), Reason = exception.Message });
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Every exception is caught, because one that escapes a background service stops the process.
            GiveUp(retry, exception.Message);
        }
    }

    private bool TryReserve()
    {
        if (Interlocked.Increment(ref _count) <= Capacity)
            return true;
        Interlocked.Decrement(ref _count);
        return false;
    }

    private void Enqueue(Retry retry)
    {
        _retries.Writer.TryWrite(retry);
        _results.Add(MailResult.Retried);
    }

    private void GiveUp(Retry retry, string reason)
    {
        LogGivenUp(_logger, reason);
        Finish(retry, MailResult.Failed);
    }

    private void Finish(Retry retry, MailResult result)
    {
        retry.Message.Dispose();
        Interlocked.Decrement(ref _count);
        _results.Add(result);
    }

    [LoggerMessage(4311, LogLevel.Warning, "A mail was not accepted, and will be retried for half an hour: {Reason}")]
    private static partial void LogQueued(ILogger logger, string reason);

    [LoggerMessage(4312, LogLevel.Warning, "A queued mail was given up: {Reason}")]
    private static partial void LogGivenUp(ILogger logger, string reason);

    [LoggerMessage(4313, LogLevel.Warning, "{Count} queued mails are lost, because the process is stopping.")]
    private static partial void LogLost(ILogger logger, int count);

    private sealed record Retry(MimeMessage Message, long QueuedAt, long FailedAt, string Reason);
}
