namespace OrleansPim.Formats.Scheduling;

/// <summary>Keeps the guests' newer replies when an organizer's event goes back to an earlier version. Pure; bad input throws nothing.</summary>
/// <remarks>Guests do not send their replies again. A reply counts only for its own time. An answer that the organizer entered is no reply.</remarks>
internal static class LaterReplies
{
    /// <returns>The earlier version with those replies; <see langword="null"/> if there are none, or if they do not fit.</returns>
    public static byte[]? CopyInto(byte[] earlier, byte[] present)
    {
        if (ScheduledEvent.TryRead(present, own: null) is not { Organizer: { IsValid: true } organizer } seen
            || !seen.Parts.Any(part => part.Guests.Any(HasReplied)))
        {
            return null;
        }

        try
        {
            var own = new CalendarUser(organizer.Key, string.Empty, null);
            return ScheduledEvent.Read(earlier, own) is { IsOrganizedByOwn: true } restored
                && Copy(restored, ScheduledEvent.Read(present, own)) is var result && result != restored
                ? StatusMark.Set(result).Body
                : null;
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return null;
        }
    }

    private static ScheduledEvent Copy(ScheduledEvent restored, ScheduledEvent present)
    {
        var complete = KeptAnswers.WithAnsweredInstances(present, restored, HasReplied);
        return complete.Edit(edit =>
        {
            foreach (var part in complete.Parts.Where(part => !complete.IsRescheduled(part.Key, present)))
            {
                if (IsAdded(part))
                    AddedOverrides.CopyMark(edit, present.PartOf(part.Key)!, part);
                foreach (var guest in part.Guests)
                {
                    if (present.PartAt(part.Key)!.Find(guest.Key) is { } known && HasReplied(known) && (IsNewer(known, guest) || IsAdded(part)))
                        KeptAnswers.Copy(edit, guest, known);
                }
            }
        });

        bool IsAdded(EventPart part) => restored.PartOf(part.Key) is null;
    }

    private static bool HasReplied(Guest guest) =>
        guest.Status is Guest.Replied or Guest.RepliedInPart || guest.Line.Parameter(Guest.RepliedParameter) is not null;

    // The stamps are in UTC and of one length.
    private static bool IsNewer(Guest known, Guest guest) => !HasReplied(guest)
        || string.CompareOrdinal(known.Line.Parameter(Guest.RepliedParameter), guest.Line.Parameter(Guest.RepliedParameter)) > 0;
}
