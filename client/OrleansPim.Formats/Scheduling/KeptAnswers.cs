using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Carries answers from the stored version of an event into a new one that was written without knowing them.</summary>
internal static class KeptAnswers
{
    private static readonly string[] ServiceParameters = ["SCHEDULE-STATUS", Guest.RepliedParameter, Guest.AliasParameter];

    /// <summary>Takes the other guests' answers and statuses from the stored version (RFC 6638 section 3.2.10.1).</summary>
    public static ScheduledEvent OfOthers(ScheduledEvent stored, ScheduledEvent uploaded)
    {
        // Only the organizer's copy gets overrides from replies.
        var complete = stored.IsOrganizedByOwn ? WithAnsweredInstances(stored, uploaded, guest => guest.Key != stored.OwnAddress) : uploaded;
        var merged = complete.Edit(edit =>
        {
            foreach (var part in complete.Parts)
            {
                var old = stored.PartAt(part.Key);
                if (uploaded.PartOf(part.Key) is null)
                    AddedOverrides.CopyMark(edit, old!, part);
                foreach (var guest in part.Guests.Where(guest => guest.Key != stored.OwnAddress))
                {
                    // The organizer's client records the answers of the guests that it schedules itself.
                    if (old?.Find(guest.Key) is { } known && (guest.IsServerScheduled || !stored.IsOrganizedByOwn))
                        Copy(edit, guest, known);
                }
            }
        });
        var hasStatus = merged.Parts.Any(part => part.Guests.Any(guest => guest.Status is not null));
        return merged != uploaded && merged.IsOrganizedByOwn && hasStatus ? StatusMark.Set(merged) : merged;
    }

    /// <summary>Adds the overrides that a new version lacks, and in which one of some guests has answered differently than for the series.</summary>
    /// <remarks>The added overrides are copies of the new master; the caller sets the answers.</remarks>
    public static ScheduledEvent WithAnsweredInstances(ScheduledEvent stored, ScheduledEvent next, Func<Guest, bool> counts)
    {
        if (stored.Master is not { } master || next.Master is null || next.IsRescheduled(null, stored))
            return next;
        return AddedOverrides.Add(next, stored.Overrides.Values
            .Where(part => stored.IsActive(part) && stored.IsAtUsualTime(part) && part.Guests.Any(IsOwnAnswer)).Select(part => part.Key!.Value));

        bool IsOwnAnswer(Guest guest) => counts(guest) && guest.Answer != Guest.NeedsAction && master.Find(guest.Key)?.Answer is { } usual
            && usual != guest.Answer;
    }

    /// <summary>Gives a line the answer and the status of another.</summary>
    public static void Copy(BodyEdit edit, Guest guest, Guest source) => guest.Set(edit, [AnswerFor(guest, source), .. ServiceParameters.Select(source.Copy)]);

    /// <summary>The <c>PARTSTAT</c> that gives a line the answer of another, without a rewrite if it only spells that answer differently.</summary>
    public static (string Name, string? Value) AnswerFor(Guest guest, Guest source) =>
        guest.Answer == source.Answer ? guest.Copy("PARTSTAT") : ("PARTSTAT", source.Answer);
}
