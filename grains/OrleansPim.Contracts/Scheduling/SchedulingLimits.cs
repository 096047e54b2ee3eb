namespace OrleansPim.Contracts.Scheduling;

/// <summary>The limits of invitations and replies.</summary>
public static class SchedulingLimits
{
    /// <summary>The most recipients of one change. A change with more is stored, and its guests get <see cref="DeliveryStatus.NotAllowed"/>.</summary>
    public const int Recipients = 200;

    /// <summary>The longest event or message that is scheduled, in bytes (1 MiB). A longer event is stored, and sends nothing.</summary>
    public const int BodyLength = 1024 * 1024;

    /// <summary>The most changes whose messages wait in one outbox. A further change that would send is refused as unavailable.</summary>
    public const int OutboxJobs = 500;

    /// <summary>The most messages that wait in one outbox. A further change that would send is refused as unavailable.</summary>
    public const int OutboxMessages = 5_000;

    /// <summary>The most changes whose messages wait for the subscriber's answer. Further ones send nothing, and the subscriber is told.</summary>
    public const int HeldJobs = 500;

    /// <summary>The most events of one request that send messages. A request with more is refused.</summary>
    public const int EventsOfRequest = 20;

    /// <summary>The most bytes of events that one subscriber's outbox accepts in a UTC day (64 MiB). A further change is refused as unavailable.</summary>
    public const int DailyBytes = 64 * 1024 * 1024;

    /// <summary>The most messages that one subscriber sends to other subscribers in a UTC day. Further ones wait for the next day.</summary>
    public const int DailyMessages = 2_000;

    /// <summary>The most messages of known senders that one subscriber receives in a UTC day. Further ones wait for the next day.</summary>
    public const int DailyReceived = 2 * DailyMessages;

    /// <summary>The most messages of strangers that one subscriber receives in a UTC day. Further ones wait for the next day.</summary>
    public const int DailyReceivedFromStrangers = 200;

    /// <summary>The part of <see cref="DailyReceived"/> after which one sender's further messages wait for the next day.</summary>
    public const int DailyReceivedOfSender = DailyReceived / 4;

    /// <summary>The part of <see cref="DailyReceivedFromStrangers"/> after which one stranger's further messages wait for the next day.</summary>
    public const int DailyReceivedOfStranger = 80;

    /// <summary>For the daily limits, a received message counts once more for each 16 KiB of it or its event. That bounds what others can store.</summary>
    public const int CountedLength = 16 * 1024;

    /// <summary>The most responses of guests by mail that one subscriber records in a UTC day.</summary>
    public const int DailyResponses = 1_000;

    /// <summary>The most of <see cref="DailyResponses"/> that one guest can use for one event.</summary>
    public const int DailyResponsesOfGuest = 20;

    /// <summary>The most notices about unusable forwarded mail in a UTC day. For mail with a calendar file, the limit is twice as high.</summary>
    public const int DailyForwardingNotices = 50;

    /// <summary>The most processed messages in an inbox. A further one displaces the oldest.</summary>
    public const int InboxMessages = 50;

    /// <summary>The most invitations of strangers that wait in an inbox.</summary>
    public const int WaitingInvitations = 50;

    /// <summary>The most waiting invitations of one stranger.</summary>
    public const int WaitingInvitationsOfSender = 5;

    /// <summary>The most further and former addresses of a subscriber.</summary>
    public const int OtherAddresses = 10;

    /// <summary>The most blocked senders.</summary>
    public const int BlockedSenders = 200;

    /// <summary>Gets the time after which an undelivered message is given up: 3 days.</summary>
    public static TimeSpan DeliveryPeriod { get; } = TimeSpan.FromDays(3);

    /// <summary>Gets the time for which the code that confirms a further address holds: 1 day.</summary>
    public static TimeSpan ConfirmationPeriod { get; } = TimeSpan.FromDays(1);

    /// <summary>Gets the age at which a waiting invitation makes room for a new one: 60 days.</summary>
    public static TimeSpan WaitingPeriod { get; } = TimeSpan.FromDays(60);
}
