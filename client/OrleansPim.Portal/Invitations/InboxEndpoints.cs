using OrleansPim.Client.Fields;
using OrleansPim.Client.Invitations;
using OrleansPim.Client.Sharing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Portal.Calendars;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Invitations;

/// <summary>The invitations that wait for an answer.</summary>
/// <param name="Events">Those that are in a calendar.</param>
/// <param name="Waiting">Those from strangers, which wait in the scheduling inbox.</param>
/// <param name="More">How many are not listed.</param>
internal sealed record OpenInvitations(IReadOnlyList<OpenEvent> Events, IReadOnlyList<WaitingInvitation> Waiting, int More)
{
    /// <summary>The outbox's questions to the subscriber whether to send the messages that it holds.</summary>
    public IReadOnlyList<ShownQuestion> Questions { get; init; } = [];
}

/// <summary>An event, or one instance of a series, that the subscriber has not answered.</summary>
internal sealed record OpenEvent(ItemInfo Item, DateTime? Instance, string Organizer, InvitationText Text);

/// <summary>A stranger's invitation; its text is <see langword="null"/> if it cannot be read.</summary>
internal sealed record WaitingInvitation(InboxMessage Message, InvitationText? Text);

/// <summary>Lists the open invitations, and answers or drops those of strangers.</summary>
internal sealed class InboxEndpoints(DigestCache digests, LockGuard locks) : IPortalArea
{
    public const string Address = "/invitations";

    /// <summary>The most invitations of each kind on the page, and the most characters of a note there.</summary>
    private const int MaximumRows = 20, MaximumTextLength = 400;

    public void Map(PortalRoutes routes)
    {
        routes.Get(Address, ShowAsync);
        routes.Post($"{Address}/answer", ItemPages.Readable(AnswerAsync));
        routes.Post($"{Address}/drop", DropAsync);
        routes.Post(QuestionEndpoints.Address, QuestionEndpoints.AnswerAsync);
    }

    private static async Task<List<InboxMessage>> ListWaitingAsync(Visit visit) =>
        visit.Scheduling is null ? [] : [.. (await visit.SchedulingOf().GetInboxAsync(visit.Cancellation)).Messages.Where(one => one.IsWaiting)];

    private static async Task<InboxMessage?> FindWaitingAsync(Visit visit) =>
        (await ListWaitingAsync(visit)).Find(one => $"{one.Id}" == visit.Field("message"));

    private static Task<byte[]> ReadAsync(Visit visit, InboxMessage message)
    {
        RequestBudget.Of(visit.Http).ReserveItem(message.Content.Length);
        return visit.SchedulingOf().ReadAsync(message, visit.Cancellation);
    }

    private static async Task<OpenEvent?> ReadAsync(Visit visit, ItemDigest digest)
    {
        if (await WholeItem.FindAsync(visit, digest.Collection, digest.Name) is not { } item)
            return null;
        var series = new EventSeries(item.Body, new DatabaseClock(visit.Words.Zone));
        return Unanswered.FindPart(series, CalendarOwner.Of(visit)!.User!, visit.Words.Now.UtcDateTime) is { } part
            && EventFields.Of(series.Main).Organizer is { } organizer
                ? new(item.Info, series.NameOf(part), NameOf(visit, organizer), InvitationText.Of(visit.Words, series, part, MaximumTextLength))
                : null;
    }

    // A member's Android phone writes the user name as the organizer.
    private static string NameOf(Visit visit, Participant organizer) =>
        SubscriberShares.Of(visit.Info) is var (grants, _)
        && grants.FirstOrDefault(grant => grant.With.Value.Equals(organizer.Address, StringComparison.OrdinalIgnoreCase))?.WithName is { } name
            ? name
            : EventFacts.NameOf(organizer);

    private static async Task<IResult> DropAsync(Visit visit)
    {
        if (await FindWaitingAsync(visit) is { } message)
            await visit.SchedulingOf().ChangeAsync(visit.Request, visit.Author, new RemoveInboxMessage(message.Id, false), visit.Cancellation);
        return visit.Done(Address, visit.Words["invitations.dropped"], undo: null, visit.Words["invitations.silent"]);
    }

    private async Task<IResult> ShowAsync(Visit visit)
    {
        var open = visit.Scheduling is null ? [] : Unanswered.Find(visit, await digests.ReadAsync<CalendarList>(visit));
        var (messages, events, waiting) = (await ListWaitingAsync(visit), new List<OpenEvent?>(), new List<WaitingInvitation>());
        foreach (var digest in open.Take(MaximumRows))
            events.Add(await ReadAsync(visit, digest));
        foreach (var message in messages.Take(MaximumRows))
        {
            var series = InvitationText.ReadRequest(await ReadAsync(visit, message), visit.Scheduling!.Address ?? string.Empty, visit.Words);
            waiting.Add(new(message, series is null ? null : InvitationText.Of(visit.Words, series, series.Main, MaximumTextLength)));
        }

        var more = open.Count + messages.Count - events.Count - waiting.Count;
        var questions = await QuestionEndpoints.ListAsync(visit);
        return visit.Show<InvitationsPage>(new OpenInvitations([.. events.OfType<OpenEvent>()], waiting, more) { Questions = questions });
    }

    private async Task<IResult> AnswerAsync(Visit visit)
    {
        var (answer, words) = (AnswerButtons.Read(visit), visit.Words);
        if (CalendarOwner.Of(visit) is not { User: not null } owner)
            return visit.Trouble(StatusCodes.Status409Conflict, "trouble.refused");
        var (message, calendar) = (Guid.TryParse(visit.Field("message"), out var id) ? id : Guid.Empty, EventDefaults.FindOwnCalendar(visit.Info));
        var reply = new InvitationReply(ItemWriter.RequestIdOf(visit), visit.Author, calendar, InvitationAnswers.Of(answer));
        var scheduling = visit.Subscriber.Scheduling.Within(RequestBudget.Of(visit.Http), changes => locks.Check(visit.Subscriber.Id, changes));
        var (result, _, body) = await scheduling.StoreAnswerAsync(message, reply, visit.Cancellation);
        if (result.Refusal is { Reason: not (RefusalReason.ItemMissing or RefusalReason.UidConflict or RefusalReason.PreconditionFailed) } refusal)
            throw Refusals.Translate(refusal, visit.Subscriber.Id, calendar);
        if (body is null)
            return visit.Tell(Address, new Notice(words["invitations.not-waiting"], words["invitations.not-waiting.text"], null) { Kind = "wrong" });
        var text = owner.Sends ? owner.Confirm(null, body) : owner.Obstacle!.Text;
        return GuestEndpoints.Answered(visit, Address, answer, ItemTitle.Of(body), text);
    }
}
