using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Binds the guests' <c>SCHEDULE-STATUS</c> to a UID, because a duplicate or a split series copies statuses to an event that nobody has.</summary>
/// <remarks>The mark is a digest, so that a client that replaces the UID everywhere leaves it alone. Another server's statuses have no mark.</remarks>
internal static class StatusMark
{
    /// <summary>Marks every component of an event whose statuses the service has just written.</summary>
    public static ScheduledEvent Set(ScheduledEvent organized) => organized.Edit(edit =>
    {
        var digest = StatusOrigin.DigestOf(organized.Calendar.Uid);
        foreach (var part in organized.Parts)
            edit.Set(part.Component, StatusOrigin.Property, digest);
    });

    public static bool IsIn(EventPart part) => part.Component.Find(StatusOrigin.Property) is not null;

    public static bool IsOfAnotherEvent(ScheduledEvent organized)
    {
        var marks = organized.Parts.Select(part => part.Component.Find(StatusOrigin.Property)?.Value.Trim()).OfType<string>().ToList();
        return marks.Count > 0 && !marks.Contains(StatusOrigin.DigestOf(organized.Calendar.Uid));
    }

    /// <summary>Removes the mark, and the statuses and answers of the guests that the server schedules.</summary>
    public static ScheduledEvent Reset(ScheduledEvent organized) => organized.Edit(edit =>
    {
        foreach (var part in organized.Parts)
        {
            part.Component.Lines.FindAll(line => line.Name == StatusOrigin.Property).ForEach(edit.Remove);
            foreach (var guest in part.Guests.Where(guest => guest.IsServerScheduled && guest.Key != organized.OwnAddress))
                guest.Set(edit, ("PARTSTAT", Guest.NeedsAction), ("SCHEDULE-STATUS", null), (Guest.RepliedParameter, null), (Guest.AliasParameter, null));
        }
    });
}
