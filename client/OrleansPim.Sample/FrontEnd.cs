using System.Globalization;
using System.Net.ServerSentEvents;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Net.Http.Headers;
using OrleansPim.Client;
using OrleansPim.Contracts.Identity;

namespace OrleansPim.Sample;

/// <summary>A small HTTP front end for phones. Every route for items takes a collection, such as <c>?collection=addressBook/contacts</c>.</summary>
public static class FrontEnd
{
    /// <summary>Maps the routes, which need an <see cref="IPimClient"/> among the services.</summary>
    public static void MapFrontEnd(this WebApplication app)
    {
        app.Use(ReportFailuresAsync);
        app.MapPost("/session", CreateSession);
        app.MapGet("/collections", ListCollectionsAsync);
        app.MapPut("/items/{name}", PutAsync).WithMetadata(new DisableRequestSizeLimitAttribute());
        app.MapGet("/items/{name}", GetAsync);
        app.MapDelete("/items/{name}", DeleteAsync);
        app.MapGet("/changes", CatchUpAsync);
        app.MapGet("/events", FollowAsync);
    }

    // A session cannot prolong itself.
    private static string CreateSession(Caller caller) =>
        caller.HasPassword ? caller.Client.CreateSession(TimeSpan.FromHours(12)) : throw new UnauthorizedAccessException("A session needs a password.");

    private static async Task<IEnumerable<CollectionId>> ListCollectionsAsync(Caller caller, CancellationToken stop) =>
        (await caller.Client.ListCollectionsAsync(stop)).Select(collection => collection.Id);

    private static async Task<IResult> PutAsync(Caller caller, CollectionId collection, ItemName name, HttpRequest request, CancellationToken stop)
    {
        var write = new ItemWrite(collection, name)
        {
            IfMatch = IfMatchOf(request),
            MustNotExist = request.Headers.IfNoneMatch == "*",
            Length = request.ContentLength,
            ContentType = request.ContentType,
            RequestId = RequestIdOf(caller, request),
        };
        var result = await caller.Client.WriteItemAsync(write, request.Body, stop);
        return result.IsCommitted ? Results.Ok(result.Outcomes[0]) : Refuse(result.Refusal!.Reason, result.HasFailedPrecondition());
    }

    private static async Task<IResult> DeleteAsync(Caller caller, CollectionId collection, ItemName name, HttpRequest request, CancellationToken stop)
    {
        if (request.Headers.IfNoneMatch.Count > 0)
            return Results.Problem("A deletion takes only If-Match.", statusCode: 400);
        var result = await caller.Client.DeleteItemAsync(collection, name, IfMatchOf(request), RequestIdOf(caller, request), stop);
        return result.IsCommitted ? Results.Ok(result.Outcomes[0]) : Refuse(result.Refusal!.Reason, result.HasFailedPrecondition());
    }

    private static IResult Refuse(Enum reason, bool hasItemChanged)
    {
        if (hasItemChanged)
            return Results.Problem("The item has changed. Read it again.", statusCode: 412);
        return Results.Problem($"The change was refused: {reason}.", statusCode: 409);
    }

    private static async Task<IResult> GetAsync(Caller caller, CollectionId collection, ItemName name, CancellationToken stop)
    {
        if (await caller.Client.OpenItemAsync(collection, name, stop) is not { } item)
            return Results.NotFound();
        var tag = new EntityTagHeaderValue($"\"{item.Info.FormatETag()}\"");
        return Results.Stream(item, item.Info.ContentType, name.Value, entityTag: tag, enableRangeProcessing: true);
    }

    // One page per request. The phone asks again with the page's position while it has more.
    private static async Task<ChangePage> CatchUpAsync(Caller caller, CollectionId collection, string? position, CancellationToken stop) =>
        await caller.Client.CatchUpAsync(collection, position, stop).FirstAsync(stop);

    private static async Task FollowAsync(Caller caller, CollectionId collection, string? position, HttpContext http, IHostApplicationLifetime host)
    {
        using var stopping = host.ApplicationStopping.Register(http.Abort);
        var pages = caller.Client.FollowAsync(collection, position, http.RequestAborted);
        try
        {
            await TypedResults.ServerSentEvents(pages.Select(page => new SseItem<ChangePage>(page))).ExecuteAsync(http);
        }
        catch (Exception failure) when (http.Response.HasStarted && StatusOf(failure) < 500)
        {
            // The stream ends, for example after a revocation. The phone learns the reason from its next request.
        }
    }

    private static ETag? IfMatchOf(HttpRequest request) => request.Headers.IfMatch.Count > 0 ? ETag.Parse(request.Headers.IfMatch.ToString()) : null;

    // All devices of an account share its request ids, so a key counts only for one device and one URL.
    private static RequestId? RequestIdOf(Caller caller, HttpRequest request)
    {
        var key = request.Headers["Idempotency-Key"].ToString();
        if (key.Length == 0)
            return null;
        var scoped = $"{caller.Client.Device}\n{request.Method}\n{request.Path}{request.QueryString}\n{key}";
        return new RequestId(new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(scoped)).AsSpan(0, 16)));
    }

    private static int? StatusOf(Exception failure) => PimOutcomes.KindOf(failure) switch
    {
        null => failure is UnauthorizedAccessException ? 401 : null,
        PimFailureKind.SignedOut => 401,
        PimFailureKind.NotAllowed => 403,
        PimFailureKind.PositionExpired => 410,
        PimFailureKind.TooLarge => 413,
        PimFailureKind.Paused => 429,
        PimFailureKind.Invalid => 400,
        _ => 503,   // never an empty list: the phone keeps its copy and retries
    };

    private static async Task ReportFailuresAsync(HttpContext http, RequestDelegate next)
    {
        try
        {
            await next(http);
        }
        catch (Exception failure) when (!http.Response.HasStarted && StatusOf(failure) is { } status)
        {
            http.Response.Clear();
            if (status == 401)
                http.Response.Headers.WWWAuthenticate = "Basic realm=\"OrleansPim\"";
            if ((status == 429 ? TimeSpan.FromMinutes(5) : CallPolicy.RetryAfterOf(failure)) is { } wait)
                http.Response.Headers.RetryAfter = Math.Ceiling(wait.TotalSeconds).ToString(CultureInfo.InvariantCulture);
            var detail = status switch
            {
                410 => "Sync again without a position. Keep the local copy until the last page.",
                503 => "Retry later.",
                _ => failure.Message,
            };
            await Results.Problem(detail, statusCode: status).ExecuteAsync(http);
        }
    }
}
