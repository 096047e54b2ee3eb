using System.Globalization;
using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Feeds;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Feeds;

/// <summary>Adds, reads, switches and removes outside calendars and the birthdays.</summary>
internal sealed class FeedEndpoints(FeedsView view, FeedProbe probe, OutsideCalendars outside, FeedLimit limit, RequestIdSource requestIds) : IPortalArea
{
    private const string Switch = "/feeds/switch";

    private static readonly string[] Colours = ["#d9822b", "#4a78c2", "#5b9a3c", "#8a5cc2"];

    public void Map(PortalRoutes routes)
    {
        routes.Get(FeedsView.Address, visit => view.ShowAsync(visit));
        routes.Post("/feeds/add", AddAsync);
        routes.Post("/feeds/read", ReadAsync);
        routes.Post(Switch, SwitchAsync);
        routes.Post("/feeds/settings", SaveAsync);
        routes.Post("/feeds/remove", RemoveAsync);
    }

    /// <summary>Adds a feed from a typed URL, or from one that a phone has stored as a subscription. The URL must return a calendar now.</summary>
    private async Task<IResult> AddAsync(Visit visit)
    {
        var kept = visit.Info.Collections.FirstOrDefault(one => KeptAddress.Is(one) && one.Id.Name == visit.Field("kept"));
        var typed = kept is null ? visit.Field("url") : KeptAddress.In(kept.Properties[KeptAddress.Source.Expanded]);
        var probed = await probe.RunAsync(visit.Subscriber.Id, typed, visit.Field("site-user").Trim(), visit.Field("site-password"), visit.Cancellation);
        if (probed.Address is not { } address)
            return await RefuseAsync(visit, visit.Words["feeds.add.wrong"], asksForPassword: FeedFetcher.MayHidePassword(typed));
        if (probed.State is not { } state)
            return await RefuseAsync(visit, visit.Words["feeds.too-often"]);
        if (probed.Copy is not { } copy)
        {
            var asks = state.Trouble is FeedTrouble.NoPassword or FeedTrouble.WrongPassword or FeedTrouble.Forbidden || FeedFetcher.MayHidePassword(typed);
            return await RefuseAsync(visit, visit.Words[$"feeds.trouble.{state.Trouble}"], asks);
        }

        var name = kept is null ? copy.Name ?? address.Host : visit.NameOf(kept.Id);
        var colour = kept?.Properties.GetValueOrDefault(FeedSource.Colour) ?? Colours[FeedsView.Of(visit).Calendars.Count % Colours.Length];
        var put = new PutFeed { Id = Feed.AddressOf(visit.Request), Source = address.AbsoluteUri, Properties = Named(name, colour) };
        var refusal = await ChangeAsync(visit, put);

        // The feed replaces the phone's stored subscription; otherwise the phone would show the calendar twice.
        if (kept is not null && refusal is null or RefusalReason.CollectionExists)
            await visit.Subscriber.ChangeAsync(visit.Author, [new DeleteCollection { Collection = kept.Id, MustBeEmpty = true }], visit.Cancellation);
        else if (refusal is not null)
            return await RefuseAsync(visit, refusal == RefusalReason.CollectionExists ? visit.Words["feeds.add.twice"] : visit.Words["feeds.full"]);
        return visit.Done(FeedsView.Address, visit.Words["feeds.on", name], null);
    }

    private async Task<IResult> ReadAsync(Visit visit)
    {
        if (Find(visit) is not { Source: not null } feed)
            return visit.NotFound();
        var name = visit.NameOf(feed.Id, feed.Properties);
        RequestTrial.Exclude();
        var why = !limit.TryTake(visit.Subscriber.Id.Value) ? visit.Words["feeds.too-often"]
            : (await outside.ReadNowAsync(visit.Subscriber, feed, visit.Cancellation)).Trouble is { } trouble
            ? visit.Words["feeds.stays", visit.Words[$"feeds.trouble.{trouble}"]]
            : null;
        return why is null
            ? visit.Done(FeedsView.Address, visit.Words["feeds.read.done", name], null)
            : visit.Tell(FeedsView.Address, new Notice(visit.Words["feeds.read.failed", name], why, null) { Kind = "wrong" });
    }

    private async Task<IResult> SwitchAsync(Visit visit)
    {
        var (feed, isOn) = (Find(visit), visit.Field("on") == "yes");
        var put = new PutFeed { Id = IdOf(visit), IsOn = isOn, Properties = feed is null ? Named(visit.Words["feeds.birthdays"], "#c2487a") : null };
        var name = feed is null ? visit.Words["feeds.birthdays"] : visit.NameOf(feed.Id, feed.Properties);
        var undo = new Undo(Switch, new Dictionary<string, string> { ["feed"] = put.Id.Name, ["on"] = isOn ? "no" : "yes" });
        return Answer(visit, await SetAsync(visit, put), isOn ? visit.Words["feeds.on", name] : visit.Words["feeds.off", name], undo);
    }

    private async Task<IResult> SaveAsync(Visit visit)
    {
        var settings = new FeedSettings
        {
            Minutes = NumberOf(visit, "minutes"),
            KeepsReminders = visit.Field("reminders").Length > 0,
            ReminderDays = NumberOf(visit, "days"),
            SkippedBooks = IdOf(visit) == Feed.Birthdays ? [.. FeedsView.BooksOf(visit).Select(book => book.Id.Name).Where(name => !visit.Form["book"].Contains(name))] : [],
        };
        return Find(visit) is { } feed
            ? Answer(visit, await SetAsync(visit, new PutFeed { Id = feed.Id, Settings = settings }), visit.Words["feeds.saved"], null)
            : visit.NotFound();
    }

    private static async Task<IResult> RemoveAsync(Visit visit) =>
        Answer(visit, await ChangeAsync(visit, new RemoveFeed(IdOf(visit))), visit.Words["feeds.removed"], null);

    private static IResult Answer(Visit visit, RefusalReason? refusal, string done, Undo? undo) => refusal switch
    {
        null => visit.Done(FeedsView.Address, done, undo),
        RefusalReason.LimitReached => visit.Tell(FeedsView.Address, new Notice(visit.Words["page.not-saved"], visit.Words["feeds.full"], null) { Kind = "wrong" }),
        _ => visit.NotFound(),
    };

    private Task<IResult> RefuseAsync(Visit visit, string why, bool asksForPassword = false) =>
        view.ShowAsync(visit, ("url", asksForPassword ? visit.Words["feeds.add.ask", why] : why));

    private static Task<RefusalReason?> ChangeAsync(Visit visit, FeedChange change) => visit.Subscriber.Feeds.ChangeAsync(visit.Request, visit.Author, change, visit.Cancellation);

    // Uses a new request id, not the form's: a form that is sent again after the back button must take effect again.
    private Task<RefusalReason?> SetAsync(Visit visit, PutFeed put) => visit.Subscriber.Feeds.ChangeAsync(requestIds.Next(), visit.Author, put, visit.Cancellation);

    private static CollectionId IdOf(Visit visit) => new(CollectionKind.Calendar, visit.Field("feed"));

    private static Feed? Find(Visit visit) => FeedsView.Of(visit).Calendars.FirstOrDefault(feed => feed.Id == IdOf(visit));

    private static int? NumberOf(Visit visit, string field) => int.TryParse(visit.Field(field), CultureInfo.InvariantCulture, out var number) ? number : null;

    private static Dictionary<string, string?> Named(string name, string colour) =>
        new() { [WebDavProperties.DisplayName.Expanded] = name.TrimStart('<'), [FeedSource.Colour] = colour };
}
