using OrleansPim.Contracts.History;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Gateway.Requests;
using OrleansPim.Pages;
using OrleansPim.Portal.Calendars;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.History;

/// <summary>The events that an undo has changed without notifying their guests or organizers.</summary>
/// <param name="Span">The entries of the undo.</param>
/// <param name="Events">At most <see cref="UndoNotifications.MaximumEvents"/>.</param>
/// <param name="MayHaveMore">Whether the undo was too large to be searched in full.</param>
internal sealed record UndoneEvents(ChangeSpan Span, IReadOnlyList<UndoneEvent> Events, bool MayHaveMore);

/// <summary>An event that an undo has changed.</summary>
/// <param name="Id">Its first change.</param>
/// <param name="Body">Its present version, or else its last one.</param>
/// <param name="Change">The request that notifies.</param>
/// <param name="Messages">What that request sends.</param>
internal sealed record UndoneEvent(ChangeId Id, byte[] Body, NotifyGuests Change, IReadOnlyList<PlannedMessage> Messages);

/// <summary>An undo sends nothing. So its notice offers to notify the guests: of one event at once, and of several after a choice.</summary>
internal sealed class UndoNotifications : IPortalArea
{
    public const string Address = "/history/notify";

    /// <summary>The most events of one offer. They are searched among the first <see cref="DetailsPage.MaximumChanges"/> changes.</summary>
    public const int MaximumEvents = 20;

    public void Map(PortalRoutes routes) => routes.Post(Address, NotifyAsync);

    /// <summary>Adds the offer to the notice of a committed undo, if it has changed something that others were told.</summary>
    /// <param name="visit">The form.</param>
    /// <param name="notice">The notice.</param>
    /// <param name="span">The entries of the undo.</param>
    /// <param name="author">An author of the undone changes. It selects the history: the subscriber's own or a share's.</param>
    public static async Task<Notice> OfferAsync(Visit visit, Notice notice, ChangeSpan span, DeviceId? author)
    {
        try
        {
            var share = visit.FindShare(author);
            var owner = share is null ? CalendarOwner.Of(visit) : await CalendarOwner.FindAsync(visit, share.Collection.Id);
            if (owner is not { Sends: true } || await FindAsync(owner, span, author) is not { Events: [_, ..] events })
                return notice;
            var isReply = events.All(one => one.Messages[0].Method == ItipMethod.Reply);
            var text = isReply ? visit.Words["undone.organizer"] : visit.Words["undone.guests"];
            var label = (isReply ? visit.Words["undone.notify-organizer"] : visit.Words["undone.notify"]) + (events.Count > 1 ? "…" : string.Empty);

            // A share gets no button, because only the owner's grain compares an event with its version before an undo.
            var offer = share is null ? new Undo(Address, new Dictionary<string, string> { ["changes"] = SpanText.Of(span) }) { Label = label } : null;
            return notice with { Text = $"{text} {notice.Text}", Offer = offer };
        }
        catch (Exception exception) when (exception is PimException or HttpRefusal)
        {
            // The undo is committed, so it is confirmed without the offer.
            return notice with { Text = $"{visit.Words["undone.unknown"]} {notice.Text}" };
        }
    }

    private static async Task<UndoneEvents> FindAsync(CalendarOwner owner, ChangeSpan span, DeviceId? author)
    {
        var (visit, found) = (owner.Visit, new List<UndoneEvent>());
        var page = await visit.HistoryOf(author).GetDetailsAsync(new DetailsRequest(span, default, OnlyRemovals: false), visit.Cancellation);
        var events = page.Changes.Where(change => change.What.Kind == ItemKind.Event && (MayHaveGuests(change.Before) || MayHaveGuests(change.After)));
        foreach (var changes in events.GroupBy(change => (change.After ?? change.Before)!.Info.Uid).Where(changes => changes.Key is not null))
        {
            if (found.Count == MaximumEvents)
                return new(span, found, MayHaveMore: true);

            // A move may be recorded as a removal and an addition, in either order.
            var (old, current) = (changes.FirstOrDefault(one => one.Before is not null), changes.LastOrDefault(one => one.After is not null));
            var before = old is null ? null : await ChangeRows.ReadBodyAsync(visit, old, old.Before);
            var after = current is null ? null : await ChangeRows.ReadBodyAsync(visit, current, current.After);
            var isRead = (old is null || before is not null) && (current is null || after is not null);
            if (isRead && owner.Plan(before ?? after, after, isForced: before is null) is [_, ..] messages)
                found.Add(new(changes.First().Id, after ?? before!, new NotifyGuests(changes.Key!, before), messages));
        }

        return new(span, found, MayHaveMore: page.Next is not null);
    }

    // A long body is read only if it is known to have an organizer.
    private static bool MayHaveGuests(Item? item) => item is { Info.Length: <= SchedulingLimits.BodyLength }
        && (item.Body is { } body ? OrganizerScan.MayHaveOrganizer(body) : item.Info.ScheduleTag is not null);

    private static async Task<IResult> NotifyAsync(Visit visit)
    {
        var (words, back, span) = (visit.Words, SeeOther.Local(visit.Field("back"), "/history"), SpanText.ReadSpan(visit.Field("changes")));
        var owner = CalendarOwner.Of(visit);
        if (owner is not { Sends: true })
            return NotSent(owner?.Obstacle?.Text ?? words["invitations.off"]);
        var undone = await FindAsync(owner, span, author: null);
        var isChosen = visit.Field("choice").Length > 0;
        if (!isChosen && (undone.Events.Count > 1 || undone.MayHaveMore))
            return visit.Show<NotifyPage>(undone);
        var sent = new List<PlannedMessage>();
        foreach (var one in undone.Events.Where(one => !isChosen || visit.Form["change"].Contains(SpanText.Of(one.Id))))
        {
            // The id does not depend on the form, so a reloaded notice cannot send the same messages again.
            var request = ItemWriter.RequestIdOf(new RequestId(visit.Info.Epoch), $"notify {SpanText.Of(one.Id)}");
            if (await visit.SchedulingOf().ChangeAsync(request, visit.Author, one.Change, visit.Cancellation) is null)
                sent.AddRange(one.Messages);
        }

        var text = sent.Count == 1 ? owner.Confirm(sent) : owner.Obstacle?.Text;
        return sent.Count > 0 ? visit.Done(back, words["guests.sending"], undo: null, text) : NotSent(words["guests.nothing-to-send"]);

        IResult NotSent(string reason) => visit.Tell(back, new Notice(words["guests.not-sent"], reason, null) { Kind = "wrong" });
    }
}
