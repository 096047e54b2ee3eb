using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Feeds;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Secret calendar URLs, external calendars and the birthday calendar. Their events are read like those of any calendar.</summary>
internal sealed class CalendarFeedEndpoints(FeedProbe probe, IOptions<GatewayOptions> options)
{
    private const string NameText = "The collection of an external calendar, or feed-birthdays.";

    public void Map(JsonRoutes routes)
    {
        const int Missing = StatusCodes.Status404NotFound, Full = StatusCodes.Status507InsufficientStorage;
        routes.Get("/feeds", "getFeeds", ListAsync, "Lists the secret URLs, the external calendars and the birthday calendar.");
        routes.Map<NewLinkModel>("POST", "/feeds/links", "createLink", CreateLinkAsync, "Creates a secret URL of a calendar. Safe to retry.", Missing, Full);
        routes.Map("DELETE", "/feeds/links/{link}", "revokeLink", RevokeLinkAsync, "Revokes a secret URL permanently, if it exists.");
        routes.Map<NewFeedModel>(
            "POST", "/feeds/calendars", "addFeed", AddAsync, "Fetches an external calendar, and adds it if that succeeds. Safe to retry.",
            StatusCodes.Status409Conflict, StatusCodes.Status422UnprocessableEntity, Full);
        routes.Map<FeedChangeModel>(
            "PATCH", "/feeds/calendars/{collection}", "changeFeed", ChangeAsync, "Changes an external calendar or the birthday calendar. Safe to retry.",
            Missing, Full);
        routes.Map("DELETE", "/feeds/calendars/{collection}", "removeFeed", RemoveAsync, "Removes an external calendar with its URL, if it exists.");
    }

    public static async Task<Ok<FeedListModel>> ListAsync(HttpContext http)
    {
        var feeds = await ReadAsync(JsonCall.Of(http), ReadConsistency.Bounded);
        return TypedResults.Ok(new FeedListModel([.. feeds.Links.Select(ModelOf)], [.. feeds.Calendars.Select(ModelOf)]));
    }

    public async Task<Ok<CreatedLinkModel>> CreateLinkAsync(HttpContext http)
    {
        var (call, model) = (JsonCall.Of(http), await JsonBody.ReadAsync<NewLinkModel>(http, JsonApiLimits.SettingBytes, "link"));

        // The URL's secret is derived from the request id, which a client may log or choose badly. So the id is first hashed with a server key.
        var named = Encoding.UTF8.GetBytes($"calendar link\n{call.Subscriber.Id}\n{JsonParameters.ReadRequestId(model.RequestId)}");
        var attempt = JsonParameters.DeriveRequestId(HMACSHA256.HashData(Convert.FromBase64String(options.Value.SyncTokenKey), named));
        var calendar = CollectionAddress.ReadCalendar(model.Collection);
        var result = await call.Subscriber.Feeds.CreateLinkAsync(attempt, call.Device, calendar, model.Comment, model.ShowsDetails, call.Cancellation);
        http.Response.Headers.CacheControl = "no-store";
        return result.Refusal is { } refusal ? throw Refuse(refusal) : TypedResults.Ok(new CreatedLinkModel(result.Hash, result.Path!));
    }

    public static Task<Ok<FeedListModel>> RevokeLinkAsync(HttpContext http, [TextParameter("The id of a secret URL.")] string link) =>
        EndAsync(http, new EndCalendarLink(link));

    public static Task<Ok<FeedListModel>> RemoveAsync(HttpContext http, [TextParameter(NameText)] string collection) =>
        EndAsync(http, new RemoveFeed(CollectionAddress.ReadCalendar(collection)));

    public async Task<Ok<FeedModel>> AddAsync(HttpContext http)
    {
        var (call, model) = (JsonCall.Of(http), await JsonBody.ReadAsync<NewFeedModel>(http, JsonApiLimits.SettingBytes, "external calendar"));
        var (request, labels) = (JsonParameters.ReadRequestId(model.RequestId).Derive(model.Url), CollectionLabels.Read(model.DisplayName, model.Color));
        var id = Feed.AddressOf(request);
        if (await FindAsync(call, id) is { } added)
            return TypedResults.Ok(ModelOf(added));
        var probed = await probe.RunAsync(call.Subscriber.Id, model.Url, model.User ?? string.Empty, model.Password ?? string.Empty, call.Cancellation);
        if (probed is not { Address: { } address, Copy: { } copy })
            throw Refuse(http, probed);
        labels.TryAdd(WebDavProperties.DisplayName.Expanded, (copy.Name ?? address.Host).TrimStart('<'));
        var put = new PutFeed { Id = id, Source = address.AbsoluteUri, Properties = labels };
        return await AnswerAsync(call, id, await call.Subscriber.Feeds.ChangeAsync(request, call.Device, put, call.Cancellation));
    }

    public static async Task<Ok<FeedModel>> ChangeAsync(HttpContext http, [TextParameter(NameText)] string collection)
    {
        var (call, model) = (JsonCall.Of(http), await JsonBody.ReadAsync<FeedChangeModel>(http, JsonApiLimits.SettingBytes, "change"));
        var (id, labels) = (CollectionAddress.ReadCalendar(collection), CollectionLabels.Read(model.DisplayName, model.Color));
        if (id == Feed.Birthdays && await FindAsync(call, id) is null)
            labels.TryAdd(WebDavProperties.DisplayName.Expanded, "Birthdays");
        var settings = model.Settings is not { } given ? null : new FeedSettings
        {
            Minutes = given.Minutes,
            KeepsReminders = given.KeepsReminders,
            ReminderDays = given.ReminderDays,
            SkippedBooks = given.SkippedBooks ?? [],
        };
        var put = new PutFeed { Id = id, IsOn = model.IsOn, Properties = labels, Settings = settings };
        return await AnswerAsync(call, id, await call.Subscriber.Feeds.ChangeAsync(call.Device, put, call.Cancellation));
    }

    private static async Task<FeedsInfo> ReadAsync(JsonCall call, ReadConsistency consistency) =>
        (await call.Subscriber.GetInfoAsync(consistency, call.Cancellation)) switch
        {
            { DeletedAt: not null } => throw AccountDeletion.Refusal(),
            var info => info.Feeds ?? throw new UnavailableException("The silo runs an older version that does not support feeds."),
        };

    private static async Task<Feed?> FindAsync(JsonCall call, CollectionId id) =>
        (await ReadAsync(call, ReadConsistency.Linearizable)).Calendars.FirstOrDefault(feed => feed.Id == id);

    private static async Task<Ok<FeedModel>> AnswerAsync(JsonCall call, CollectionId id, RefusalReason? refusal) =>
        refusal is null && await FindAsync(call, id) is { } feed ? TypedResults.Ok(ModelOf(feed)) : throw Refuse(refusal ?? RefusalReason.CollectionMissing);

    private static async Task<Ok<FeedListModel>> EndAsync(HttpContext http, FeedChange change) =>
        await JsonCall.Of(http).Subscriber.Feeds.ChangeAsync(JsonCall.Of(http).Device, change, http.RequestAborted) switch
        {
            null or RefusalReason.ItemMissing => await ListAsync(http),
            { } refusal => throw Refuse(refusal),
        };

    private static RefusedException Refuse(RefusalReason refusal) => RefusedException.Of(refusal, refusal switch
    {
        RefusalReason.CollectionMissing => "The subscriber has no such calendar.",
        RefusalReason.CollectionExists => "This external calendar was already added.",
        RefusalReason.LimitReached => $"An account is limited to {CalendarLink.MaximumCount} secret URLs and {Feed.MaximumCount} external calendars.",
        _ => "This device is signed out.",
    });

    private static HttpRefusal Refuse(HttpContext http, ProbedFeed probed)
    {
        if (probed.Address is null)
            return HttpRefusal.BadRequest("The url must be an https or webcal URL on the public internet, unless the operator allows its host.");
        if (probed.State is { } state)
            return new HttpRefusal(StatusCodes.Status422UnprocessableEntity, $"The URL does not lead to a calendar now. Cause: {state.Trouble}.");
        http.Response.Headers.RetryAfter = "60";
        return new HttpRefusal(StatusCodes.Status429TooManyRequests, $"A subscriber can have {FeedLimit.PerMinute} calendars fetched per minute.");
    }

    private static LinkModel ModelOf(CalendarLink link) =>
        new(link.Hash, link.Calendar.Name, link.Comment, link.ShowsDetails, link.IsOpen, link.MadeAt, link.MadeBy, link.UsedAt);

    private static FeedModel ModelOf(Feed feed) => new(
        feed.Id.Name,
        Uri.TryCreate(feed.Source, UriKind.Absolute, out var source) ? source.Host : null,
        feed.IsOn,
        CollectionLabels.Decode(feed.Properties.GetValueOrDefault(WebDavProperties.DisplayName.Expanded)),
        CollectionLabels.Decode(feed.Properties.GetValueOrDefault(FeedSource.Colour))?.Trim(),
        new FeedSettingsModel(feed.Settings.Minutes, feed.Settings.KeepsReminders, feed.Settings.ReminderDays, feed.Settings.SkippedBooks),
        feed.Reading?.At);
}
