namespace OrleansPim.Formats.Scheduling;

/// <summary>Keeps the guests' newer replies when an undo or a stale upload replaces an organizer's event by a version that lacks them. Pure.</summary>
/// <remarks>Guests do not send their replies again. A reply counts only for its own time. An answer that the organizer entered is no reply.</remarks>
internal static class LaterReplies
{
    /// <returns>The earlier version with those replies; <see langword="null"/> if there are none, if they do not fit, or if a body is malformed.</returns>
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
            var restored = ScheduledEvent.Read(earlier, own);
            return CopyInto(restored, ScheduledEvent.Read(present, own)) is var result && result != restored ? result.Body : null;
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return null;
        }
    }

    /// <summary>Returns the next version with those replies, and with the delivery statuses of the guests who have none in it.</summary>
    public static ScheduledEvent CopyInto(ScheduledEvent next, ScheduledEvent present)
    {
        if (!next.IsOrganizedByOwn || !present.IsOrganizedByOwn || !present.Parts.Any(part => part.Guests.Any(guest => guest.Status is not null)))
            return next;
        var complete = KeptAnswers.WithAnsweredInstances(present, next, HasReplied);
        var result = complete.Edit(edit =>
        {
            foreach (var part in complete.Parts.Where(part => !complete.IsRescheduled(part.Key, present)))
            {
                var (old, isAdded) = (present.PartAt(part.Key)!, next.PartOf(part.Key) is null);
                if (isAdded)
                    AddedOverrides.CopyMark(edit, old, part);
                foreach (var guest in part.Guests.Where(guest => guest.IsServerScheduled && old.Find(guest.Key) is not null))
                {
                    var known = old.Find(guest.Key)!;
                    if (HasReplied(known) && (isAdded || IsNewer(known, guest)))
                        KeptAnswers.Copy(edit, guest, known);
                    else if (guest.Status is null)
                        guest.Set(edit, known.Copy("SCHEDULE-STATUS"));
                }
            }
        });
        return result == next ? next : StatusMark.Set(result);
    }

    private static bool HasReplied(Guest guest) => guest.HasReplied || guest.Line.Parameter(Guest.RepliedParameter) is not null;

    // The stamps are in UTC and of one length.
    private static bool IsNewer(Guest known, Guest guest) => !HasReplied(guest)
        || string.CompareOrdinal(known.Line.Parameter(Guest.RepliedParameter), guest.Line.Parameter(Guest.RepliedParameter)) > 0;
}
