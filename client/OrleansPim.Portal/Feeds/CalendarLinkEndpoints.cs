using OrleansPim.Contracts.Feeds;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Feeds;

/// <summary>Makes and ends secret links.</summary>
internal sealed class CalendarLinkEndpoints(FeedsView view) : IPortalArea
{
    public void Map(PortalRoutes routes)
    {
        routes.Post("/feeds/links", Need.Password, MakeAsync);
        routes.Post("/feeds/links/end", EndAsync);
    }

    private async Task<IResult> MakeAsync(Visit visit)
    {
        var (comment, calendar, showsDetails) = (visit.Field("for").Trim(), visit.Field("calendar"), visit.Field("show") == "all");
        if (!CalendarLink.IsComment(comment))
            return await view.ShowAsync(visit, ("for", visit.Words["feeds.link.for.wrong", CalendarLink.MaximumCommentLength]));
        var id = new CollectionId(CollectionKind.Calendar, calendar);
        return await visit.Subscriber.Feeds.CreateLinkAsync(visit.Request, visit.Author, id, comment, showsDetails, visit.Cancellation) switch
        {
            { Path: { } path } => visit.Done(FeedsView.AddressWith(visit, LinkSecret.Find(path)!), visit.Words["feeds.link.made", comment], null),
            { Refusal: RefusalReason.LimitReached } => await view.ShowAsync(visit, ("for", visit.Words["feeds.full"])),
            _ => await view.ShowAsync(visit, ("calendar", visit.Words["feeds.link.calendar.wrong"])),
        };
    }

    // One that is not there any more has ended all the same.
    private static async Task<IResult> EndAsync(Visit visit) =>
        await visit.Subscriber.Feeds.ChangeAsync(visit.Request, visit.Author, new EndCalendarLink(visit.Field("link")), visit.Cancellation)
            is null or RefusalReason.ItemMissing ? visit.Done(FeedsView.Address, visit.Words["feeds.link.ended"], null) : visit.NotFound();
}
