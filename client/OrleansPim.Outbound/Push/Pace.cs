namespace OrleansPim.Outbound.Push;

/// <summary>Decides when the next message to one device or host is due. Times are relative to the start of the <see cref="PushPacer"/>.</summary>
/// <remarks>Not thread-safe.</remarks>
internal abstract class Pace
{
    /// <summary>Lets waiting messages through one at a time.</summary>
    public SemaphoreSlim Line { get; } = new(1);

    /// <summary>The number of messages that wait. An entry with waiting messages is never dropped.</summary>
    public int Waiting { get; set; }

    /// <summary>The earliest time for the next message.</summary>
    public abstract TimeSpan Due { get; }

    /// <summary>The time from which this entry can be dropped without effect.</summary>
    public abstract TimeSpan Expiry { get; }

    /// <summary>Counts a message that is sent now.</summary>
    public abstract void Count(TimeSpan now);

    protected static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    protected static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
}

/// <summary>A leaky bucket whose level sets the interval: 2 s after one recent message, 4 s after two, and so on up to <see cref="Leak"/>.</summary>
/// <remarks>
/// That allows 9 messages in the first ten minutes and about 150 a day. FCM throttles a device after 20 messages to one in three minutes, and ntfy.sh
/// accepts 250 a day for all apps of a phone.
/// </remarks>
internal sealed class DevicePace : Pace
{
    /// <summary>The time in which one message leaves the bucket, and the longest interval.</summary>
    public static readonly TimeSpan Leak = TimeSpan.FromMinutes(10);

    /// <summary>The limit for the pause of a device that is over its quota.</summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromHours(1);

    private readonly LeakyBucket _sent = new(1, Leak);
    private TimeSpan _due;
    private TimeSpan _pausedUntil;
    private TimeSpan _lastPause;

    public override TimeSpan Due => Max(_due, _pausedUntil);

    public override TimeSpan Expiry => Max(_sent.EmptyAt, _pausedUntil + _lastPause);

    /// <summary>Pauses a device that is over its quota, for twice as long each time until a message is accepted. A daily quota returns only slowly.</summary>
    public void Record(PushAnswer answer, TimeSpan now)
    {
        if (answer.Outcome == PushOutcome.Sent)
            _lastPause = TimeSpan.Zero;

        // Responses that arrive during a pause belong to messages sent before it.
        if (!answer.IsOverQuota || now < _pausedUntil)
            return;
        _lastPause = Min(Max(2 * _lastPause, Leak), LongestPause);
        _pausedUntil = now + Min(Max(_lastPause, answer.RetryAfter ?? TimeSpan.Zero), LongestPause);
    }

    public override void Count(TimeSpan now)
    {
        _sent.Add(1, now);
        var level = Math.Ceiling((_sent.EmptyAt - now) / Leak);
        _due = now + TimeSpan.FromSeconds(Math.Min(Math.Pow(2, level), Leak.TotalSeconds));
    }
}

/// <summary>The rate limit of one push service, and its pause after errors.</summary>
/// <remarks>
/// Accepted messages earn credit, up to one second's worth, and errors use it up. So an error at a slow or new host pauses it at once, but the errors of a few
/// devices do not pause a large service that accepts the other messages.
/// </remarks>
/// <param name="name">The host name.</param>
/// <param name="perMinute">The maximum number of messages per minute.</param>
internal sealed class HostPace(string name, int perMinute) : Pace
{
    public static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(1);

    /// <summary>The limit for doubling the pause.</summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(16);

    /// <summary>The limit for a <c>Retry-After</c> that is applied to the whole host.</summary>
    public static readonly TimeSpan LongestRequestedPause = TimeSpan.FromHours(1);

    private const int HostErrorCost = 10;
    private const int DeviceErrorCost = 2;
    private const int MaximumCredit = 100;

    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(1);

    private readonly TimeSpan _interval = TimeSpan.FromMinutes(1) / perMinute;
    private readonly LeakyBucket _sent = new(1, TimeSpan.FromMinutes(1) / perMinute);
    private TimeSpan _pausedUntil;
    private TimeSpan _lastPause;
    private int _credit;
    private (SubscriberId Subscriber, TimeSpan At)? _lastOverQuota;

    public string Name => name;

    /// <summary>One hour's messages, and at most half of the queue, so that a slow host leaves capacity for the others.</summary>
    public int MaximumWaiting => Math.Min(60 * perMinute, HintQueue<int, string>.Capacity / 2);

    public override TimeSpan Due => Max(_pausedUntil, _sent.EmptyAt - Max(TimeSpan.Zero, Burst - _interval));

    public override TimeSpan Expiry => Max(_pausedUntil, _sent.EmptyAt) + LongestPause;

    public override void Count(TimeSpan now) => _sent.Add(1, now);

    /// <summary>Records a response. A 429 counts against the host only if another subscriber got one within the last minute of sending.</summary>
    public void Record(SubscriberId subscriber, PushAnswer answer, TimeSpan now)
    {
        if (!answer.IsOverQuota)
        {
            Record(answer, now);
            return;
        }

        var isWidespread = _lastOverQuota is { } last && last.Subscriber != subscriber && now - Max(last.At, _pausedUntil) <= FirstPause;
        _lastOverQuota = (subscriber, now);
        if (isWidespread)
            Record(answer with { IsHostError = true }, now);
    }

    private void Record(PushAnswer answer, TimeSpan now)
    {
        // Responses that arrive during a pause belong to messages sent before it.
        if (now < _pausedUntil || answer.Outcome == PushOutcome.Gone)
            return;
        if (answer.Outcome == PushOutcome.Sent)
        {
            (_credit, _lastPause) = (Math.Min(Math.Max(_credit, 0) + 1, Math.Min(perMinute / 60, MaximumCredit)), TimeSpan.Zero);
            return;
        }

        _credit -= answer.IsHostError ? HostErrorCost : DeviceErrorCost;
        if (_credit > -HostErrorCost)
            return;
        _credit = 0;
        if (answer.IsHostError)
            _lastPause = Min(Max(2 * _lastPause, FirstPause), LongestPause);
        _pausedUntil = now + (answer.IsHostError ? Max(_lastPause, Min(answer.RetryAfter ?? TimeSpan.Zero, LongestRequestedPause)) : FirstPause);
    }
}
