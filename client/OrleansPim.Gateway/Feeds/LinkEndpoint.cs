using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http.Headers;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using OrleansPim.Client.Sharing;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Formats.Feeds;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Gateway.Requests.Xml;
using OrleansPim.Outbound.Limits;

namespace OrleansPim.Gateway.Feeds;

/// <summary>Serves a secret calendar URL. It returns the whole calendar or an error, because readers delete events that a response lacks.</summary>
internal sealed class LinkEndpoint(PimClient client, FeedMemory memory, FeedLimit limit, GatewayLimits limits, FailureAnswer failures, TimeProvider time)
{
    /// <summary>A response over this many bytes is buffered in a temporary file until it is complete.</summary>
    private const int MaximumInMemory = 4 * 1024 * 1024;

    private const string DisplayName = "{DAV:}displayname";
    private const string TimeZone = "{urn:ietf:params:xml:ns:caldav}calendar-timezone";

    public async Task HandleAsync(HttpContext http)
    {
        http.Response.Headers["X-Robots-Tag"] = "noindex";
        http.Response.Headers["Referrer-Policy"] = "no-referrer";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        try
        {
            await AnswerAsync(http);
        }
        catch (Exception exception) when (FailureAnswer.CanAnswer(exception, http))
        {
            await failures.WriteAsync(http, exception, hasBegunAnswer: false);
        }
    }

    private async Task AnswerAsync(HttpContext http)
    {
        if (!HttpMethods.IsGet(http.Request.Method) && !HttpMethods.IsHead(http.Request.Method))
        {
            http.Response.Headers.Allow = "GET, HEAD";
            throw new HttpRefusal(StatusCodes.Status405MethodNotAllowed, "This calendar is read-only.");
        }

        var secret = LinkSecret.Find(http.Request.Path.Value ?? string.Empty) ?? throw HttpRefusal.NotFound();
        var linked = await client.Operator.Subscriber(secret.Subscriber).Feeds.OpenLinkAsync(secret.Hash, http.RequestAborted)
            ?? throw HttpRefusal.NotFound();
        if (!limit.TryTake(secret.Hash))
        {
            http.Response.Headers.RetryAfter = "60";
            throw new HttpRefusal(StatusCodes.Status429TooManyRequests, $"A secret calendar URL is limited to {FeedLimit.PerMinute} requests per minute.");
        }

        // The published range starts on the first of a month, so that an unchanged calendar keeps its ETag for a month.
        var now = time.GetUtcNow();
        var since = new DateTime(now.Year - 1, now.Month, 1, 0, 0, 0, DateTimeKind.Utc);
        var version = VersionOf(secret, string.Create(CultureInfo.InvariantCulture, $"\"{linked.Calendar.Sequence}-{since:yyyyMM}\""), now);
        if (IsKnown(http.Request.GetTypedHeaders(), version))
        {
            Describe(http.Response, version);
            http.Response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }

        await RequestBudget.Of(http).AdmitStrangerAsync();
        await SendAsync(http, secret, linked, since, version);
    }

    private async Task SendAsync(HttpContext http, LinkSecret secret, LinkedCalendar linked, DateTime since, Version version)
    {
        var name = TextOf(linked.Calendar, DisplayName) is { Length: > 0 } given ? given
            : await DefaultNameAsync(secret.Subscriber, linked, http.RequestAborted);

        // The reader's address is charged, so that a leaked URL cannot use up the owner's share.
        using var disk = limits.TemporaryFiles.Reserve(LimitHolder.Of(new ClientAddress(http.Connection.RemoteIpAddress)), 0);
        await using (var file = new FileBufferingWriteStream(MaximumInMemory))
        {
            var head = PublishedCalendar.Begin(name, TextOf(linked.Calendar, FeedSource.Colour), TextOf(linked.Calendar, TimeZone));
            await file.WriteAsync(head, http.RequestAborted);
            var published = new PublishedCalendar(linked.ShowsDetails, Encoding.UTF8.GetBytes(secret.Secret), since);
            await WriteEventsAsync(http, file, disk, client.Operator.Subscriber(secret.Subscriber), linked.Calendar, published);
            await file.WriteAsync(published.Finish(TextOf(linked.Calendar, TimeZone)), http.RequestAborted);

            var disposition = new ContentDispositionHeaderValue("inline");
            disposition.SetHttpFileName($"{string.Concat(name.EnumerateRunes().Where(Rune.IsLetterOrDigit).Take(60))}.ics");
            Describe(http.Response, version);
            (http.Response.ContentType, http.Response.ContentLength) = ("text/calendar; charset=utf-8", file.Length);
            http.Response.Headers.ContentDisposition = disposition.ToString();
            if (HttpMethods.IsGet(http.Request.Method))
                await file.DrainBufferAsync(http.Response.BodyWriter, http.RequestAborted);
        }
    }

    // A link that shows only busy times names its owner by the user name, which its address reveals anyway.
    private async Task<string> DefaultNameAsync(SubscriberId owner, LinkedCalendar linked, CancellationToken cancellationToken)
    {
        var profile = (await client.Operator.Subscriber(owner).GetInfoAsync(ReadConsistency.Bounded, cancellationToken)).Profile;
        return SharedNames.OfUnnamed(linked.Calendar.Id, (linked.ShowsDetails ? profile?.Name : null) ?? owner.Value, profile?.Language);
    }

    private static async Task WriteEventsAsync(
        HttpContext http, Stream file, SharedLimit.Reservation disk, SubscriberClient subscriber, CollectionInfo calendar, PublishedCalendar published)
    {
        var cancellationToken = http.RequestAborted;
        await foreach (var page in subscriber.ListPagesAsync(new ListRequest { Collection = calendar.Id, WithBodies = true }, cancellationToken))
        {
            if (page is null || page.Collection.Sequence != calendar.Sequence)
                throw new UnavailableException("The calendar behind a secret URL changed while it was being read.");
            var length = file.Length + page.Items.Sum(item => item.Info.Length);
            RequestBudget.Of(http).ReservePage(page.Items, withBodies: true, more: Math.Min(length, MaximumInMemory));
            if (length > MaximumInMemory)
                disk.GrowTo(length);
            foreach (var item in page.Items)
            {
                var body = await ItemBody.ReadAsync(subscriber, item, cancellationToken);
                await file.WriteAsync(published.Add(body.ToArray()), cancellationToken);
            }
        }
    }

    // The ledger gives no time for a deletion. So Last-Modified is when this gateway first saw the state, and If-Modified-Since must equal it.
    private Version VersionOf(LinkSecret secret, string tag, DateTimeOffset now)
    {
        var known = memory.Find<Version>(secret.Subscriber, secret.Hash);
        if (known?.Tag == tag)
            return known;
        var seconds = Math.Max(now.ToUnixTimeSeconds(), (known?.Date.ToUnixTimeSeconds() ?? 0) + 1);
        return memory.Keep(secret.Subscriber, secret.Hash, new Version(tag, DateTimeOffset.FromUnixTimeSeconds(seconds)), 0);
    }

    private static bool IsKnown(RequestHeaders headers, Version version) =>
        headers.IfNoneMatch.Count > 0 ? headers.IfNoneMatch.Any(tag => tag.Tag == version.Tag || tag.Tag == "*") : headers.IfModifiedSince == version.Date;

    private static void Describe(HttpResponse response, Version version)
    {
        response.Headers.ETag = version.Tag;
        response.Headers.LastModified = HeaderUtilities.FormatDate(version.Date);
        response.Headers.CacheControl = "private, max-age=900";
    }

    private static string? TextOf(CollectionInfo calendar, string property) =>
        calendar.Properties.TryGetValue(property, out var value) ? DeadPropertyCodec.TextOf(value).Trim() : null;

    private sealed record Version(string Tag, DateTimeOffset Date);
}
