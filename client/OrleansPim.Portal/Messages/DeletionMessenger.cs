using Microsoft.Extensions.Options;
using NodaTime;
using OrleansPim.Gateway.Requests;
using OrleansPim.Outbound.Mail;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Messages;

/// <summary>Sends the messages about a mass deletion, once the device has paused, and about a rollback: by mail, or else in the calendar.</summary>
/// <remarks>A gateway first claims the message in the ledger, so only one sends it even if several know of the event.</remarks>
internal sealed partial class DeletionMessenger(
    RecentDeletions recent, PendingMessages pending, PimClient client, RequestIdSource requestIds, AccountMail mail, IOptions<MailOptions> options,
    PageSupplies supplies, ILogger<DeletionMessenger> logger)
    : BackgroundService
{
    /// <summary>The maximum number of attempts for a subscriber who is unavailable.</summary>
    public const int MaximumAttempts = 30;

    private const int AtOnce = 8;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1), RetryInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly List<Errand> _errands = [];

    /// <summary>Tries the waiting messages about deletions once, because no other gateway knows of them. A rollback's follows the next sign-in.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (cancellationToken.IsCancellationRequested)
            return;
        var waiting = _errands.Where(errand => errand is { IsOver: false, Topic: MessageTopic.Deletions });
        List<Errand> errands = [.. waiting, .. recent.TakeAll().Select(NewErrand)];
        using var timeout = new CancellationTokenSource(StopTimeout, supplies.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await TryAllAsync(errands, limit.Token);
        }
        catch (Exception exception) when (limit.IsCancellationRequested)
        {
            LogGivenUp($"The gateway stopped while it was sending. {exception.Message}");
            return;
        }

        if (errands.Exists(errand => !errand.IsOver))
            LogGivenUp("The gateway stopped while the account was unavailable.");
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Tick, supplies.Time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await RunDueAsync(_errands, stoppingToken);
            }
            catch (OutOfMemoryException)
            {
                // A failed background service ends the host. Logging could fail as well, and requests report a full heap.
            }
        }
    }

    private async Task RunDueAsync(List<Errand> errands, CancellationToken stoppingToken)
    {
        var now = supplies.Time.GetUtcNow();
        errands.RemoveAll(errand => errand.IsOver);
        var deleters = recent.TakeDue().Take(RecentDeletions.MaximumEntries - errands.Count);
        errands.AddRange(deleters.Select(NewErrand));
        var waiting = errands.Select(errand => (errand.Subscriber, errand.Topic));
        var signedIn = pending.Take().Except(waiting).Take(RecentDeletions.MaximumEntries - errands.Count).ToList();
        errands.AddRange(signedIn.Select(due => new Errand(due.Subscriber, due.Topic, Device: null, requestIds.Next())));
        await TryAllAsync(errands.Where(errand => errand.Due <= now), stoppingToken);
    }

    private Errand NewErrand((SubscriberId Subscriber, DeviceId Device) deleter) =>
        new(deleter.Subscriber, MessageTopic.Deletions, deleter.Device, requestIds.Next());

    private Task TryAllAsync(IEnumerable<Errand> errands, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(errands, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken }, TryAsync);

    private async ValueTask TryAsync(Errand errand, CancellationToken cancellationToken)
    {
        try
        {
            await TellAsync(errand, cancellationToken);
            errand.IsOver = true;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // All exceptions are caught here, because a failed message must not stop the gateway.
            var isPermanent = exception is InvalidException { Reason: not InvalidReason.HistoryReadLimit } or not (PimException or OutOfMemoryException);
            errand.IsOver = isPermanent || ++errand.Attempts == MaximumAttempts;
            errand.Due = supplies.Time.GetUtcNow() + RetryInterval;
            if (errand.IsOver)
                LogGivenUp(exception.Message);
        }
    }

    private async Task TellAsync(Errand errand, CancellationToken cancellationToken)
    {
        var subscriber = client.Operator.Subscriber(errand.Subscriber);
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
        var compose = await (errand.Topic == MessageTopic.Deletions
            ? ClaimDeletionsAsync(errand, subscriber, info, cancellationToken)
            : ClaimRollbackAsync(errand, subscriber, info, cancellationToken));
        if (compose is null)
            return;
        var zone = await ReaderZone.FindAsync(subscriber, info, cancellationToken) ?? DateTimeZone.Utc;
        var message = compose(supplies.Vocabulary.For(Language.Find(info.Profile?.Language) ?? Language.English, zone, supplies.Time.GetUtcNow()));
        if (await MailAsync(errand, AccountMail.FindAddress(info), message, cancellationToken))
            return;
        if (message.ToCalendarEntry() is not { } entry)
            LogGivenUp("No mail has been sent so far, and both the calendar and the tasks may have been wiped.");
        else if ((await subscriber.ChangeAsync(DeviceId.Messages, [entry], cancellationToken)).Refusal
            is { Reason: not RefusalReason.PreconditionFailed } refusal)
            LogGivenUp($"The calendar refused the entry: {refusal.Reason}.");
    }

    private async Task<Func<Words, OwnerMessage>?> ClaimDeletionsAsync(
        Errand errand, SubscriberClient subscriber, SubscriberInfo info, CancellationToken cancellationToken)
    {
        var deletions = info.MassDeletions.Where(deletion => deletion.Device == errand.Device && !deletion.IsSettled).ToList();
        if (deletions.Count == 0)
            return null;
        var claimed = await subscriber.Access.ClaimDeletionsAsync(errand.Claim, [.. deletions.Select(deletion => deletion.Before)], cancellationToken);
        deletions = await FindMissingAsync(subscriber, deletions.Where(deletion => claimed.Contains(deletion.Before)), cancellationToken);
        return deletions.Count == 0 ? null : words => new DeletionMessage(words, info, deletions, options.Value.PagesUrl);
    }

    private async Task<Func<Words, OwnerMessage>?> ClaimRollbackAsync(
        Errand errand, SubscriberClient subscriber, SubscriberInfo info, CancellationToken cancellationToken) =>
        (info.Rollback is not null || info.ListingPause is not null) && await subscriber.Access.ClaimRollbackAsync(errand.Claim, cancellationToken)
            ? words => new RollbackMessage(words, info, options.Value.PagesUrl)
            : null;

    /// <summary>The deletions with the count and time of what is missing now, as the portal shows them.</summary>
    private static async Task<List<MassDeletion>> FindMissingAsync(
        SubscriberClient subscriber, IEnumerable<MassDeletion> deletions, CancellationToken cancellationToken)
    {
        var missing = new List<MassDeletion>();
        foreach (var deletion in deletions)
        {
            if (await subscriber.History.PreviewMassDeletionAsync([deletion], cancellationToken) is { Items: > 0 } offer)
                missing.Add(deletion with { Items = offer.Items, At = offer.At });
        }

        return missing;
    }

    // Mail is tried only once, because a server that did not respond may have accepted it.
    // A queued mail can still be lost, so it does not replace the calendar entry.
    private async Task<bool> MailAsync(Errand errand, string? address, OwnerMessage message, CancellationToken cancellationToken)
    {
        if (address is null || !mail.IsConfigured || errand.HasTriedMail)
            return false;
        errand.HasTriedMail = true;
        try
        {
            return await mail.SendAsync(MailKind.Alert, errand.Subscriber, address, message.Subject, message.Text, cancellationToken);
        }
        catch (MailException exception)
        {
            LogNoMail(exception.Message);
            return false;
        }
    }

    [LoggerMessage(4041, LogLevel.Warning, "The mail about a mass deletion or rollback was not sent; using a calendar entry instead: {Reason}")]
    private partial void LogNoMail(string reason);

    [LoggerMessage(4042, LogLevel.Warning, "A mass deletion or rollback is shown only in the portal: {Reason}")]
    private partial void LogGivenUp(string reason);

    /// <summary>A job that checks whether a message is due, and sends it. Only deletions have a device. All attempts use the same claim id.</summary>
    private sealed record Errand(SubscriberId Subscriber, MessageTopic Topic, DeviceId? Device, RequestId Claim)
    {
        public DateTimeOffset Due { get; set; }

        public int Attempts { get; set; }

        public bool HasTriedMail { get; set; }

        public bool IsOver { get; set; }
    }
}
