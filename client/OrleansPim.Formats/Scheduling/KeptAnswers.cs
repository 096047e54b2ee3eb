namespace OrleansPim.Formats.Scheduling;

/// <summary>Carries answers from the stored version of an event into a new one that was written without knowing them.</summary>
internal static class KeptAnswers
{
    /// <summary>Takes the other guests' answers and statuses from the stored version (RFC 6638 section 3.2.10.1).</summary>
    public static ScheduledEvent OfOthers(ScheduledEvent stored, ScheduledEvent uploaded)
    {
        // Only the organizer's copy gets overrides from replies.
        var complete = stored.IsOrganizedByOwn ? WithAnsweredInstances(stored, uploaded, guest => guest.Key != stored.OwnAddress) : uploaded;
        return complete.Edit(edit =>
        {
            foreach (var part in complete.Parts)
            {
                var old = stored.PartAt(part.Key);
                foreach (var guest in part.Guests.Where(guest => guest.Key != stored.OwnAddress))
                {
                    // The organizer's client records the answers of the guests that it schedules itself.
                    if (old?.Find(guest.Key) is { } known && (guest.IsServerScheduled || !stored.IsOrganizedByOwn))
                        guest.Set(edit, AnswerFor(guest, known), known.Copy("SCHEDULE-STATUS"), known.Copy(Guest.RepliedParameter));
                }
            }
        });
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

    /// <summary>The <c>PARTSTAT</c> that gives a line the answer of another, without a rewrite if it only spells that answer differently.</summary>
    public static (string Name, string? Value) AnswerFor(Guest guest, Guest source) =>
        guest.Answer == source.Answer ? guest.Copy("PARTSTAT") : ("PARTSTAT", source.Answer);
}

/// <summary>Gives instances their own components on behalf of a message, within limits, so that other people cannot inflate an event.</summary>
internal static class AddedOverrides
{
    /// <summary>No override is added to an event that has this many.</summary>
    public const int MaximumOverrides = 200;

    /// <summary>No override is added that would make the event larger.</summary>
    private const int MaximumBytes = 1024 * 1024;

    /// <summary>Leaves room for the organizer's own edits.</summary>
    private const int MaximumLines = ContentLineReader.MaximumLines * 3 / 4;

    /// <summary>Skips the keys that have an override, that the series does not have, or that exceed a limit.</summary>
    public static ScheduledEvent Add(ScheduledEvent series, IEnumerable<DateTime> keys) => series.Edit(edit =>
    {
        var (bytes, lines) = (series.Body.Length, series.Body.AsSpan().Count((byte)'\n'));
        var missing = keys.Distinct().Where(key => series.PartOf(key) is null).Select(series.OverrideOf).OfType<byte[]>();
        foreach (var added in missing.Take(MaximumOverrides - series.Overrides.Count))
        {
            (bytes, lines) = (bytes + added.Length, lines + added.AsSpan().Count((byte)'\n'));
            if (bytes > MaximumBytes || lines > MaximumLines)
                return;
            edit.AddBefore(series.Calendar.Root.End!, added);
        }
    });
}
