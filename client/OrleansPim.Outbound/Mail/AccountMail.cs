using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Outbound.Mail;

/// <summary>Sends the mail that subscribers and visitors can cause, within a share for each subscriber and a total for the process.</summary>
/// <remarks>Each kind has its own counts, so a flood of one kind suppresses no sign-in link or security notice. Thread-safe.</remarks>
internal sealed partial class AccountMail(MailQueue queue, TimeProvider time, ILogger<AccountMail> logger)
{
    private const int MaximumSubscribers = 65_536;

    private readonly KeyedCounter<(SubscriberId, MailKind)> _shares = new(TimeSpan.FromDays(1), MaximumSubscribers, time);
    private readonly KeyedCounter<MailKind> _totals = new(TimeSpan.FromHours(1), Enum.GetValues<MailKind>().Length, time);

    /// <inheritdoc cref="MailQueue.IsConfigured"/>
    public bool IsConfigured => queue.IsConfigured;

    /// <summary>The most mails of a kind for one subscriber in a day, and for all subscribers in an hour.</summary>
    /// <remarks>The share of sign-in links exceeds the 144 that a stranger can request in a day (three open ones, for 30 minutes each).</remarks>
    public static (int Share, int Total) LimitsOf(MailKind kind) => kind switch
    {
        MailKind.SignInLink => (200, 2_000),
        MailKind.ConfirmationLink => (10, 1_000),
        MailKind.SecurityNotice => (20, 1_000),
        _ => (3, 600),
    };

    /// <summary>The address that may get notices: one that is confirmed, or that came from the operator.</summary>
    public static string? FindAddress(SubscriberInfo info) => info.SignIn is { IsEmailUnverified: true } ? null : info.Profile?.Email;

    /// <inheritdoc cref="MailQueue.SendAsync"/>
    /// <exception cref="MailException">A limit is reached, or the mail was neither sent nor queued.</exception>
    public Task<bool> SendAsync(MailKind kind, SubscriberId subscriber, string to, string subject, string text, CancellationToken cancellationToken)
    {
        var (share, total) = LimitsOf(kind);
        if (_totals.CountOf(kind) < total && !_shares.TryTake((subscriber, kind), share))
            throw new MailException($"The subscriber has reached the limit of {share} mails of the kind {kind} in a day.");
        return _totals.TryTake(kind, total)
            ? queue.SendAsync(to, subject, text, cancellationToken)
            : throw new MailException($"This process has reached the limit of {total} mails of the kind {kind} in an hour.");
    }

    /// <summary>Reports a committed change of the address or the account password. Its author cannot cancel this, and a failure is only logged.</summary>
    /// <param name="subscriber">The account.</param>
    /// <param name="to">The address from before the change; <see langword="null"/> if it had none that may get notices.</param>
    /// <param name="subject">The subject.</param>
    /// <param name="text">The body.</param>
    public async Task NotifyAsync(SubscriberId subscriber, string? to, string subject, string text)
    {
        if (to is null || !IsConfigured)
            return;
        try
        {
            await SendAsync(MailKind.SecurityNotice, subscriber, to, subject, text, CancellationToken.None).ConfigureAwait(false);
        }
        catch (MailException exception)
        {
            LogNoNotice(exception.Message);
        }
    }

    [LoggerMessage(4314, LogLevel.Warning, "The notice of a new e-mail address or account password was not sent: {Reason}")]
    private partial void LogNoNotice(string reason);
}

/// <summary>The kinds of mail that have limits of their own.</summary>
internal enum MailKind
{
    SignInLink,
    ConfirmationLink,

    /// <summary>A change of the address or the account password.</summary>
    SecurityNotice,

    /// <summary>A mass deletion or a rollback.</summary>
    Alert,
}
