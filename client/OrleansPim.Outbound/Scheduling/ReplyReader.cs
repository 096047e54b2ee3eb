using System.Diagnostics.Metrics;
using MailKit;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Network;
using OrleansPim.Outbound.Push;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Empties the inbox and the junk folder of the reply mailbox in batches. A reply is deleted only after its organizer has committed it.</summary>
/// <remarks>One batch at a time. A second reader of the mailbox does no harm, because a mail has the same request id for both.</remarks>
internal sealed partial class ReplyReader
{
    /// <summary>The shortest and the longest time between two attempts for a postponed mail. Each downloads it, and providers limit that.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(2), LongestRetryInterval = TimeSpan.FromHours(1);

    /// <summary>A mail that is still postponed this long after its arrival is kept in the folder instead.</summary>
    public static readonly TimeSpan RetryPeriod = TimeSpan.FromDays(7);

    private const int BatchSize = 500;

    /// <summary>A batch starts no further mail of a folder after this time, and is cancelled after five times as long.</summary>
    private static readonly TimeSpan BatchDuration = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan PruneInterval = TimeSpan.FromHours(1);

    private readonly SchedulingOptions _options;
    private readonly MailLogin _login;
    private readonly PimClient _client;
    private readonly IMailboxHandler[] _handlers;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly OutcomeCounter<ReplyResult> _results = new();

    // Limited only by the size of the mailbox. With a smaller limit, the postponed mails of a few subscribers could block those of all others.
    private Dictionary<MailId, (long SeenAt, long TriedAt)> _postponed = [];
    private long? _prunedAt;

    public ReplyReader(
        IOptions<SchedulingOptions> options, PimClient client, IEnumerable<IMailboxHandler> handlers, IMeterFactory meters, TimeProvider time,
        ILogger<ReplyReader> logger)
    {
        (_options, _login, _client, _handlers, _time, _logger) = (options.Value, options.Value.NewLogin(time), client, [.. handlers], time, logger);
        if (_options.HasMailbox)
        {
            meters.Create(PushOutlet.MeterName).CreateObservableCounter(
                "pim.scheduling.replies", () => _results.Read("result"), description: "Mails in the reply mailbox, by result.");
        }
    }

    /// <summary>Processes one batch.</summary>
    /// <returns>The number of mails that remain in the inbox and the junk folder.</returns>
    /// <exception cref="MailException">The mailbox cannot be used.</exception>
    public async Task<int> ReadAsync(CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(5 * BatchDuration, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        using var mailbox = new ReplyMailbox(_options, _login);
        try
        {
            await mailbox.ConnectAsync(either.Token);
            var (folders, remaining) = (await mailbox.FindSourcesAsync(either.Token), 0);
            _postponed = _postponed.Where(one => folders.Any(folder => folder.FullName == one.Key.Folder)).ToDictionary();
            foreach (var folder in folders)
                remaining += await ReadFolderAsync(mailbox, folder, either.Token);
            if (_prunedAt is not { } last || _time.GetElapsedTime(last) >= PruneInterval)
            {
                _results.Add(ReplyResult.Expired, await mailbox.PruneAsync(_time.GetUtcNow(), either.Token));
                _prunedAt = _time.GetTimestamp();
            }

            await mailbox.CloseAsync(either.Token);
            return remaining;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested && mailbox.Explain(exception) is { } reason)
        {
            throw new MailException(reason, exception);
        }
    }

    private async Task<int> ReadFolderAsync(ReplyMailbox mailbox, IMailFolder folder, CancellationToken cancellationToken)
    {
        var listed = await mailbox.OpenAsync(folder, cancellationToken);
        var (listedAt, remaining, recorder) = (_time.GetTimestamp(), listed.Count(), new ReplyRecorder(_client, _time));
        var waiting = listed.Where(_postponed.ContainsKey).ToDictionary(id => id, id => _postponed[id]);
        _postponed = _postponed.Where(one => one.Key.Folder != folder.FullName).Concat(waiting).ToDictionary();

        // New mails come first, so that postponed ones never hold them up.
        var fresh = listed.Where(id => !waiting.ContainsKey(id));
        var due = waiting.Where(one => IsDue(one.Value.SeenAt, one.Value.TriedAt)).OrderBy(one => one.Value.TriedAt).Select(one => one.Key);
        foreach (var id in fresh.Concat(due).Take(BatchSize).ToList().TakeWhile(_ => _time.GetElapsedTime(listedAt) < BatchDuration))
        {
            // Marked as postponed before the attempt, so that a mail that breaks the connection is not the first of the next batch.
            var seenAt = _postponed.TryGetValue(id, out var known) ? known.SeenAt : listedAt;
            _postponed[id] = (seenAt, _time.GetTimestamp());
            var result = await TryProcessAsync(mailbox, recorder, id, seenAt, cancellationToken);
            if (result is { } counted)
                _results.Add(counted);
            if (result != ReplyResult.Postponed && _postponed.Remove(id))
                remaining--;
        }

        return remaining;
    }

    // The interval is a tenth of the time that the mail had waited at its last attempt.
    private bool IsDue(long seenAt, long triedAt) =>
        _time.GetElapsedTime(triedAt).Ticks >= Math.Clamp(_time.GetElapsedTime(seenAt, triedAt).Ticks / 10, RetryInterval.Ticks, LongestRetryInterval.Ticks);

    /// <returns><see langword="null"/> if another reader has removed the mail.</returns>
    private async Task<ReplyResult?> TryProcessAsync(ReplyMailbox mailbox, ReplyRecorder recorder, MailId id, long seenAt, CancellationToken cancellationToken)
    {
        try
        {
            if (await mailbox.DescribeAsync(id, cancellationToken) is not { } summary)
                return null;
            var length = summary.Size > ReplyMailbox.MaximumLength ? MailboxMail.CutLength : ReplyMailbox.MaximumLength;
            var mail = await mailbox.ReadAsync(id, length, cancellationToken) with { Age = _time.GetElapsedTime(seenAt) };
            var (result, isReply) = await TryRecordAsync(recorder, mail, cancellationToken);
            if (result == ReplyResult.Postponed && _time.GetUtcNow() - summary.InternalDate > RetryPeriod)
                result = ReplyResult.Kept;
            var isKept = result is ReplyResult.Kept or ReplyResult.Complained || (result == ReplyResult.Forged && isReply)
                || (mail.IsCut && result != ReplyResult.Spam);
            if (result != ReplyResult.Postponed)
                await (isKept ? mailbox.KeepAsync(id, cancellationToken) : mailbox.DeleteAsync(id, cancellationToken));
            return result;
        }
        catch (Exception exception) when (exception is CommandException or MessageNotFoundException)
        {
            // The server refused one command, for example a move into a full folder. The connection still serves the other mails.
            LogPostponed(_logger, exception.Message);
            return ReplyResult.Postponed;
        }
    }

    private async Task<(ReplyResult Result, bool IsReply)> TryRecordAsync(ReplyRecorder recorder, MailboxMail raw, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var handler in _handlers)
            {
                if (await handler.TryHandleAsync(raw, cancellationToken) is { } handled)
                    return (handled, false);
            }

            return ReplyMail.TryRead(raw.Raw) switch
            {
                { IsComplaint: true } => (ReplyResult.Complained, false),

                // Spam would push people's mail out of the kept folder.
                null or { Tokens.Count: 0, Response: null } when raw.IsJunk => (ReplyResult.Spam, false),
                null => (ReplyResult.Kept, false),
                var mail => (await recorder.RecordAsync(mail, raw.Age, cancellationToken), mail.Response is { IsBounce: false }),
            };
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Anybody can send a mail, so no exception may stop the batch. Only its type is logged: its message could quote the mail.
            LogPostponed(_logger, exception.GetType().Name);
            return (ReplyResult.Postponed, false);
        }
    }

    [LoggerMessage(4322, LogLevel.Warning, "A mail in the reply mailbox could not be processed, and will be tried again: {Reason}")]
    private static partial void LogPostponed(ILogger logger, string reason);
}
