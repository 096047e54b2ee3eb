using System.Reflection;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.JsonApi.Checks;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Maps the routes of the JSON API, which serves other teams' front ends and a subscriber's own export and import.</summary>
internal static class JsonApiEndpoints
{
    /// <summary>The API's version, which is also the name of its OpenAPI document.</summary>
    public const string Version = "v1";

    /// <summary>The header that identifies a request, so that a retry takes effect only once.</summary>
    public const string OrderKey = "Idempotency-Key";

    /// <summary>A tag that groups operations in the OpenAPI document.</summary>
    public const string Items = "items";

    /// <inheritdoc cref="Items"/>
    public const string Archive = "archive";

    /// <inheritdoc cref="Items"/>
    public const string Account = "account";

    /// <inheritdoc cref="Items"/>
    public const string Invitations = "invitations", Feeds = "feeds";

    private const string Root = $"/api/{Version}/subscribers/{{id}}";
    private const string Document = $"/api/{Version}/openapi.json";
    private const string Zip = "application/zip";
    private const string Json = "application/json";

    public static void Map(IEndpointRouteBuilder endpoints)
    {
        var services = endpoints.ServiceProvider;
        var items = services.GetRequiredService<ItemEndpoints>();
        var export = services.GetRequiredService<ExportEndpoint>();
        var import = services.GetRequiredService<ImportEndpoint>();
        endpoints.MapOpenApi(Document);
        var group = endpoints.MapGroup(Root)
            .AddEndpointFilter(services.GetRequiredService<JsonApiFilter>())
            .ProducesProblem(StatusCodes.Status400BadRequest)
            .ProducesProblem(StatusCodes.Status401Unauthorized)
            .ProducesProblem(StatusCodes.Status403Forbidden)
            .ProducesProblem(StatusCodes.Status429TooManyRequests)
            .ProducesProblem(StatusCodes.Status503ServiceUnavailable);
        ((IEndpointConventionBuilder)group).Finally(endpoint => endpoint.Metadata.Add(
            new KnownParameters(((RouteEndpointBuilder)endpoint).RoutePattern, endpoint.Metadata.OfType<MethodInfo>().First())));
        ((IEndpointConventionBuilder)group).Add(endpoint => Check(endpoint, services));
        ((IEndpointConventionBuilder)group).Add(endpoint => Measure(endpoint, services.GetRequiredService<RequestInstruments>()));
        MapReads(group, items, services.GetRequiredService<ListingCompression>());
        MapRead(group, "/events", (Delegate)services.GetRequiredService<EventStreams>().EventsAsync).WithName("getEvents").WithTags(Items)
            .WithSummary("Streams one server-sent event for each collection that changes, until the device is signed out.")
            .Produces<string>(StatusCodes.Status200OK, ContentTypes.EventStream);
        MapFeatures(group, services);
        MapShares(group, services.GetRequiredService<ShareEndpoints>());
        MapRead(group, "/export", (Delegate)export.ExportAsync).WithName("export").WithTags(Archive)
            .WithSummary("Exports all data as one archive of .vcf files, .ics files and photos. A Range header resumes the download.")
            .Produces<Stream>(StatusCodes.Status200OK, Zip);
        var longestItem = services.GetRequiredService<IOptions<GatewayOptions>>().Value.MaximumItemLength;
        MapWrites(group, services.GetRequiredService<BatchEndpoint>(), services.GetRequiredService<UploadEndpoint>(), longestItem);
        MapHistory(group, services.GetRequiredService<HistoryEndpoints>());
        group.MapPost("/import", import.ImportAsync).WithName("import").WithTags(Archive).WithMetadata(new RouteLimits(0, StreamsFiles: true))
            .WithSummary("Imports an exported archive or a third-party .vcf or .ics file. Deletes nothing.")
            .Accepts<Stream>(Zip, VCard.MediaType, "text/x-vcard", CalendarObject.MediaType, "text/x-vcalendar", "text/directory", "text/ldif", "text/csv", "text/tab-separated-values", "text/plain", "application/octet-stream", "application/x-zip-compressed", "application/vnd.ms-excel")
            .ProducesProblem(StatusCodes.Status413PayloadTooLarge).ProducesProblem(StatusCodes.Status415UnsupportedMediaType);

        var account = services.GetRequiredService<AccountEndpoints>();
        MapRead(group, "/account", account.AccountAsync).WithName("getAccount").WithTags(Account)
            .WithSummary("Returns the devices, storage usage and mass deletions.");
        MapRead(group, "/orders", account.OrdersAsync).WithName("getOrders").WithTags(Account)
            .WithSummary("Lists the admin actions on the account, oldest first.");
        group.MapDelete("/account", (Delegate)AccountEndpoints.DeleteAsync).WithName("deleteAccount").WithTags(Account)
            .WithSummary("Deletes the account. All devices lose access. An operator can recover the account for 30 days.");
        group.MapPost("/restore", (Delegate)account.RestoreAsync).WithName("restore").WithTags(Account)
            .WithSummary("Restores the data to a point in time, as changes that all devices receive. The restore can be undone.")
            .Accepts<RestoreModel>(Json).WithMetadata(new RouteLimits(JsonApiLimits.RestoreBytes))
            .ProducesProblem(StatusCodes.Status413PayloadTooLarge).ProducesProblem(StatusCodes.Status415UnsupportedMediaType).ProducesProblem(StatusCodes.Status423Locked);

        // This fallback explains why no operation matches a request. Routing itself would respond with an empty body.
        var unmatched = services.GetRequiredService<UnmatchedAnswer>();
        var measure = services.GetRequiredService<RequestInstruments>();
        endpoints.Map("/api/{**path}", http => measure.MeasureAsync(http, unmatched.WriteAsync)).WithOrder(int.MaxValue);
    }

    private static void MapFeatures(RouteGroupBuilder group, IServiceProvider services)
    {
        services.GetRequiredService<QueryEndpoints>().Map(new JsonRoutes(group, Items), services.GetRequiredService<ListingCompression>());
        services.GetRequiredService<ResumableUploadEndpoints>().Map(new JsonRoutes(group, Items));
        PhotoRecordEndpoints.Map(new JsonRoutes(group, Items));
        services.GetRequiredService<InvitationEndpoints>().Map(new JsonRoutes(group, Invitations));
        services.GetRequiredService<CalendarFeedEndpoints>().Map(new JsonRoutes(group, Feeds));
        services.GetRequiredService<AccessEndpoints>().Map(new JsonRoutes(group, Account));
        PhotoBackupEndpoints.Map(new JsonRoutes(group, Account));
        NoticeEndpoints.Map(new JsonRoutes(group, Account));
        services.GetRequiredService<PushEndpoints>().Map(new JsonRoutes(group, Account));
    }

    private static void MapReads(RouteGroupBuilder group, ItemEndpoints items, ListingCompression compression)
    {
        MapRead(group, "/collections", (Delegate)ItemEndpoints.CollectionsAsync).WithName("getCollections").WithTags(Items)
            .WithSummary("Lists all collections.");
        MapRead(group, "/items", items.ItemsAsync).WithName("getItems").WithTags(Items).Compress(compression)
            .WithSummary("Returns one page of a collection's items, with bodies if bodies=true.")
            .ProducesProblem(StatusCodes.Status404NotFound);
        MapRead(group, "/content", items.ContentAsync).WithName("getContent").WithTags(Items)
            .WithSummary("Returns an item's body byte for byte, whole or in parts (Range). For a photo, returns a thumbnail if size is given.")
            .Produces<Stream>(StatusCodes.Status200OK, "application/octet-stream", "text/vcard", "text/calendar", "image/jpeg", "image/png")
            .Produces<Stream>(StatusCodes.Status206PartialContent, "application/octet-stream", "multipart/byteranges")
            .Produces(StatusCodes.Status304NotModified)
            .ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status412PreconditionFailed)
            .ProducesProblem(StatusCodes.Status416RangeNotSatisfiable).ProducesProblem(StatusCodes.Status422UnprocessableEntity);
        MapRead(group, "/changes", items.ChangesAsync).WithName("getChanges").WithTags(Items).Compress(compression)
            .WithSummary("Returns the changes in a collection since a sync token, or all items if no token is given, with bodies if bodies=true.")
            .ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status410Gone);
    }

    private static void MapWrites(RouteGroupBuilder group, BatchEndpoint batches, UploadEndpoint uploads, int longestItem)
    {
        RouteHandlerBuilder[] writes =
        [
            group.MapPost("/changes", (Delegate)batches.ChangeAsync).WithName("change")
                .WithSummary("Commits up to 100 changes of items and collections atomically. Safe to retry.")
                .Accepts<BatchModel>(Json).WithMetadata(new RouteLimits(JsonApiLimits.BatchBytes)),
            group.MapPut("/content", uploads.UploadAsync).WithName("putContent").WithMetadata(new RouteLimits(longestItem, StreamsFiles: true))
                .WithSummary("Stores the request body as one item of any allowed size. Safe to retry. An interrupted upload stores nothing.")
                .Accepts<Stream>("application/octet-stream", VCard.MediaType, CalendarObject.MediaType, "image/jpeg", "image/png", "*/*"),
        ];
        foreach (var write in writes)
        {
            write.WithTags(Items)
                .ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status409Conflict)
                .ProducesProblem(StatusCodes.Status412PreconditionFailed).ProducesProblem(StatusCodes.Status413PayloadTooLarge)
                .ProducesProblem(StatusCodes.Status415UnsupportedMediaType).ProducesProblem(StatusCodes.Status422UnprocessableEntity)
                .ProducesProblem(StatusCodes.Status423Locked).ProducesProblem(StatusCodes.Status507InsufficientStorage);
        }
    }

    private static void MapHistory(RouteGroupBuilder group, HistoryEndpoints history)
    {
        MapRead(group, "/history", HistoryEndpoints.HistoryAsync).WithName("getHistory").WithTags(Account)
            .WithSummary("Returns one page of the history of the subscriber's own items and collections, or in a share, newest first.")
            .ProducesProblem(StatusCodes.Status404NotFound);
        MapRead(group, "/history/changes", HistoryEndpoints.ChangesAsync).WithName("getHistoryChanges").WithTags(Account)
            .WithSummary("Returns one page of the individual changes in a span of the history, each with the item before and after.")
            .ProducesProblem(StatusCodes.Status404NotFound);
        MapRead(group, "/history/content", history.ContentAsync).WithName("getHistoryContent").WithTags(Account)
            .WithSummary("Returns the body that an item had before or after a past change, of any size, whole or in parts (Range).")
            .Produces<Stream>(StatusCodes.Status200OK, "application/octet-stream", "text/vcard", "text/calendar", "image/jpeg", "image/png")
            .Produces<Stream>(StatusCodes.Status206PartialContent, "application/octet-stream", "multipart/byteranges")
            .ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status416RangeNotSatisfiable)
            .ProducesProblem(StatusCodes.Status422UnprocessableEntity);
        group.MapPost("/undo", (Delegate)history.UndoAsync).WithName("undo").WithTags(Account)
            .WithSummary("Undoes selected changes and keeps all others. Safe to retry. The undo can be undone.")
            .Accepts<UndoModel>(Json).WithMetadata(new RouteLimits(JsonApiLimits.UndoBytes))
            .ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status413PayloadTooLarge)
            .ProducesProblem(StatusCodes.Status415UnsupportedMediaType).ProducesProblem(StatusCodes.Status423Locked);
    }

    private static void MapShares(RouteGroupBuilder group, ShareEndpoints shares)
    {
        var limits = new RouteLimits(ShareEndpoints.MaximumBytes);
        MapRead(group, "/shares", (Delegate)shares.ListAsync).WithName("getShares").WithTags(Account).WithSummary("Lists the given and received shares.");
        group.MapPut("/shares/given", (Delegate)shares.GiveAsync).WithName("giveShare").WithTags(Account).WithMetadata(limits)
            .WithSummary("Shares a calendar or address book with another subscriber, or changes their access.").Accepts<GiveModel>(Json)
            .ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status415UnsupportedMediaType).ProducesProblem(StatusCodes.Status507InsufficientStorage);
        group.MapDelete("/shares/given", shares.EndAsync).WithName("endShare").WithTags(Account).WithSummary("Revokes a share, if it exists.");
        group.MapPost("/shares/received/{share}", shares.AnswerAsync).WithName("answerShare").WithTags(Account).WithMetadata(limits)
            .WithSummary("Accepts, declines or leaves a share, or turns its reminders on or off.").Accepts<ShareAnswerModel>(Json)
            .ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status415UnsupportedMediaType);
        new JsonRoutes(group, Account).Map(
            "POST", "/shares/received/{share}/copy", "copyShare", shares.CopyAsync, "Copies a received share into a collection of one's own. Safe to retry.",
            StatusCodes.Status404NotFound, StatusCodes.Status507InsufficientStorage);
    }

    private static RouteHandlerBuilder MapRead(RouteGroupBuilder group, string pattern, Delegate handler) => JsonRoutes.MapRead(group, pattern, handler);

    public static RouteHandlerBuilder Compress(this RouteHandlerBuilder route, ListingCompression compression)
    {
        route.Add(endpoint =>
        {
            if (endpoint.RequestDelegate is { } answer)
                endpoint.RequestDelegate = http => compression.RunAsync(http, answer);
        });
        return route;
    }

    /// <summary>The innermost wrapper of every route: it sees a response before its compression, and its 503 is measured.</summary>
    private static void Check(EndpointBuilder endpoint, IServiceProvider services)
    {
        if (endpoint is not RouteEndpointBuilder { RequestDelegate: { } answer, RoutePattern.RawText: { } pattern })
            return;
        var (checks, problems) = (services.GetRequiredService<ResponseChecks>(), services.GetRequiredService<ProblemAnswer>());
        var create = JsonChecks.Select(endpoint.Metadata.OfType<IHttpMethodMetadata>().Single().HttpMethods.Single(), pattern);
        endpoint.RequestDelegate = http => checks.ServeAsync(
            http, JsonChecks.ReadTarget(http), request => create?.Invoke(request), answer, (_, failure) => problems.Answer(http, failure).ExecuteAsync(http));
    }

    private static void Measure(EndpointBuilder endpoint, RequestInstruments instruments)
    {
        if (endpoint.RequestDelegate is { } answer)
            endpoint.RequestDelegate = http => instruments.MeasureAsync(http, inner => answer(inner));
    }
}
