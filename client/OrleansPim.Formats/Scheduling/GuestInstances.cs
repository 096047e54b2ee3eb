using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Carries what a guest did to single instances from the stored copy into the copy that a request has produced.</summary>
internal static class GuestInstances
{
    /// <summary>The instances whose time is unchanged, and whose stored override has its own alarms, <c>TRANSP</c> or <c>CLASS</c>.</summary>
    public static IEnumerable<DateTime> FindPersonalized(ScheduledEvent stored, ScheduledEvent copy)
    {
        if (copy.Master is not { } master)
            return [];
        var usual = SettingsOf(master);
        return stored.Overrides.Where(one => one.Value.Meaning.Time == copy.DerivedMeaning(one.Key).Time && SettingsOf(one.Value) != usual)
            .Select(one => one.Key);
    }

    /// <summary>Deletes the instances again that the guest has deleted, unless they have a new time.</summary>
    public static ScheduledEvent KeepDeletions(ScheduledEvent stored, ScheduledEvent copy) => copy.Master is not { } master ? copy : copy.Edit(edit =>
    {
        // Deleting an instance of a cancelled series is no refusal.
        var received = stored.Master is { IsCancelled: false } ? ReceivedExceptions.Of(stored) : null;
        var deleted = stored.Excluded.Where(key => stored.PartOf(key) is null && received?.IsRemoved(key) != true && StaysDeleted(key)).Order().ToList();
        foreach (var part in deleted.Select(key => copy.PartOf(key)).OfType<EventPart>())
            edit.Remove(part.Component);
        foreach (var key in deleted.Where(key => !copy.Excluded.Contains(key)))
            edit.Add(master.Component, MessageWriter.LineOf("EXDATE", copy.DateOf(key)));

        // If the old time or the author of the deletion is unknown, only the organizer's record of a refusal shows that the deletion holds.
        bool StaysDeleted(DateTime key) => copy.PartOf(key)?.Find(copy.OwnAddress)?.Answer == Guest.Declined
            || (received?.IsMoved(key) == false && copy.PartAt(key) is not null && copy.MeaningAt(key).Time == stored.DerivedMeaning(key).Time
                && copy.HasInstance(key));
    });

    /// <summary>Gives all components the strictest stored <c>CLASS</c> if its component is gone, or readers of a share would see the series.</summary>
    public static ScheduledEvent KeepClass(ScheduledEvent stored, ScheduledEvent copy) => copy.Edit(edit =>
    {
        var strictest = ReadersView.FindStrictestClass(stored.Calendar.Instances);
        if (ReadersView.StrictnessOf(strictest) <= ReadersView.StrictnessOf(ReadersView.FindStrictestClass(copy.Calendar.Instances)))
            return;
        var name = strictest!.Value.Trim().Equals("CONFIDENTIAL", StringComparison.OrdinalIgnoreCase) ? "CONFIDENTIAL" : "PRIVATE";
        foreach (var part in copy.Parts)
            edit.Set(part.Component, "CLASS", name);
    });

    private static (bool IsTransparent, int Strictness, string Alarms) SettingsOf(EventPart part) => (
        "TRANSPARENT".Equals(part.Component.Find("TRANSP")?.Value.Trim(), StringComparison.OrdinalIgnoreCase),
        ReadersView.StrictnessOf(part.Component.Find("CLASS")),
        string.Join('\n', part.Component.Components.Where(inner => inner.Name == "VALARM").SelectMany(alarm => alarm.Lines)
            .Where(line => line.Name is not ("UID" or "ACKNOWLEDGED" or ['X', '-', ..]))
            .Select(line => $"{line.Name};{line.Parameter("RELATED")}:{line.Value}").Order(StringComparer.Ordinal)));
}
