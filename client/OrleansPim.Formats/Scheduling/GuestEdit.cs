using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Edits the organizer and the guests of an event, so that storing it invites them. Pure.</summary>
/// <remarks>Each method returns the body itself if it changes nothing, and throws as <see cref="ScheduledEvent.Edit"/> does.</remarks>
internal static class GuestEdit
{
    /// <summary>Makes a person the organizer of an event that has none, and asks the guests without an answer for one.</summary>
    /// <remarks>An event without guests, or with another organizer, stays as it is.</remarks>
    public static byte[] Organize(byte[] body, CalendarUser own) => Organize(ScheduledEvent.Read(body, own), own);

    /// <summary>The same for an event that was read for that person.</summary>
    public static byte[] Organize(ScheduledEvent stored, CalendarUser own)
    {
        var isAllowed = stored.Organizer is null || stored.IsOrganizedByOwn;
        return !isAllowed || stored.Parts.All(part => part.Guests.Count == 0) ? stored.Body : stored.Edit(edit =>
        {
            foreach (var part in stored.Parts)
            {
                if (part.Organizers.Count == 0)
                    edit.Add(part.Component, $"ORGANIZER{NameParameterOf(own.Name)}:mailto:{stored.Organizer?.Spelling ?? own.Address}");
                foreach (var guest in part.Guests.Where(guest => guest.Key != own.Address && guest.Line.Parameter("PARTSTAT") is null))
                    guest.Set(edit, ("PARTSTAT", Guest.NeedsAction), ("RSVP", "TRUE"));
            }
        }).Body;
    }

    /// <summary>As <see cref="Organize(byte[], CalendarUser)"/>, for a stored event. If it had no organizer, its earlier guests are invited too.</summary>
    public static byte[] Invite(byte[] body, CalendarUser own) =>
        ScheduledEvent.Read(body, own).Organizer is null ? ForceRequests(Organize(body, own), own) : Organize(body, own);

    /// <summary>Removes the answers and delivery statuses from the second part of a split series, which is a new event for its guests.</summary>
    public static byte[] ResetAnswers(byte[] body, CalendarUser own) =>
        SetOnGuests(body, own, ("PARTSTAT", Guest.NeedsAction), ("SCHEDULE-STATUS", null), (Guest.RepliedParameter, null));

    /// <summary>Asks the server to send every guest the event again (RFC 6638 section 7.2).</summary>
    public static byte[] ForceRequests(byte[] body, CalendarUser own) => SetOnGuests(body, own, ("SCHEDULE-FORCE-SEND", "REQUEST"));

    private static byte[] SetOnGuests(byte[] body, CalendarUser own, params (string Name, string? Value)[] parameters)
    {
        var stored = ScheduledEvent.Read(body, own);
        return !stored.IsOrganizedByOwn ? body : stored.Edit(edit =>
        {
            foreach (var guest in stored.Parts.SelectMany(part => part.Guests).Where(guest => guest.Key != own.Address && guest.IsServerScheduled))
                guest.Set(edit, parameters);
        }).Body;
    }

    // RFC 6868 has the escapes of parameter values.
    private static string NameParameterOf(string name) => string.Concat(name.Where(letter => !char.IsControl(letter))).Trim() is { Length: > 0 } text
        ? $";CN={LineHeader.Quote(text.Replace("^", "^^", StringComparison.Ordinal).Replace("\"", "^'", StringComparison.Ordinal))}"
        : string.Empty;
}
