namespace OrleansPim.Formats.Scheduling;

/// <summary>What an organizer's change means for each guest (RFC 6638 sections 3.2.1 and 3.2.6). Not thread-safe.</summary>
/// <remarks>The work for one guest is bounded by the number of that guest's own lines plus <see cref="MaximumCancelledInstances"/>.</remarks>
internal sealed class GuestChanges
{
    /// <summary>A guest of the series who loses more instances at once gets the new series in place of a cancellation.</summary>
    private const int MaximumCancelledInstances = 50;

    private readonly ScheduledEvent? _before;
    private readonly ScheduledEvent? _after;
    private readonly ILookup<string, DateTime> _overridesByGuest;
    private readonly List<DateTime> _changedForSeries = [];
    private readonly ChangedFacts _ofMaster;

    public GuestChanges(ScheduledEvent? before, ScheduledEvent? after)
    {
        (_before, _after) = (before, after);
        var overrides = new[] { before, after }.SelectMany(version => version?.Overrides.Values ?? []).ToList();
        _overridesByGuest = overrides.SelectMany(part => part.Guests.Select(guest => (guest.Key, Instance: part.Key!.Value)))
            .ToLookup(pair => pair.Key, pair => pair.Instance, StringComparer.Ordinal);
        if (before?.Master is null || after?.Master is null)
            return;
        _ofMaster = before.Master.Meaning.Compare(after.Master.Meaning);

        // A new start alone can make the rules compare as different. That counts as a new recurrence only if the RRULE text has changed too.
        var isRewritten = before.Master.Component.Find("RRULE")?.Value != after.Master.Component.Find("RRULE")?.Value;
        if (!before.Rules.IsSameAs(after.Rules) && (isRewritten || !_ofMaster.HasFlag(ChangedFacts.Time)))
            _ofMaster |= ChangedFacts.Recurrence;

        // These instances appear or disappear for a guest whom only the master names.
        _changedForSeries = [.. overrides.Select(part => part.Key!.Value).Concat(before.Excluded).Concat(after.Excluded).Distinct()
            .Where(key => before.PartAt(key) == before.Master != (after.PartAt(key) == after.Master))];
    }

    /// <summary>What differs between two versions of an event for a guest, and the time of the instance if only one does.</summary>
    public static (ChangedFacts Facts, InstanceTime? Instance) Summarize(byte[]? before, byte[] after, CalendarUser guest)
    {
        try
        {
            return ScheduledEvent.TryRead(before, guest) is { } old && ScheduledEvent.TryRead(after, guest) is { OwnAddress: { } address } current
                ? new GuestChanges(old, current).Summarize(address)
                : default;
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return default;
        }
    }

    public GuestChange Of(string guest)
    {
        var (hadSeries, hasSeries) = (_before?.Invites(_before.Master, guest) ?? false, _after?.Invites(_after.Master, guest) ?? false);
        if (hadSeries && !hasSeries)
            return new(_overridesByGuest[guest].Any(key => MeaningFor(_after, key, guest) is not null), [null]);
        if (hasSeries && (!hadSeries || _ofMaster != ChangedFacts.None))
            return new(NeedsRequest: true, []);
        var (needsRequest, lost) = (false, new List<DateTime?>());
        foreach (var key in _overridesByGuest[guest].Concat(hasSeries ? _changedForSeries : []).Distinct())
        {
            var (old, current) = (MeaningFor(_before, key, guest), MeaningFor(_after, key, guest));
            if (old is not null && current is null)
                lost.Add(key);
            else
                needsRequest |= old != current;

            // A request for the series replaces all instances.
            if (hasSeries && (needsRequest || lost.Count > MaximumCancelledInstances))
                return new(NeedsRequest: true, []);
        }

        return new(needsRequest, lost);
    }

    /// <summary>What a request changes for a guest; nothing for one who was not invited before.</summary>
    public ChangedFacts FactsOf(string guest)
    {
        var (hadSeries, hasSeries) = (_before?.Invites(_before.Master, guest) ?? false, _after?.Invites(_after.Master, guest) ?? false);
        if (hadSeries && hasSeries)
        {
            // The instances of a series that has moved have new keys.
            var hasOthers = !_ofMaster.HasFlag(ChangedFacts.Time)
                && _overridesByGuest[guest].Concat(_changedForSeries).Any(key => (FactsAt(key, guest) & ~_ofMaster) != 0);
            return hasOthers ? _ofMaster | ChangedFacts.Dates : _ofMaster;
        }

        if (!hadSeries && _overridesByGuest[guest].All(key => MeaningFor(_before, key, guest) is null))
            return ChangedFacts.None;
        return hadSeries || hasSeries ? ChangedFacts.Dates : _overridesByGuest[guest].Aggregate(ChangedFacts.None, (all, key) => all | FactsAt(key, guest));
    }

    private (ChangedFacts, InstanceTime?) Summarize(string guest)
    {
        var changed = _overridesByGuest[guest].Concat(_changedForSeries).Distinct().Where(key => FactsAt(key, guest) != ChangedFacts.None);
        return _ofMaster == ChangedFacts.None && changed.Take(2).ToList() is [var only]
            ? (FactsAt(only, guest), (MeaningFor(_after, only, guest) ?? MeaningFor(_before, only, guest))?.Time)
            : (FactsOf(guest), null);
    }

    private ChangedFacts FactsAt(DateTime key, string guest) => (MeaningFor(_before, key, guest), MeaningFor(_after, key, guest)) switch
    {
        ({ } old, { } current) => old.Compare(current),
        (null, null) => ChangedFacts.None,
        _ => ChangedFacts.Dates,
    };

    private static InstanceMeaning? MeaningFor(ScheduledEvent? version, DateTime key, string guest) =>
        version is not null && version.Invites(version.PartAt(key), guest) ? version.MeaningAt(key) : null;
}

/// <summary>The messages that one guest needs.</summary>
/// <param name="NeedsRequest">Whether the guest needs the new version.</param>
/// <param name="Cancelled">The keys of the instances to cancel; the key <see langword="null"/> cancels the whole event.</param>
internal sealed record GuestChange(bool NeedsRequest, IReadOnlyList<DateTime?> Cancelled);
