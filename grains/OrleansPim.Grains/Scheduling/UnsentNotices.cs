using OrleansPim.Formats;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Creates the notices that explain why a change of an event with guests sends no messages. Pure.</summary>
internal static class UnsentNotices
{
    /// <summary>The notice for a change whose bodies are read; <see langword="null"/> if it is planned, or would send nothing anyway.</summary>
    /// <param name="change">The change.</param>
    /// <param name="person">The person for whom it is planned, if any.</param>
    /// <param name="before">The stored body.</param>
    /// <param name="after">The new body.</param>
    /// <param name="time">The time.</param>
    public static AccountNotice? Of(EventChange change, CalendarUser? person, byte[]? before, byte[]? after, DateTimeOffset time) =>
        UnsentChange.Find(before, after, person, time) is not { } unsent ? null : new AccountNotice(NoticeKind.NotSent, time)
        {
            Reason = person is null ? change.IsOutsideShare ? NoticeReason.OtherCalendar : NoticeReason.AddressNotConfirmed
                : unsent.IsAnswer ? NoticeReason.NotAGuest
                : NoticeReason.ForeignOrganizer,
            Uid = change.Uid,
            Title = unsent.Title,
            Address = unsent.Organizer,
        };

    /// <summary>The notice for a member whose change would send messages, if the calendar's owner had not turned that off.</summary>
    public static AccountNotice OfSilentOwner(EventChange change, ScheduleChange planned) =>
        DeliveryNotices.About(NoticeKind.NotSent, planned.Now, change.Uid, ItipMessage.TryDescribe(planned.After ?? planned.Before)) with
        {
            Reason = NoticeReason.OwnerSendsNothing,
        };

    /// <summary>Adds the notice of a request to its entry. One is enough, and more might not fit.</summary>
    /// <param name="state">The state before the request.</param>
    /// <param name="request">The request as it was sent.</param>
    /// <param name="prepared">Its plans.</param>
    /// <param name="time">The time.</param>
    /// <param name="entry">The entry.</param>
    public static void AddTo(SubscriberState state, ChangeRequest request, PreparedRequest prepared, DateTimeOffset time, EntryContent entry)
    {
        if (state.Scheduling.Options is { SendsNothing: true })
            return;
        var unplanned = request.Changes.Select((change, index) => change is PutItem { Scheduling: not null, Component: CalendarEvent.Component } put
            && !prepared.Events.Exists(one => one.Change.Index == index) ? OfUnplanned(state, put, index, time) : null);
        if (prepared.Events.Select(one => one.Unsent).Concat(unplanned).FirstOrDefault(notice => notice is not null) is { } first)
            entry.Mutations.Add(NoticeState.Raise(first));
    }

    // For a put without a plan. No content blob is read here, so only the body of a new inline event is examined.
    private static AccountNotice? OfUnplanned(SubscriberState state, PutItem put, int index, DateTimeOffset time)
    {
        if (put is { Content.Length: > SchedulingLimits.BodyLength, Scheduling.LacksOrganizer: false })
            return new AccountNotice(NoticeKind.NotSent, time) { Reason = NoticeReason.TooLarge, Uid = put.Uid! };
        return put.Body is { } body && OrganizerScan.MayHaveOrganizer(body) && OwnAddress.ProofOf(state) == AddressProof.None
            && !CalendarEvent.WithUid(state, put.Uid!).Any()
            ? Of(new EventChange(put.Uid!, null, index, Returns: false), person: null, before: null, body, time)
            : null;
    }
}
