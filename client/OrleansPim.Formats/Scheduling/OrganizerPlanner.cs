using System.Globalization;
using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Plans the requests and cancellations of one change by the organizer, and the rewrite that goes with them. Use it once.</summary>
/// <remarks>
/// The <c>SEQUENCE</c> that holds for an instance never goes down, and the stored event reaches that of every cancellation. So a later invitation is never
/// older than a cancellation.
/// </remarks>
internal sealed class OrganizerPlanner(ScheduledEvent? before, ScheduledEvent? after, ScheduleChange change, EnteredAnswers entered)
{
    private readonly ScheduledEvent? _organized = after is { IsOrganizedByOwn: true } ? after : null;
    private readonly List<Guest> _requested = [];
    private readonly List<Guest> _cancelled = [];
    private readonly HashSet<DateTime?> _cancelledKeys = [];
    private readonly Dictionary<string, ChangedFacts> _facts = new(StringComparer.Ordinal);

    public SchedulePlan Plan()
    {
        var guests = GuestsOf(_organized).Concat(GuestsOf(before)).ToLookup(guest => guest.Key, StringComparer.Ordinal);
        var isCurrent = guests.Count > 0 && (after?.IsPast(change.Now) == false || before?.IsPast(change.Now) == false);
        if (isCurrent)
            Decide(guests);
        var stored = after is null ? null : ScheduleEdit.WithoutForceSend(after);
        if (stored is not null && guests.Count > 0)
            stored = stored.Edit(edit => Revise(edit, stored, isCurrent));
        var messages = new List<PlannedMessage>();
        if (AddressesOf(_cancelled) is [_, ..] cancelled)
            messages.Add(new(ItipMethod.Cancel, CancelSource.Write(before ?? stored!, _organized is null ? null : stored), cancelled));
        if (AddressesOf(_requested) is [_, ..] requested)
            messages.Add(new(ItipMethod.Request, stored!.Body, requested) { Changes = requested.ConvertAll(_facts.GetValueOrDefault) });
        return new(stored?.Body, messages, null)
        {
            InvalidAddresses = [.. _requested.Where(guest => !guest.IsValid).Select(guest => guest.Key)],
            Update = isCurrent && before is not null && _organized is not null
                ? GuestLists.PlanUpdate(before, stored!, AddressesOf(_requested), HasWriterAnswered(_organized) ? change.Writer : null)
                : null,
        };
    }

    private static IEnumerable<Guest> GuestsOf(ScheduledEvent? version) =>
        version?.Parts.SelectMany(part => part.Guests).Where(guest => guest.IsServerScheduled && guest.Key != version.OwnAddress) ?? [];

    private static List<string> AddressesOf(List<Guest> guests) => [.. guests.Where(guest => guest.IsValid).Select(guest => guest.Key)];

    private bool HasWriterAnswered(ScheduledEvent organized) =>
        organized.Parts.Any(part => part.Find(change.Writer) is { } guest && entered.Contains(part, guest));

    private void Decide(ILookup<string, Guest> guests)
    {
        // An event without an organizer has invited nobody.
        var changes = new GuestChanges(before?.Organizer is null ? null : before, _organized);
        var isAnswered = GuestsOf(_organized).Any(guest => guest.Answer != Guest.NeedsAction);
        var invited = (_organized?.Parts.SelectMany(part => part.Guests.Where(guest => _organized.Invites(part, guest.Key))) ?? [])
            .ToLookup(guest => guest.Key, StringComparer.Ordinal);
        var isCancelledAgain = change.IsForced && _organized is not null && !_organized.Parts.Any(_organized.IsActive);
        var cancelledAgain = GuestsOf(isCancelledAgain ? before ?? _organized : null).Select(guest => guest.Key).ToHashSet(StringComparer.Ordinal);
        var askedAgain = FindAskedAgain();
        foreach (var lines in guests)
        {
            var needs = changes.Of(lines.Key);
            if ((needs.Cancelled.Count > 0 && before!.IsOrganizedByOwn) || cancelledAgain.Contains(lines.Key))
            {
                _cancelled.Add(lines.First());
                _cancelledKeys.UnionWith(needs.Cancelled);
            }

            // A new item that has any guest's answer or this guest's delivery status (see StatusMark) is a copy, whose invitations were sent already.
            var isCopy = before is null && !change.IsSuccessor && (isAnswered || lines.Any(guest => guest.Status is not null));
            if ((needs.NeedsRequest && !isCopy) || invited[lines.Key].Any(IsAskedFor))
                _requested.Add(lines.First());
        }

        foreach (var guest in _requested)
            _facts[guest.Key] = changes.FactsOf(guest.Key) | (askedAgain.Contains(guest.Key) ? ChangedFacts.Answer : 0);

        bool IsAskedFor(Guest guest) => change.IsForced || guest.Forces("REQUEST") || askedAgain.Contains(guest.Key);
    }

    /// <summary>The guests whose answer the writer has reset for a time that stays the same.</summary>
    private HashSet<string> FindAskedAgain() => entered.IsEmpty || _organized is null ? [] :
    [
        .. _organized.Parts.Where(part => !_organized.IsRescheduled(part.Key, before!)).SelectMany(part => part.Guests.Where(guest =>
            guest.Answer == Guest.NeedsAction && entered.Contains(part, guest)
            && before!.PartAt(part.Key)?.Find(guest.Key) is { Answer: not Guest.NeedsAction })).Select(guest => guest.Key),
    ];

    private void Revise(BodyEdit edit, ScheduledEvent stored, bool isCurrent)
    {
        // A forced message adds 2: a deletion that was undone may have sent a cancellation with SEQUENCE + 1, which it must supersede.
        var common = change.IsForced && isCurrent ? Math.Max(before?.Sequence ?? 0, stored.Sequence) + 2L
            : _cancelledKeys.Contains(null) ? Math.Max(before!.Sequence + 1L, stored.Sequence)
            : 0;
        foreach (var part in stored.Parts)
        {
            // What was cancelled and takes place after all needs new answers too.
            var isRescheduled = isCurrent && before?.Organizer is not null
                && (stored.IsRescheduled(part.Key, before) || (stored.IsActive(part) && !before.IsActive(before.PartAt(part.Key)!)));
            var sequence = Math.Min(Math.Max(common, LowestSequence(stored, part, isCurrent, isRescheduled)), int.MaxValue);
            if (sequence > part.Sequence)
                edit.Set(part.Component, "SEQUENCE", sequence.ToString(CultureInfo.InvariantCulture));
            foreach (var guest in part.Guests.Where(guest => isRescheduled && guest.Key != stored.OwnAddress && guest.Answer != Guest.NeedsAction))
            {
                // An answer that comes with the new time is meant for it.
                if (!entered.Contains(part, guest))
                    guest.Set(edit, ("PARTSTAT", Guest.NeedsAction), (Guest.RepliedParameter, null));
            }
        }
    }

    /// <summary>The lowest <c>SEQUENCE</c> that a component may have (RFC 5546 section 2.1.4).</summary>
    private long LowestSequence(ScheduledEvent stored, EventPart part, bool isCurrent, bool isRescheduled)
    {
        if (before?.Organizer is null)
            return before?.SequenceAt(part.Key) ?? 0;
        var isRevised = isRescheduled || _cancelledKeys.Contains(part.Key) || (isCurrent && before.PartAt(part.Key)?.Status != part.Status);
        if (part.Key is not null)
            return before.SequenceAt(part.Key) + (isRevised ? 1L : 0);

        // The master takes over the instances whose overrides are gone.
        isRevised |= isCurrent && (!stored.Rules.IsSameAs(before.Rules) || !stored.Excluded.SetEquals(before.Excluded));
        return before.Overrides.Values.Where(old => stored.PartOf(old.Key) is null)
            .Select(old => old.Sequence + (isCurrent && (_cancelledKeys.Contains(old.Key) || !before.IsAtUsualTime(old)) ? 1L : 0))
            .Append(before.SequenceAt(null) + (isRevised ? 1L : 0)).Max();
    }
}
