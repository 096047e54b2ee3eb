using OrleansPim.Contracts.Feeds;
using OrleansPim.Gateway.Feeds;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.SignIn;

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
        var secret = LinkSecret.Derive(visit.Subscriber.Id, visit.Request, $"{showsDetails}\n{calendar}\n{comment}");
        var make = new MakeCalendarLink(secret.Hash, new CollectionId(CollectionKind.Calendar, calendar), comment, showsDetails);
        return await visit.Subscriber.Feeds.ChangeAsync(secret.Request, visit.Author, make, visit.Cancellation) switch
        {
            null => visit.Done(FeedsView.AddressWith(visit, secret), visit.Words["feeds.link.made", comment], null),
            RefusalReason.LimitReached => await view.ShowAsync(visit, ("for", visit.Words["feeds.full"])),
            _ => await view.ShowAsync(visit, ("calendar", visit.Words["feeds.link.calendar.wrong"])),
        };
    }

    // One that is not there any more has ended all the same.
    private static async Task<IResult> EndAsync(Visit visit) =>
        await visit.Subscriber.Feeds.ChangeAsync(visit.Request, visit.Author, new EndCalendarLink(visit.Field("link")), visit.Cancellation)
            is null or RefusalReason.ItemMissing ? visit.Done(FeedsView.Address, visit.Words["feeds.link.ended"], null) : visit.NotFound();
}
