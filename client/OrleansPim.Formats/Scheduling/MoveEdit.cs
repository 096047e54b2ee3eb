using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>The edits that carry answers and reminders over to an event that is moved under a new UID. Pure; bad input throws nothing.</summary>
internal static class MoveEdit
{
    /// <summary>Restores the guests' answers that were reset when the organizer uploaded the event. A reply or a new time since then wins.</summary>
    /// <param name="body">The event.</param>
    /// <param name="uploaded">Its upload; empty if that had no such answers.</param>
    /// <param name="own">The organizer.</param>
    /// <returns>The body itself if nothing changes.</returns>
    public static byte[] RestoreAnswers(byte[] body, byte[] uploaded, CalendarUser own) => uploaded.Length == 0 ? body : ScheduleEdit.OrElse(body, () =>
    {
        var (stored, first) = (ScheduledEvent.Read(body, own), ScheduledEvent.Read(uploaded, own));
        var result = stored.Edit(edit =>
        {
            foreach (var part in stored.Parts.Where(part => first.PartAt(part.Key) is not null && !stored.IsRescheduled(part.Key, first)))
            {
                foreach (var guest in part.Guests.Where(guest => guest is { IsServerScheduled: true, Answer: Guest.NeedsAction }))
                {
                    if (guest.Key != stored.OwnAddress && first.PartAt(part.Key)!.Find(guest.Key) is { Answer: not Guest.NeedsAction } copied)
                        guest.Set(edit, ("PARTSTAT", copied.Answer));
                }
            }
        });
        return result == stored ? body : AnswerMark.Set(result).Body;
    });

    /// <summary>Turns a guest's copy into the one that the invitation under the new UID is applied to.</summary>
    /// <remarks>The copy is marked cancelled even if the old UID's cancellation comes later, so its answer stays only if the organizer has it too.</remarks>
    /// <returns><see langword="null"/> unless the body is the guest's copy of an event of that organizer.</returns>
    public static byte[]? Rename(byte[]? copy, string uid, string organizer, CalendarUser own) => ScheduleEdit.OrElse(null, () =>
    {
        var stored = TryReadCopy(copy, organizer, own);
        return stored?.Edit(edit =>
        {
            foreach (var part in stored.Parts)
            {
                part.Component.Lines.FindAll(line => line.Name == "UID").ForEach(line => edit.Replace(line, uid));
                part.Component.Lines.FindAll(line => line.Name == ReceivedVersion.Property).ForEach(edit.Remove);
                edit.Set(part.Component, "STATUS", "CANCELLED");
            }
        }).Body;
    });

    /// <summary>Adds the alarms and the privacy of a guest's old copy to the new one, which the guest has already.</summary>
    /// <returns><see langword="null"/> unless the new one is an event of that organizer with this guest, and takes place.</returns>
    public static byte[]? AddAlarms(byte[]? copy, byte[] old, string organizer, CalendarUser own) => ScheduleEdit.OrElse(null, () =>
    {
        if (TryReadCopy(copy, organizer, own) is not { } stored || !stored.Parts.Any(stored.IsActive))
            return null;
        var former = ScheduledEvent.Read(old, own);
        stored = GuestInstances.KeepClass(former, stored);
        return stored.Edit(edit =>
        {
            foreach (var part in stored.Parts)
            {
                var present = AlarmsOf(stored, part).ToList();
                var missing = AlarmsOf(former, former.PartAt(part.Key)).Where(alarm => !present.Exists(other => other.AsSpan().SequenceEqual(alarm))).ToList();
                if (missing.Count > 0)
                    edit.AddBefore(part.Component.End!, [.. missing.SelectMany(alarm => alarm)]);
            }
        }).Body;
    });

    private static ScheduledEvent? TryReadCopy(byte[]? body, string organizer, CalendarUser own) =>
        ScheduledEvent.TryRead(body, own) is { HasOwnAsGuest: true, IsOrganizedByOwn: false } read && read.IsOrganizedBy(organizer) ? read : null;

    private static IEnumerable<byte[]> AlarmsOf(ScheduledEvent copy, EventPart? part) =>
        part?.Component.Components.Where(inner => inner.Name == "VALARM").Select(alarm => new BodyEdit(copy.Body).ToArray(alarm)) ?? [];
}
