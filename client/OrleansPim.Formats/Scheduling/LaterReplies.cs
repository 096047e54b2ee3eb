namespace OrleansPim.Formats.Scheduling;

/// <summary>Keeps the guests' newer replies when an undo or a stale upload replaces an organizer's event by a version that lacks them. Pure.</summary>
/// <remarks>Guests do not reply again. A reply is kept only if the event's time is the same. An answer that the organizer entered is not a reply.</remarks>
internal static class LaterReplies
{
    /// <returns>The earlier version with those replies; <see langword="null"/> if there are none, if they do not fit, or if a body is malformed.</returns>
    public static byte[]? CopyInto(byte[] earlier, byte[] present)
    {
        if (ScheduledEvent.TryRead(present, own: null) is not { } seen || CalendarUser.OfOrganizer(seen.Organizer) is not { } own
            || !seen.Parts.Any(part => part.Guests.Any(HasReplied)))
        {
            return null;
        }

        try
        {
            var restored = ScheduledEvent.Read(earlier, own);
            return Copy(restored, ScheduledEvent.Read(present, own), isUpload: false) is var result && result != restored
                ? AnswerMark.Set(result).Body
                : null;
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return null;
        }
    }

    /// <summary>Adds those replies and the stored delivery statuses to an upload. After a new time, the statuses stay until the next delivery.</summary>
    public static ScheduledEvent CopyInto(ScheduledEvent uploaded, ScheduledEvent present) => Copy(uploaded, present, isUpload: true);

    private static ScheduledEvent Copy(ScheduledEvent next, ScheduledEvent present, bool isUpload)
    {
        if (!next.IsOrganizedByOwn || !present.IsOrganizedByOwn || !present.Parts.Any(part => part.Guests.Any(guest => guest.Status is not null)))
            return next;
        var complete = KeptAnswers.WithAnsweredInstances(present, next, HasReplied);
        var result = complete.Edit(edit =>
        {
            foreach (var part in complete.Parts.Where(part => present.PartAt(part.Key) is not null))
            {
                var (old, isAdded, isMoved) = (present.PartAt(part.Key)!, next.PartOf(part.Key) is null, complete.IsRescheduled(part.Key, present));
                if (isAdded)
                    AddedOverrides.CopyMark(edit, old, part);
                foreach (var guest in part.Guests.Where(guest => guest.IsServerScheduled && old.Find(guest.Key) is not null))
                {
                    var known = old.Find(guest.Key)!;
                    if (!isMoved && HasReplied(known) && (isAdded || IsNewer(known, guest, isUpload)))
                        KeptAnswers.Copy(edit, guest, known);
                    else if ((isUpload || !isMoved) && known.Status is not null && (guest.Status is null || !HasReplied(guest)))
                        guest.Set(edit, known.Copy("SCHEDULE-STATUS"));
                }
            }
        });
        return result == next ? next : StatusMark.Set(result);
    }

    private static bool HasReplied(Guest guest) => guest.HasReplied || guest.Line.Parameter(Guest.RepliedParameter) is not null;

    // The stamps are in UTC and of one length, so they sort as text. On a tie the stored reply wins over an upload, which has either the earlier
    // reply or an answer that EnteredAnswers restores.
    private static bool IsNewer(Guest known, Guest guest, bool isUpload) => !HasReplied(guest)
        || string.CompareOrdinal(known.Line.Parameter(Guest.RepliedParameter), guest.Line.Parameter(Guest.RepliedParameter)) >= (isUpload ? 0 : 1);
}
