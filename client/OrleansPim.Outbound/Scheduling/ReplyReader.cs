using System.Diagnostics.Metrics;
using System.Net.Sockets;
using MailKit;
using MailKit.Security;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Mail;
using OrleansPim.Gateway.Outbound;
using OrleansPim.Gateway.Push;

namespace OrleansPim.Gateway.Scheduling;

/// <summary>Empties the reply mailbox in batches. A reply is deleted only after its organizer has committed it.</summary>
/// <remarks>One batch at a time. A second reader of the mailbox does no harm, because a mail has the same request id for both.</remarks>
internal sealed partial class ReplyReader
{
    /// <summary>The time between two attempts for a postponed mail.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(2);

    /// <summary>A mail that is still postponed this long after its arrival is kept in the folder instead.</summary>
    public static readonly TimeSpan RetryPeriod = TimeSpan.FromDays(7);

    private const int BatchSize = 500;

    /// <summary>The most postponed mails. Beyond them, new mails wait unread.</summary>
    private const int MaximumPostponed = 20_000;

    /// <summary>A batch starts no further mail after this time, and is cancelled after five times as long.</summary>
    private static readonly TimeSpan BatchDuration = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan PruneInterval = TimeSpan.FromHours(1);

    private readonly SchedulingOptions _options;
    private readonly PimClient _client;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly OutcomeCounter<ReplyResult> _results = new();
    private Dictionary<(uint Validity, uint Id), (long SeenAt, long TriedAt)> _postponed = [];
    private long? _prunedAt;

    public ReplyReader(IOptions<SchedulingOptions> options, PimClient client, IMeterFactory meters, TimeProvider time, ILogger<ReplyReader> logger)
    {
        (_options, _client, _time, _logger) = (options.Value, client, time, logger);
        if (_options.HasMailbox)
        {
            meters.Create(PushOutlet.MeterName).CreateObservableCounter(
                "pim.scheduling.replies", () => _results.Read("result"), description: "Mails in the reply mailbox, by result.");
        }
    }

    /// <summary>Processes one batch.</summary>
    /// <returns>The number of mails that remain in the inbox.</returns>
    /// <exception cref="MailException">The mailbox cannot be used.</exception>
    public async Task<int> ReadAsync(CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(5 * BatchDuration, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            using var mailbox = new ReplyMailbox(_options);
            var remaining = await ReadInboxAsync(mailbox, either.Token);
            if (_prunedAt is not { } last || _time.GetElapsedTime(last) >= PruneInterval)
            {
                _results.Add(ReplyResult.Expired, await mailbox.PruneAsync(_time.GetUtcNow(), either.Token));
                _prunedAt = _time.GetTimestamp();
            }

            await mailbox.CloseAsync(either.Token);
            return remaining;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested && Explain(exception) is { } reason)
        {
            throw new MailException(reason, exception);
        }
    }

    private static string? Explain(Exception exception) => exception switch
    {
        AuthenticationException => $"The IMAP server refused the login: check {SchedulingOptions.Section}:ReplyUser and ReplyPassword.",
        SslHandshakeException => $"TLS with the IMAP server failed. For a private CA, set {SchedulingOptions.Section}:ReplyAuthorityPath.",
        OperationCanceledException or TimeoutException => "The IMAP server did not respond in time.",
        IOException or SocketException or ProtocolException or CommandException or NotSupportedException or ServiceNotConnectedException =>
            $"The IMAP server cannot be used: {exception.Message.ReplaceLineEndings(" ")}",
        _ => null,
    };

    private async Task<int> ReadInboxAsync(ReplyMailbox mailbox, CancellationToken cancellationToken)
    {
        var listed = await mailbox.OpenAsync(cancellationToken);
        var (listedAt, remaining, recorder) = (_time.GetTimestamp(), listed.Count(), new ReplyRecorder(_client, _time));
        _postponed = listed.Where(_postponed.ContainsKey).ToDictionary(id => id, id => _postponed[id]);

        // New mails come first, so that postponed ones never hold them up.
        var fresh = listed.Where(id => !_postponed.ContainsKey(id)).Take(Math.Min(BatchSize, MaximumPostponed - _postponed.Count));
        var due = _postponed.Where(one => _time.GetElapsedTime(one.Value.TriedAt) >= RetryInterval).OrderBy(one => one.Value.TriedAt).Select(one => one.Key);
        foreach (var id in fresh.Concat(due).Take(BatchSize).ToList().TakeWhile(_ => _time.GetElapsedTime(listedAt) < BatchDuration))
        {
            // Noted first, so that a mail that breaks the connection is not the first of the next batch.
            var seenAt = _postponed.TryGetValue(id, out var known) ? known.SeenAt : listedAt;
            _postponed[id] = (seenAt, _time.GetTimestamp());
            var result = await TryProcessAsync(mailbox, recorder, new UniqueId(id.Id), seenAt, cancellationToken);
            if (result is { } counted)
                _results.Add(counted);
            if (result != ReplyResult.Postponed && _postponed.Remove(id))
                remaining--;
        }

        return remaining;
    }

    /// <returns><see langword="null"/> if another reader has removed the mail.</returns>
    private async Task<ReplyResult?> TryProcessAsync(
        ReplyMailbox mailbox, ReplyRecorder recorder, UniqueId uid, long seenAt, CancellationToken cancellationToken)
    {
        try
        {
            if (await mailbox.DescribeAsync(uid, cancellationToken) is not { } summary)
                return null;
            var (result, isReply) = await TryRecordAsync(mailbox, recorder, summary, seenAt, cancellationToken);
            if (result == ReplyResult.Postponed && _time.GetUtcNow() - summary.InternalDate > RetryPeriod)
                result = ReplyResult.Kept;
            var isKept = result == ReplyResult.Kept || (result == ReplyResult.Forged && isReply);
            if (result != ReplyResult.Postponed)
                await (isKept ? mailbox.KeepAsync(uid, cancellationToken) : mailbox.DeleteAsync(uid, cancellationToken));
            return result;
        }
        catch (Exception exception) when (exception is CommandException or MessageNotFoundException)
        {
            // The server refused one command, for example a move into a full folder. The connection still serves the other mails.
            LogPostponed(_logger, exception.Message);
            return ReplyResult.Postponed;
        }
    }

    private async Task<(ReplyResult Result, bool IsReply)> TryRecordAsync(
        ReplyMailbox mailbox, ReplyRecorder recorder, IMessageSummary summary, long seenAt, CancellationToken cancellationToken)
    {
        try
        {
            return await mailbox.TryReadAsync(summary, cancellationToken) is { } mail
                ? (await recorder.RecordAsync(mail, _time.GetElapsedTime(seenAt), cancellationToken), mail.Response is { IsBounce: false })
                : (ReplyResult.Kept, false);
        }
        catch (Exception exception) when (exception is CommandException || Explain(exception) is null)
        {
            // The boundary to what strangers write: no mail may stop the batch. The message of the exception could quote the mail.
            LogPostponed(_logger, exception.GetType().Name);
            return (ReplyResult.Postponed, false);
        }
    }

    [LoggerMessage(4322, LogLevel.Warning, "A mail in the reply mailbox could not be processed, and will be tried again: {Reason}")]
    private static partial void LogPostponed(ILogger logger, string reason);
}
