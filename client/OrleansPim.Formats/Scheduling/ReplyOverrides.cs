using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Keeps the overrides that replies have added in step with the master. Many clients edit only the master.</summary>
internal static class ReplyOverrides
{
    /// <summary>Writes the overrides again from the new master, with their guests' answers, unless the organizer has given them content of their own.</summary>
    public static ScheduledEvent FollowMaster(ScheduledEvent before, ScheduledEvent after)
    {
        after = WithoutLostInstances(before, after);
        var stale = FindFollowers(before, after, onlyStale: true);
        var complete = AddedOverrides.Add(Without(after, stale), stale.Select(part => part.Key!.Value));

        // If an override could not be recreated, its answers would be lost. That is acceptable only with a new time, which resets them anyway.
        if (stale.Exists(part => complete.PartOf(part.Key) is null) && before.Master!.Meaning.Time == after.Master!.Meaning.Time)
            return after;
        return complete.Edit(edit =>
        {
            foreach (var old in stale)
            {
                if (complete.PartOf(old.Key) is not { } part)
                    continue;
                AddedOverrides.CopyMark(edit, old, part);
                foreach (var guest in part.Guests.Where(guest => old.Find(guest.Key) is not null))
                    edit.Replace(guest.Line, LineHeader.Of(old.Find(guest.Key)!.Line));
            }
        });
    }

    /// <summary>Removes the added overrides of instances that the series no longer has. They would keep those instances in the calendars.</summary>
    private static ScheduledEvent WithoutLostInstances(ScheduledEvent before, ScheduledEvent after)
    {
        if (after.Overrides.Count == 0
            || (after.Rules.IsSameAs(before.Rules) && after.Excluded.SetEquals(before.Excluded) && after.Master?.Meaning.Time == before.Master?.Meaning.Time))
        {
            return after;
        }

        var followers = FindFollowers(before, after, onlyStale: false);
        var rest = Without(after, followers);
        var lost = followers.FindAll(part => rest.LacksInstance(part.Key!.Value));
        return after.Edit(edit =>
        {
            lost.ForEach(part => edit.Remove(part.Component));

            // A series that becomes a single event is its former first instance.
            if (after.Master is not { Timing.IsRecurring: false } single || lost.Find(part => part.Meaning.Time == single.Meaning.Time) is not { } first)
                return;
            foreach (var guest in single.Guests.Where(guest => first.Find(guest.Key) is { HasReplied: true }))
                KeptAnswers.Copy(edit, guest, first.Find(guest.Key)!);
        });
    }

    private static ScheduledEvent Without(ScheduledEvent series, List<EventPart> parts) =>
        series.Edit(edit => parts.ForEach(part => edit.Remove(part.Component)));

    /// <summary>The added overrides without content of their own. A stale one differs from the new master.</summary>
    private static List<EventPart> FindFollowers(ScheduledEvent before, ScheduledEvent after, bool onlyStale)
    {
        var added = after.Overrides.Values.Where(part => AddedOverrides.IsForReply(part) && before.PartOf(part.Key) is not null)
            .Take(AddedOverrides.MaximumOverrides).ToList();
        if (added.Count == 0 || before.Master is not { } oldMaster || after.Master is not { } master)
            return [];
        var (old, current) = (ContentOf(oldMaster), ContentOf(master));
        return added.FindAll(part =>
        {
            var (content, stored) = (ContentOf(part), before.PartOf(part.Key)!);
            var differing = content.Keys.Union(current.Keys).Where(name => content.GetValueOrDefault(name) != current.GetValueOrDefault(name)).ToList();
            var earlier = differing.Count > 0 ? ContentOf(stored) : content;

            // What the writer has just given the override is its own, even if the master had the same.
            return differing.TrueForAll(name => content.GetValueOrDefault(name) is var value && value == old.GetValueOrDefault(name)
                    && value == earlier.GetValueOrDefault(name))
                && (after.IsAtUsualTime(part)
                    ? differing.Count > 0 || !onlyStale
                    : part.Meaning.Time == before.DerivedMeaning(part.Key!.Value).Time && part.Meaning.Time == stored.Meaning.Time);
        });
    }

    /// <summary>The values by property name, without times and without the lines that clients and the service rewrite by themselves.</summary>
    private static Dictionary<string, string> ContentOf(EventPart part) => part.Component.Lines
        .Where(line => !RuleEdit.IsOfSeries(line) && !IsBookkeeping(line) && line.Name is not ("DTSTART" or "DTEND" or "DURATION" or "ATTENDEE"))
        .Select(line => (line.Name, line.Value))
        .Concat(part.Guests.Select(guest => (Name: "ATTENDEE", Value: guest.Key)))
        .Concat(part.Component.Components.SelectMany(
            inner => inner.Lines.Where(line => !IsBookkeeping(line)).Select(line => (inner.Name, Value: $"{line.Name}:{line.Value}"))))
        .GroupBy(line => line.Name, line => line.Value)
        .ToDictionary(values => values.Key, values => string.Join('\n', values.Order(StringComparer.Ordinal)));

    private static bool IsBookkeeping(ContentLine line) => line.Name is "UID" or "DTSTAMP" or "CREATED" or "LAST-MODIFIED" or "SEQUENCE" or "ACKNOWLEDGED"
        || line.Name.StartsWith("X-PIM-", StringComparison.Ordinal) || line.Name.StartsWith("X-MOZ-", StringComparison.Ordinal);
}
