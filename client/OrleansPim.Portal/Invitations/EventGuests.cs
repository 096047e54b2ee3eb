using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Pages;
using OrleansPim.Portal.Calendars;

namespace OrleansPim.Portal.Invitations;

/// <summary>The organizer and guests of a stored event or instance, from the viewpoint of the person for whom the reader acts.</summary>
/// <param name="Owner">That person.</param>
/// <param name="Event">The whole event.</param>
/// <param name="Part">The component that is shown.</param>
internal sealed record EventGuests(CalendarOwner Owner, ScheduledEvent Event, EventPart Part)
{
    /// <summary>Whether the event has no organizer yet, or the owner is its organizer.</summary>
    public bool MayInvite => Event.Organizer is null || Event.IsOrganizedByOwn || Owner.User is null;

    public bool IsInvited => !MayInvite && Event.HasOwnAsGuest;

    /// <summary>The owner's <c>PARTSTAT</c>; <see langword="null"/> if there is nothing to answer.</summary>
    public string? OwnAnswer => IsInvited && Event.IsActive(Part) ? Part.Find(Event.OwnAddress)?.Answer : null;

    public GuestHint Hint => Owner.HintFor(Event);

    /// <summary>Whether the owner can send the event to its guests now. A past event sends nothing.</summary>
    public bool CanSend => Owner.Sends && MayInvite && IsScheduled && (Event.Organizer is null
        ? Owner.Plan(Event.Body, GuestEdit.Organize(Event, Owner.User!))
        : Owner.Plan(Event.Body, Event.Body, isForced: true)).Count > 0;

    /// <summary>The guests without the organizer, at most as many as a change can notify.</summary>
    public IEnumerable<GuestRow> Rows => Part.Guests.Where(guest => guest.Key != Event.Organizer?.Key).DistinctBy(guest => guest.Key)
        .Take(SchedulingLimits.Recipients).Select(guest => new GuestRow(Participant.Of(guest.Line), guest.Answer, DeliveryOf(guest)));

    /// <summary>What became of the owner's last reply; <see langword="null"/> if none was sent.</summary>
    public Delivery? Reply => IsInvited ? Delivery.Of(Event.Organizer!.Status, Words) : null;

    /// <summary>The owner's own entries among the guests, as they are written.</summary>
    public IEnumerable<string> OwnValues => Part.LinesOf(Event.OwnAddress).Select(own => EventFields.GuestOf(own.Line));

    /// <summary>Whether the event is short enough for scheduling. A longer one sends nothing, so the page need not plan its messages.</summary>
    private bool IsScheduled => Event.Body.Length <= SchedulingLimits.BodyLength;

    private Words Words => Owner.Visit.Words;

    /// <param name="owner">The owner of the calendar; <see langword="null"/> if scheduling is off.</param>
    /// <param name="body">The event.</param>
    /// <param name="series">The same event, parsed.</param>
    /// <param name="shown">One of the components of <paramref name="series"/>.</param>
    public static EventGuests? Find(CalendarOwner? owner, byte[] body, EventSeries series, Component shown) =>
        owner?.For(body, body) is { } person && ScheduledEvent.TryRead(body, person.User, (body, series.Calendar)) is { } read
            ? new(person with { Known = (body, series.Calendar) }, read, read.Parts.First(part => ReferenceEquals(part.Component, shown)))
            : null;

    /// <summary>The sentence that says whom a saved edit notifies, or why new guests get no invitation; <see langword="null"/> if there is none.</summary>
    public string? Confirm(EditResult edit, bool addsGuests) =>
        (edit.Earlier is null ? Owner.Confirm(Event.Body, edit.Body) : Owner.Confirm(null, edit.Body) ?? Owner.Confirm(Event.Body, edit.Earlier))
        ?? (addsGuests ? Owner.Obstacle?.Text : null);

    /// <summary>The sentence that says whom a deletion notifies; <see langword="null"/> if nobody.</summary>
    /// <param name="withoutInstance">Makes the body without the instance that is shown, if one is.</param>
    public string? WarnOfDeletion(Func<byte[], byte[]?> withoutInstance)
    {
        if (Owner.Plan(Event.Body, null) is [var first, ..] all)
        {
            return first.Method == ItipMethod.Reply ? Words["guests.delete.declines"]
                : CalendarOwner.CountRecipients(all) > SchedulingLimits.Recipients ? Owner.Confirm(all)
                : Owner.WithSender(Words["guests.delete.cancels"], Event.Body);
        }

        return IsInvited && IsScheduled && withoutInstance(Event.Body) is { } rest && Owner.Plan(Event.Body, rest).Count > 0
            ? Words["guests.delete.declines-one"]
            : null;
    }

    private Delivery? DeliveryOf(Guest guest) => !Event.IsOrganizedByOwn ? null
        : !guest.IsServerScheduled ? new(Words["guests.status.app"], HasFailed: false)
        : guest.HasReplied && guest.Line.Parameter(Guest.AliasParameter) is { } other and not Guest.UnnamedAlias
            ? new(Words["guests.answered-by", ItemTitle.Shorten(other)], HasFailed: false)
        : Delivery.Of(guest.Status, Words) ?? (guest.Status is null && guest.Answer == Guest.NeedsAction ? new(Words["guests.status.none"], false) : null);
}

/// <summary>One guest of an event.</summary>
/// <param name="Person">The name and the address.</param>
/// <param name="Answer">The <c>PARTSTAT</c>.</param>
/// <param name="Delivery">What became of the last message to the guest, if the reader may know.</param>
internal sealed record GuestRow(Participant Person, string Answer, Delivery? Delivery);

/// <summary>A <c>SCHEDULE-STATUS</c> in words.</summary>
internal sealed record Delivery(string Text, bool HasFailed)
{
    /// <returns><see langword="null"/> for no status, and for the one that only says that the guest has answered.</returns>
    public static Delivery? Of(string? status, Words words) => status switch
    {
        not null when words.Has($"guests.status.{status}") && char.IsAsciiDigit(status[0]) => new(words[$"guests.status.{status}"], status[0] != '1'),
        [>= '3' and <= '5', ..] => new(words["guests.status.failed"], HasFailed: true),
        _ => null,
    };
}
