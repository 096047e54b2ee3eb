using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Pages;
using OrleansPim.Portal.Calendars;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Invitations;

/// <summary>The forms on the page of an event: a guest answers, and the organizer sends the event again.</summary>
internal sealed class GuestEndpoints(ItemWriter writer) : IPortalArea
{
    private const CollectionKind Kind = CollectionKind.Calendar;

    public void Map(PortalRoutes routes)
    {
        routes.Post("/agenda/{collection}/{item}/answer", ItemPages.Readable(AnswerAsync));
        routes.Post("/agenda/{collection}/{item}/notify", ItemPages.Readable(NotifyAsync));
    }

    /// <summary>The notice of an answer that was stored.</summary>
    public static IResult Answered(Visit visit, string back, string answer, string title, string? text) =>
        visit.Done(back, visit.Words[$"answer.done.{answer}", visit.TitleOf(title)], undo: null, text);

    private static CollectionId CalendarOf(Visit visit) => new(Kind, visit.Route("collection"));

    private static string PageOf(Visit visit) =>
        ItemAddress.Of(CalendarOf(visit), new ItemName(visit.Route("item"))) + ItemAddress.OfInstance(ItemAddress.InstanceOf(visit));

    private static IResult NotSent(Visit visit, string text) =>
        visit.Tell(PageOf(visit), new Notice(visit.Words["guests.not-sent"], text, null) { Kind = "wrong" });

    private async Task<IResult> AnswerAsync(Visit visit)
    {
        var (answer, back) = (AnswerButtons.Read(visit), SeeOther.Local(visit.Field("back"), PageOf(visit)));
        if (await CalendarOwner.FindAsync(visit, CalendarOf(visit)) is not { User: not null } owner)
            return visit.Trouble(StatusCodes.Status409Conflict, "trouble.refused");
        var instance = visit.Field("which") == "one" ? ItemAddress.InstanceOf(visit) : null;
        byte[]? before = null;

        // An answer applies only to the version that the guest has seen, so it is not saved if the event has changed.
        var edit = new ItemEdit(Kind, Apply, Done) { IsScheduled = true, Gone = NotAnswered, Impossible = NotAnswered, Changed = NotAnswered };
        return await writer.SaveAsync(visit, edit);

        byte[]? Apply(byte[] body) =>
            (owner = owner.For(body, body)).User is { } user
                ? GuestAnswer.Apply(before = body, user, answer, instance, new DatabaseClock(visit.Words.Zone))
                : null;

        // A form that is sent again finds its first commit, whose answer may have been replaced since.
        IResult Done(WholeItem item, Undo? undo) => undo is null && Apply(item.Body)?.SequenceEqual(item.Body) != true
            ? NotAnswered()
            : Answered(visit, back, answer, ItemTitle.Of(item.Body), owner.Sends ? owner.Confirm(before ?? item.Body, item.Body) : owner.Obstacle!.Text);

        IResult NotAnswered() => visit.Tell(back, new Notice(visit.Words["answer.not-saved"], visit.Words["answer.changed"], null) { Kind = "wrong" });
    }

    private async Task<IResult> NotifyAsync(Visit visit)
    {
        if (await WholeItem.FindAsync(visit, Kind) is not { Info: { Component: "VEVENT", Uid: { } uid } } item)
            return visit.NotFound();
        var owner = (await CalendarOwner.FindAsync(visit, CalendarOf(visit)))?.For(item.Body, item.Body);
        if (owner is not { Sends: true, User: { } user })
            return NotSent(visit, owner?.Obstacle?.Text ?? visit.Words["invitations.off"]);
        var isOrganized = ScheduledEvent.Read(item.Body, user).Organizer is not null;
        var body = isOrganized ? item.Body : GuestEdit.Organize(item.Body, user);
        if (owner.Plan(item.Body, body, isForced: isOrganized) is not [{ Method: not ItipMethod.Reply }, ..] messages)
            return NotSent(visit, visit.Words["guests.nothing-to-send"]);

        // A second click on "Send invitations" finds the event organized, and must not send it again.
        var isAgain = isOrganized && visit.Field("first").Length == 0;
        if (isAgain && owner is { Share: null, Host: null })
        {
            var refusal = await visit.SchedulingOf().ChangeAsync(visit.Request, visit.Author, new NotifyGuests(uid, null), visit.Cancellation);
            return refusal is null ? Sent() : NotSent(visit, visit.Words["guests.nothing-to-send"]);
        }

        // A share recipient cannot use NotifyGuests, and can only change items. So the edited body itself requests the messages.
        var edit = new ItemEdit(Kind, stored => isAgain ? GuestEdit.ForceRequests(stored, user) : GuestEdit.Invite(stored, user), (_, _) => Sent())
        {
            IsScheduled = true,
            Changed = () => NotSent(visit, visit.Words["item.not-deleted.text"]),
        };
        return await writer.SaveAsync(visit, edit);

        IResult Sent() => visit.Done(PageOf(visit), visit.Words["guests.sending"], undo: null, owner.Confirm(messages));
    }
}
