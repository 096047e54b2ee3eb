namespace OrleansPim.Formats.Scheduling;

/// <summary>One guest's part in the organizer's event. Pure.</summary>
/// <param name="Event">The organizer's event.</param>
/// <param name="Address">The guest's normalized address.</param>
internal sealed record GuestView(ScheduledEvent Event, string Address)
{
    /// <summary>Whether the guest is invited to at least one instance that is not cancelled.</summary>
    public bool IsInvited => Invitations.Any();

    /// <summary>Whether the guest's own reply has arrived since the latest invitation.</summary>
    public bool HasReplied => Invitations.Any(guest => guest.HasReplied);

    private IEnumerable<Guest> Invitations => Event.Parts.Where(part => Event.Invites(part, Address)).Select(part => part.Find(Address)!);

    /// <summary>Finds a guest whose messages the server sends.</summary>
    /// <returns><see langword="null"/> unless the person organizes the event, and an address matches.</returns>
    public static GuestView? Find(byte[] body, CalendarUser own, Func<string, bool> matches) =>
        ScheduledEvent.TryRead(body, own) is { IsOrganizedByOwn: true } stored
        && stored.Parts.SelectMany(part => part.Guests).Where(guest => guest is { IsValid: true, IsServerScheduled: true }).Select(guest => guest.Key)
            .Distinct().FirstOrDefault(matches) is { } address
            ? new GuestView(stored, address)
            : null;

    /// <summary>Whether the guest has one answer for everything that they are invited to.</summary>
    public bool HasAnswer(string answer) => Invitations.All(guest => guest.Answer == answer);

    /// <summary>The invitation as it would be sent now, or the cancellation if nothing is left of it.</summary>
    public byte[] Render(DateTimeOffset stamp)
    {
        var (method, source) = IsInvited ? (ItipMethod.Request, Event.Body) : (ItipMethod.Cancel, CancelSource.Write(Event, null));
        return ItipWriter.Render(new PlannedMessage(method, source, [Address]), Address, Event.Own!, stamp, organizerAddress: null);
    }

    /// <summary>The stamp for an answer that is given now. A mail program with a wrong clock must not make it outdated.</summary>
    public DateTimeOffset StampAt(DateTimeOffset now) => Invitations
        .Select(guest => ICalendarDate.TryParse(guest.Line.Parameter(Guest.RepliedParameter) ?? string.Empty, null, out var replied)
            ? new DateTimeOffset(replied.Local.Ticks, TimeSpan.Zero)
            : now)
        .Append(now).Max();

    /// <summary>The reply with the answers that differ in a later version of the event; <see langword="null"/> if none does.</summary>
    public byte[]? WriteChangedAnswers(byte[] laterBody, DateTimeOffset stamp)
    {
        var later = ScheduledEvent.Read(laterBody, Event.Own);
        var changed = later.Parts.DistinctBy(part => part.Key)
            .Where(part => part.Find(Address) is { } guest && guest.Answer != Event.PartAt(part.Key)?.Find(Address)?.Answer)
            .Select(part => new InstanceAnswer(later, part.Key, part.Find(Address)!.Answer)).ToList();
        return changed.Count == 0 ? null : ItipWriter.WriteReply(later, Address, changed, stamp.UtcDateTime);
    }
}
