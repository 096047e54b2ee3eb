using OrleansPim.Contracts.Limits;
using OrleansPim.Contracts.Mail;
using OrleansPim.Contracts.Scheduling;

namespace OrleansPim.Silo.Subscribers.Scheduling;

/// <summary>Rate-limits outgoing mail, pauses after refusals, and distinguishes one bad mail from a server that refuses all. Not thread-safe.</summary>
internal sealed class RelayPace(int perMinute, TimeProvider time)
{
    /// <summary>This many different mails, refused in a row, show that the cause is not in the mails.</summary>
    public const int WidespreadRefusals = 5;

    /// <summary>The first pause. It doubles until a mail is accepted.</summary>
    public static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(15);

    public static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(5);

    /// <summary>A rejection is blamed on the mail, not the settings, only if another was accepted since this long before its first refusal.</summary>
    public static readonly TimeSpan ProofPeriod = TimeSpan.FromHours(1);

    private const int MaximumRefusedMails = 16_384;

    /// <summary>A burst may have as many mails as the rate allows in this time.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(1);

    private readonly long _start = time.GetTimestamp();
    private readonly TimeSpan _interval = TimeSpan.FromMinutes(1) / perMinute;
    private readonly KeyedCounter<(Guid Mail, RelayResponse Response)> _refused = new(SchedulingLimits.DeliveryPeriod, MaximumRefusedMails, time);

    // By class, because invitations have another sender than notices.
    private readonly Dictionary<MailClass, (TimeSpan? AcceptedAt, int RefusedSince)> _results = [];
    private readonly LeakyBucket _sent = new(1, TimeSpan.FromMinutes(1) / perMinute);
    private TimeSpan _pausedUntil;
    private TimeSpan _lastPause;

    private TimeSpan Now => time.GetElapsedTime(_start);

    private TimeSpan Delay => Max(TimeSpan.Zero, _sent.EmptyAt - Max(TimeSpan.Zero, Burst - _interval) - Now);

    /// <summary>Why no mail may be sent now; <see langword="null"/> if one may.</summary>
    public RelayHold? FindHold() => Now < _pausedUntil ? RelayHold.Pause : Delay > MailPermit.LongestDelay ? RelayHold.Pace : null;

    /// <summary>Counts a mail, and returns how long it must wait.</summary>
    public TimeSpan Take()
    {
        // Account mail is counted but never waits, so the ceiling limits the delay that it causes for other mail to about a minute.
        var delay = Delay;
        _sent.Add(1, Now, ceiling: perMinute + 1.0);
        return delay;
    }

    /// <inheritdoc cref="IMailRelayGrain.ReportAsync"/>
    public bool Record(MailClass kind, Guid mail, RelayResponse response)
    {
        if (response == RelayResponse.Throttled)
            Pause();
        if (kind == MailClass.Account)
            return false;
        if (response == RelayResponse.Accepted)
            (_results[kind], _lastPause) = ((Now, 0), TimeSpan.Zero);
        if (response is not (RelayResponse.Deferred or RelayResponse.Rejected))
            return false;

        // Only a mail's first refusal counts, so that a few bad addresses cannot pause every retry before it reaches the others.
        var (acceptedAt, refused) = _results.GetValueOrDefault(kind);
        if (_refused.Add((mail, response)) == 1)
        {
            _results[kind] = (acceptedAt, ++refused);
            if (refused % WidespreadRefusals == 0)
                Pause();
            return false;
        }

        var firstRefusedAt = Now - (SchedulingLimits.DeliveryPeriod - _refused.RemainingWindowOf((mail, response)));
        return response == RelayResponse.Rejected && refused < WidespreadRefusals && acceptedAt >= firstRefusedAt - ProofPeriod;
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private void Pause()
    {
        // A response that arrives during a pause belongs to a mail from before it.
        if (Now < _pausedUntil)
            return;
        _lastPause = Min(Max(2 * _lastPause, FirstPause), LongestPause);
        _pausedUntil = Now + _lastPause;
    }
}
