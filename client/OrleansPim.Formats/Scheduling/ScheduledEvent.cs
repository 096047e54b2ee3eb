using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Scheduling;

/// <summary>A stored event or a message, as one person sees it. Not thread-safe.</summary>
/// <remarks>An instance is named by its <i>key</i>, the instant of its <c>RECURRENCE-ID</c>; the key <see langword="null"/> names the master.</remarks>
internal sealed class ScheduledEvent
{
    /// <summary>The steps for all conversions of times. Searches for instances have their own budget, so that they cannot exhaust this one.</summary>
    private const int ClockSteps = 10 * StepBudget.ForObject;

    /// <summary>The longest <c>TZID</c>, in characters. It is limited because it is looked up for each of perhaps thousands of dates.</summary>
    private const int MaximumZoneLength = 255;

    private readonly EventSeries _series;
    private readonly Dictionary<DateTime, EventPart> _overrides = [];
    private readonly Dictionary<DateTime, InstanceMeaning> _derived = [];
    private readonly string? _alias;
    private EventSeries? _search;
    private HashSet<DateTime>? _excluded;
    private SeriesRules? _rules;

    private ScheduledEvent(byte[] body, CalendarObject calendar, CalendarUser? own, ScheduledEvent? stored = null)
    {
        if (calendar.Instances.SelectMany(part => part.Lines).Any(line => line.Parameter("TZID")?.Length > MaximumZoneLength))
            throw new ContentFormatException($"The name of a time zone is limited to {MaximumZoneLength} characters.");
        (Body, Calendar, Own, OwnAddress) = (body, calendar, own, own is null ? null : CalendarAddress.Normalize(own.Address));
        _series = new EventSeries(calendar, DatabaseClock.Utc, new StepBudget(ClockSteps));
        var reader = stored ?? this;

        // A reply may not name its organizer, so the stored event decides which address is the reader's.
        _alias = stored is { IsOrganizedByOwn: true } ? stored._alias : own?.FindAlias(calendar.Instances);
        Parts = [.. calendar.Instances.Select(component => new EventPart(component, KeyOf(component), Clocks, own, _alias))];
        Master = Parts.FirstOrDefault(part => part.Key is null);
        foreach (var part in Parts.Where(part => part.Key is not null))
            _overrides.TryAdd(part.Key!.Value, part);
        var organizers = Parts.SelectMany(part => part.Organizers).DistinctBy(organizer => organizer.Key).ToList();
        (Organizer, HasDifferentOrganizers) = (organizers.FirstOrDefault(), organizers.Count > 1);
        Sequence = Parts.Max(part => part.Sequence);

        DateTime? KeyOf(Component component) => ComponentTiming.Date(component, "RECURRENCE-ID") is { } date ? reader.KeyOf(date, Clocks) : null;
    }

    public byte[] Body { get; }

    public CalendarObject Calendar { get; }

    public CalendarUser? Own { get; }

    public string? OwnAddress { get; }

    public ClockSet Clocks => _series.Clocks;

    public IReadOnlyList<EventPart> Parts { get; }

    public EventPart? Master { get; }

    public IReadOnlyDictionary<DateTime, EventPart> Overrides => _overrides;

    /// <summary>The first <c>ORGANIZER</c>. It also holds for components that have none.</summary>
    public Guest? Organizer { get; }

    public bool HasDifferentOrganizers { get; }

    /// <summary>The highest <c>SEQUENCE</c> of its components.</summary>
    public int Sequence { get; }

    public bool IsOrganizedByOwn => IsOrganizedBy(OwnAddress);

    public bool HasOwnAsGuest => Parts.Any(part => part.Find(OwnAddress) is not null);

    /// <summary>Whether this is a guest's copy that the service has delivered.</summary>
    public bool IsDelivered => Parts.Any(part => ReceivedVersion.OfCopy(part) is not null);

    public string Title => LineText.Of((Master ?? Parts[0]).Component.Find("SUMMARY"));

    /// <summary>The keys of the master's <c>EXDATE</c> values.</summary>
    public IReadOnlySet<DateTime> Excluded => _excluded ??= [.. DatesOf("EXDATE").Select(date => date.Key)];

    public SeriesRules Rules => _rules ??= new SeriesRules(this);

    /// <summary>Whether an exception means that a body is malformed, too large, or has dates at the ends of the calendar.</summary>
    public static bool IsBadInput(Exception exception) =>
        exception is ContentFormatException or ItemTooLargeException or ArgumentOutOfRangeException or OverflowException;

    /// <param name="body">The event.</param>
    /// <param name="own">Who sees it.</param>
    /// <param name="known">An event whose parsed form is reused if it was read from the same array.</param>
    /// <returns><see langword="null"/> unless the body is a valid stored event.</returns>
    public static ScheduledEvent? TryRead(byte[]? body, CalendarUser? own, (byte[] Body, CalendarObject Calendar)? known = null)
    {
        try
        {
            return body is null ? null : Of(body, body == known?.Body ? known.Value.Calendar : CalendarObject.Read(body), own);
        }
        catch (Exception exception) when (IsBadInput(exception))
        {
            return null;
        }
    }

    /// <exception cref="ContentFormatException">The body is no valid stored event.</exception>
    public static ScheduledEvent Read(byte[] body, CalendarUser? own) => Of(body, CalendarObject.Read(body), own);

    /// <summary>Reads a message, whose components may lack what a stored one needs, such as <c>DTSTART</c>.</summary>
    /// <exception cref="ContentFormatException">It has no components of one kind with one UID, or a malformed <c>RECURRENCE-ID</c>.</exception>
    public static ScheduledEvent ReadMessage(byte[] message, CalendarUser? own)
    {
        var root = ComponentReader.Read(message);
        var parts = root.Components.FindAll(component => component.Name is not ("VTIMEZONE" or ['X', '-', ..]));
        if (root.Name != "VCALENDAR" || parts.Select(part => (part.Name, part.Single("UID")?.Value.Trim())).Distinct().ToList()
            is not [(var name, { Length: > 0 and <= CalendarObject.MaximumUidLength } uid)])
        {
            throw new ContentFormatException("A message must have components of one kind with one UID.");
        }

        return parts.Exists(part => part.Find("RECURRENCE-ID") is { } line && !ICalendarDate.TryParse(line, out _))
            ? throw new ContentFormatException("A message has a malformed RECURRENCE-ID.")
            : new(message, new CalendarObject(uid, name, root), own);
    }

    /// <summary>This message with the keys that its instances have in a stored event.</summary>
    public ScheduledEvent RelativeTo(ScheduledEvent stored) => new(Body, Calendar, Own, stored);

    /// <summary>The event after an edit; this one if the edit changes nothing.</summary>
    /// <exception cref="ContentFormatException">The result is no valid stored event.</exception>
    /// <exception cref="ItemTooLargeException">The result is too large.</exception>
    public ScheduledEvent Edit(Action<BodyEdit> change)
    {
        var edit = new BodyEdit(Body);
        change(edit);
        var body = edit.ToArray();
        return body.AsSpan().SequenceEqual(Body) ? this : Read(body, Own);
    }

    public bool IsOrganizedBy(string? address) => !HasDifferentOrganizers && Organizer is { IsValid: true } && Organizer.Key == address;

    /// <summary>Whether neither a component nor its series is cancelled.</summary>
    public bool IsActive(EventPart part) => !part.IsCancelled && Master is not { IsCancelled: true };

    /// <summary>Whether the server invites a person to a component.</summary>
    public bool Invites(EventPart? part, string address) => part?.Find(address) is { IsServerScheduled: true } && IsActive(part);

    /// <summary>The component that has exactly this key.</summary>
    public EventPart? PartOf(DateTime? key) => key is { } instant ? _overrides.GetValueOrDefault(instant) : Master;

    /// <summary>The component that holds for an instance: its override, or else the master unless that excludes it.</summary>
    public EventPart? PartAt(DateTime? key) => PartOf(key) ?? (key is { } instant && Excluded.Contains(instant) ? null : Master);

    public int SequenceAt(DateTime? key) => (PartOf(key) ?? Master)?.Sequence ?? 0;

    /// <summary>The meaning (time and texts) of an instance for which <see cref="PartAt"/> finds a component.</summary>
    public InstanceMeaning MeaningAt(DateTime? key) => PartOf(key)?.Meaning ?? DerivedMeaning(key!.Value);

    /// <summary>The meaning that the master gives an instance.</summary>
    public InstanceMeaning DerivedMeaning(DateTime key)
    {
        if (!_derived.TryGetValue(key, out var meaning))
            _derived[key] = meaning = Master!.Meaning with { Time = InstanceTime.Of(Master.Timing.At(DateOf(key).Local)) };
        return meaning;
    }

    /// <summary>Whether an override leaves its instance at the time that the master gives it.</summary>
    public bool IsAtUsualTime(EventPart part) => Master is not null && part.Key is { } key && part.Meaning.Time == DerivedMeaning(key).Time;

    /// <summary>Whether an instance, or the master, is at a time that an earlier version did not have (RFC 6638 section 3.2.8).</summary>
    public bool IsRescheduled(DateTime? key, ScheduledEvent earlier)
    {
        if (earlier.PartAt(key) is null || earlier.MeaningAt(key).Time != MeaningAt(key).Time)
            return true;
        return (key is null || earlier.PartOf(key) is null) && Master is not null && Rules.AddsTo(earlier.Rules);
    }

    /// <summary>A key in the form of the master's <c>DTSTART</c>.</summary>
    public ICalendarDate DateOf(DateTime key) => _series.Anchor!.Value is var anchor && anchor.ZoneId is null
        ? anchor with { Local = key }
        : anchor with { Local = _series.NameOf(new ICalendarDate(key, IsDate: false, IsUtc: true, ZoneId: null)) };

    /// <summary>The key of the instance that a date names; <paramref name="source"/> has the zones of the object in which the date stands.</summary>
    public DateTime KeyOf(ICalendarDate date, ClockSet source) => InstantOf(date, _series.Anchor ?? date, source);

    /// <summary>The instant of a date that stands for one of this event, but may be written in another form.</summary>
    public DateTime InstantOf(ICalendarDate date, ICalendarDate form, ClockSet source)
    {
        // Outlook names a day by its local midnight, sometimes in UTC. Adding 12 hours rounds that to the nearest date.
        if (form.IsDate)
            return date.IsUtc && date.Local.Year < 9999 ? date.Local.AddHours(12).Date : date.Local.Date;
        if (date.IsDate)
            return Clocks.ToUtc(form with { Local = date.Local + form.Local.TimeOfDay });
        if (date.IsUtc || form.IsFloating)
            return date.Local;
        return date.ZoneId is { } zone && source.Knows(zone) ? source.ToUtc(date) : Clocks.ToUtc(form with { Local = date.Local });
    }

    /// <summary>The values of the master's <c>RDATE</c> or <c>EXDATE</c> lines, each with the end or length of its period, if any.</summary>
    public IEnumerable<(DateTime Key, string Period)> DatesOf(string name)
    {
        foreach (var line in Master?.Component.Lines.Where(line => line.Name == name) ?? [])
        {
            foreach (var period in TextList.Entries(line.Value).Select(text => text.Split('/', 3)))
            {
                if (ICalendarDate.TryParse(period[0], line.Parameter("TZID"), out var date))
                    yield return (KeyOf(date, Clocks), period is [_, var end] ? end : string.Empty);
            }
        }
    }

    /// <summary>Whether the series has an instance. The work of all calls together is bounded; beyond the bound the answer is no.</summary>
    public bool HasInstance(DateTime key) => _overrides.ContainsKey(key) || FindInstance(key) is not null;

    /// <summary>Whether the series certainly lacks an instance. False if the search has exhausted its budget.</summary>
    public bool LacksInstance(DateTime key) => !HasInstance(key) && _search is not { IsIncomplete: true };

    /// <summary>A new override that changes nothing; <see langword="null"/> if the series has no such instance.</summary>
    public byte[]? OverrideOf(DateTime key) =>
        FindInstance(key) is { } instance ? SeriesInstances.OverrideOf(Body, _series, instance, DateOf(key).Local) : null;

    /// <summary>Whether every instance has ended. A series that takes too much work to decide has not.</summary>
    public bool IsPast(DateTimeOffset now)
    {
        // A day or a floating time ends up to twelve hours later than in UTC.
        var (utc, series) = (now.UtcDateTime, new EventSeries(Calendar, DatabaseClock.Utc, new StepBudget(StepBudget.ForObject)));
        return !series.Between(utc, DateTime.MaxValue).Any(instance =>
            instance.EndUtc >= (instance.Start is { IsUtc: false, ZoneId: null } ? utc.AddHours(-12) : utc) || instance.StartUtc >= utc)
            && !series.IsIncomplete;
    }

    private static ScheduledEvent Of(byte[] body, CalendarObject calendar, CalendarUser? own) => calendar.ComponentName == "VEVENT"
        ? new(body, calendar, own)
        : throw new ContentFormatException("Only events are scheduled.", ContentRule.Component);

    private Occurrence? FindInstance(DateTime key) => Master is { Timing.IsRecurring: true }
        ? (_search ??= new EventSeries(Calendar, DatabaseClock.Utc, new StepBudget(ClockSteps))).Find(DateOf(key).Local)
        : null;
}
