using Microsoft.Extensions.Options;
using NodaTime;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Scheduling;

namespace OrleansPim.Outbound.Notices;

/// <summary>Makes one attempt to mail notices; the outbox retries it. A notice about the photo backup that cannot be mailed becomes a calendar entry.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed partial class NoticeSender(
    InvitationSender sender, PimClient client, IOptions<MailOptions> options, TimeProvider time, ILogger<NoticeSender> logger)
{
    /// <summary>The header by which the reply mailbox recognizes a notice that a mail rule has forwarded to it.</summary>
    public const string Header = "X-Pim-Notice";

    public bool HasMailServer => !string.IsNullOrEmpty(options.Value.Server);

    /// <inheritdoc cref="ISchedulingOutlet.SendNoticesAsync"/>
    public async Task<MailOutcome> SendAsync(NoticeMail mail, CancellationToken cancellationToken)
    {
        // The subscriber may have freed storage since the notice was created.
        var isAlmostFull = NoticeText.IsAlmostFull(mail.UsedBytes, mail.Quota);
        mail = mail with { Notices = [.. mail.Notices.Where(notice => notice.Kind != NoticeKind.StorageAlmostFull || isAlmostFull)] };
        if (mail.Notices.Count == 0)
            return MailOutcome.Accepted;
        var (subject, text) = NoticeText.Of(mail.Profile).Write(mail, options.Value.PagesUrl);
        var outcome = mail.Recipient is { } to
            ? await sender.SendNoticeAsync(mail.Id, to, subject, text, cancellationToken).ConfigureAwait(false)
            : MailOutcome.Refused;
        try
        {
            foreach (var notice in mail.Notices.Where(notice => outcome == MailOutcome.Refused && notice.IsAboutBackup))
                await StoreAsync(mail with { Notices = [notice] }, cancellationToken).ConfigureAwait(false);
            return outcome;
        }
        catch (PimException exception)
        {
            LogNoEvent(exception.Message);
            return MailOutcome.Unavailable;
        }
    }

    private static bool MayBeWiped(SubscriberInfo info, CollectionId collection) => info.AwaitsData
        || info.MassDeletions.Any(deletion => !deletion.IsSettled && deletion.Collection == collection)
        || (info.Rollback is not null && !info.Collections.Any(one => one.Id == collection && one.ItemCount > 0));

    private async Task StoreAsync(NoticeMail mail, CancellationToken cancellationToken)
    {
        var (subscriber, notice, texts) = (client.Operator.Subscriber(mail.Subscriber), mail.Notices[0], NoticeText.Of(mail.Profile));
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false);
        var (title, text) = texts.Write(mail, options.Value.PagesUrl);
        var now = Instant.FromDateTimeOffset(time.GetUtcNow()).InZone(NoticeText.ZoneOf(mail.Profile)).ToDateTimeOffset();
        var uid = FormattableString.Invariant($"{AccountNotice.EventPrefix}{(int)notice.Kind}-{notice.At.ToUnixTimeMilliseconds()}");

        // Several devices may be reported at one time.
        if (notice.Kind == NoticeKind.PhotoBackupStopped)
            uid += FormattableString.Invariant($"-{notice.Id}");
        if (new CalendarNote(uid, title, $"{text}\n{texts["entry"]}", now).ToPut(collection => MayBeWiped(info, collection)) is not { } put)
            LogNoEvent("Both the calendar and the tasks may have been wiped.");
        else if (await subscriber.ChangeAsync(DeviceId.Messages, [put], cancellationToken).ConfigureAwait(false)
            is { Refusal: { Reason: not RefusalReason.PreconditionFailed } refusal })
            LogNoEvent($"The calendar refused the entry: {refusal.Reason}.");
    }

    [LoggerMessage(10600, LogLevel.Warning, "A notice about the photo backup could not be mailed, and was not stored as an event: {Reason}")]
    private partial void LogNoEvent(string reason);
}
