using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>The notices of messages that have arrived, and of those that have not. Pure.</summary>
internal static class DeliveryNotices
{
    private const int NamedRecipients = 10;

    /// <summary>A notice about an event.</summary>
    /// <param name="kind">What has happened.</param>
    /// <param name="time">When.</param>
    /// <param name="uid">The UID of the event.</param>
    /// <param name="read">The event or a message about it; <see langword="null"/> if it is unknown.</param>
    public static AccountNotice About(NoticeKind kind, DateTimeOffset time, string uid, ItipMessage? read) => new(kind, time)
    {
        Uid = uid,
        Title = read?.Summary ?? string.Empty,

        // A floating time is in no zone, so only its day is certain.
        When = read?.Start,
        IsAllDay = read is { Start: not null, Zone: null },
        IsSeries = read is { IsRecurring: true, IsAboutInstances: false },
    };

    /// <summary>Adds what has changed for a guest to a notice. If that is only one occurrence of a series, the notice is about that occurrence.</summary>
    public static AccountNotice WithChanges(AccountNotice notice, byte[]? before, byte[] after, CalendarUser guest)
    {
        var (facts, instance) = GuestChanges.Summarize(before, after, guest);
        notice = notice with { Changes = (EventChanges)facts };
        return instance is { Start: { } start } time
            ? notice with { When = new DateTimeOffset(start.Ticks, TimeSpan.Zero), IsAllDay = time.IsDate || time.IsFloating, IsSeries = false }
            : notice;
    }

    /// <summary>Why a status is a failure; <see cref="NoticeReason.None"/> if it is none.</summary>
    /// <param name="status">The status. One that is added later counts as a failure.</param>
    /// <param name="isDropped">Whether the job was given up for another reason than its age.</param>
    public static NoticeReason ReasonOf(DeliveryStatus status, bool isDropped) => status switch
    {
        DeliveryStatus.Waiting or DeliveryStatus.Mailed or DeliveryStatus.Delivered => NoticeReason.None,
        DeliveryStatus.UnknownRecipient => NoticeReason.UnknownRecipient,
        DeliveryStatus.Expired => isDropped ? NoticeReason.Dropped : NoticeReason.Expired,
        DeliveryStatus.NotAllowed => NoticeReason.AddressNotConfirmed,
        _ => NoticeReason.Refused,
    };

    /// <summary>One notice for each reason for which recipients of a job have not got their message.</summary>
    public static IEnumerable<AccountNotice> OfFailures(AccountNotice about, IEnumerable<(string Recipient, NoticeReason Reason)> failures) =>
        failures.Distinct().GroupBy(failure => failure.Reason, failure => failure.Recipient).Select(
            same => about with { Reason = same.Key, Address = string.Join(", ", same.Take(NamedRecipients)), Count = same.Count() });

    /// <summary>The notice of jobs that are removed without their plans being read, unless all their messages are known to have arrived.</summary>
    public static IEnumerable<Mutation> OfDropped(IEnumerable<StoredJob> jobs, NoticeReason reason, DateTimeOffset time) =>
        jobs.Where(job => !job.IsUpdate && (job.Statuses.IsEmpty || job.Statuses.Any(IsOpen))).Select(job => job.Uid).Distinct().ToList() is [_, ..] events
            ? [NoticeState.Raise(new AccountNotice(NoticeKind.NotSent, time) { Reason = reason, Uid = events is [var uid] ? uid : "", Count = events.Count })]
            : [];

    // Whether a message still waits, or has failed without a notice yet. The entry that writes a failure into the event also raises its notice.
    private static bool IsOpen(byte stored) => OutboxRules.StatusOf(stored) == DeliveryStatus.Waiting
        || (stored < OutboxRules.Shown && ReasonOf((DeliveryStatus)stored, isDropped: false) != NoticeReason.None);
}
