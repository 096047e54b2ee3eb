using Microsoft.Extensions.Options;
using NodaTime;
using OrleansPim.Gateway.Dispatch;
using OrleansPim.Gateway.Mail;
using OrleansPim.Gateway.People.Frame;
using OrleansPim.Pages;

namespace OrleansPim.Gateway.People.Messages;

/// <summary>Tells people that a device has deleted much, once it has paused: by mail, or else by an entry in their calendar.</summary>
/// <remarks>A claim in the ledger makes it one message, however many gateways the deletions came through.</remarks>
internal sealed partial class DeletionMessenger(
    RecentDeletions recent, PimClient client, RequestIdSource requestIds, MailSender mail, IOptions<MailOptions> options, PageSupplies supplies, ILogger<DeletionMessenger> logger)
    : BackgroundService
{
    /// <summary>How often it is tried for a subscriber who cannot be served.</summary>
    public const int MaximumAttempts = 30;

    private const int AtOnce = 8;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1), RetryInterval = TimeSpan.FromMinutes(1);

    /// <summary>Who writes into the calendar. Not the administration: the history would say that the support desk did.</summary>
    public static readonly DeviceId Author = new("orleanspim");

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var errands = new List<Errand>();
        using var timer = new PeriodicTimer(Tick, supplies.Time);
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
        {
            var now = supplies.Time.GetUtcNow();
            errands.AddRange(recent.TakeDue().Take(RecentDeletions.MaximumEntries - errands.Count).Select(due => new Errand(due.Subscriber, due.Device, requestIds.Next())));
            var parallel = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = stoppingToken };
            await Parallel.ForEachAsync(errands.Where(errand => errand.Due <= now), parallel, TryAsync).ConfigureAwait(false);
            errands.RemoveAll(errand => errand.IsOver);
        }
    }

    private async ValueTask TryAsync(Errand errand, CancellationToken cancellationToken)
    {
        try
        {
            await TellAsync(errand, cancellationToken).ConfigureAwait(false);
            errand.IsOver = true;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // The edge of the host: no message is worth the end of a gateway.
            errand.IsOver = exception is InvalidException or not PimException || ++errand.Attempts == MaximumAttempts;
            errand.Due = supplies.Time.GetUtcNow() + RetryInterval;
            if (errand.IsOver)
                LogGivenUp(exception.Message);
        }
    }

    private async Task TellAsync(Errand errand, CancellationToken cancellationToken)
    {
        var subscriber = client.Subscriber(errand.Subscriber);
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false);
        var deletions = info.MassDeletions.Where(deletion => deletion.Device == errand.Device && !deletion.IsSettled).ToList();
        if (deletions.Count == 0)
            return;
        var profile = info.Profile ?? throw new UnavailableException("The subscriber's silo is of a release that cannot note down who tells of a mass deletion.");
        var claimed = await subscriber.Access.ClaimDeletionsAsync(errand.Claim, [.. deletions.Select(deletion => deletion.Before)], cancellationToken).ConfigureAwait(false);
        deletions = await FindMissingAsync(subscriber, deletions.Where(deletion => claimed.Contains(deletion.Before)), cancellationToken).ConfigureAwait(false);
        if (deletions.Count == 0)
            return;
        var zone = await ReaderZone.FindAsync(subscriber, info, cancellationToken).ConfigureAwait(false) ?? DateTimeZone.Utc;
        var words = supplies.Vocabulary.For(Language.Find(profile.Language) ?? Language.English, zone, supplies.Time.GetUtcNow());
        var message = new DeletionMessage(words, info, deletions, options.Value.PagesUrl);
        if (await MailAsync(errand, profile.Email, message, cancellationToken).ConfigureAwait(false))
            return;
        if (message.ToCalendarEntry() is not { } entry)
            LogGivenUp("There is no mail, and calendar and tasks were both wiped.");
        else if ((await subscriber.ChangeAsync(Author, [entry], cancellationToken).ConfigureAwait(false)).Refusal is { Reason: not RefusalReason.PreconditionFailed } refusal)
            LogGivenUp($"The calendar refused the entry: {refusal.Reason}.");
    }

    /// <summary>The deletions with the count and time of what is missing now, as the portal shows them.</summary>
    private static async Task<List<MassDeletion>> FindMissingAsync(
        SubscriberClient subscriber, IEnumerable<MassDeletion> deletions, CancellationToken cancellationToken)
    {
        var missing = new List<MassDeletion>();
        foreach (var deletion in deletions)
        {
            if (await subscriber.History.PreviewMassDeletionAsync([deletion], cancellationToken).ConfigureAwait(false) is { Items: > 0 } offer)
                missing.Add(deletion with { Items = offer.Items, At = offer.At });
        }

        return missing;
    }

    // Once only: a server that did not answer may have taken it.
    private async Task<bool> MailAsync(Errand errand, string? address, DeletionMessage message, CancellationToken cancellationToken)
    {
        if (address is null || !mail.IsConfigured || errand.HasTriedMail)
            return false;
        errand.HasTriedMail = true;
        try
        {
            await mail.SendAsync(address, message.Subject, message.Text, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (MailException exception)
        {
            LogNoMail(exception.Message);
            return false;
        }
    }

    [LoggerMessage(4041, LogLevel.Warning, "The mail about a mass deletion was not sent, so it goes into the calendar: {Reason}")]
    private partial void LogNoMail(string reason);

    [LoggerMessage(4042, LogLevel.Warning, "If a device has deleted much, only the pages tell its owner: {Reason}")]
    private partial void LogGivenUp(string reason);

    /// <summary>One look at what one device has deleted. Every attempt has the same claim, and so gets what an earlier one got.</summary>
    private sealed record Errand(SubscriberId Subscriber, DeviceId Device, RequestId Claim)
    {
        public DateTimeOffset Due { get; set; }

        public int Attempts { get; set; }

        public bool HasTriedMail { get; set; }

        public bool IsOver { get; set; }
    }
}
