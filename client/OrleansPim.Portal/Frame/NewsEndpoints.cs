using System.Globalization;
using OrleansPim.Gateway.JsonApi;

namespace OrleansPim.Portal.Frame;

/// <summary>The event stream that tells an open page about changes. No page needs it.</summary>
internal sealed class NewsEndpoints(EventStreams streams) : IPortalArea
{
    /// <summary>The URL of the changes made after the page was rendered.</summary>
    public static string EventsOf(Visit visit) => string.Create(CultureInfo.InvariantCulture, $"/events?since={visit.Info.Sequence}");

    public void Map(PortalRoutes routes) => routes.Get("/events", visit => streams.OpenAsync(
        visit.Http,
        visit.Subscriber,
        visit.Device,
        long.TryParse(visit.Query("since"), NumberStyles.None, CultureInfo.InvariantCulture, out var since) ? since : null));
}
