using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Formats.ContactTables;
using OrleansPim.Formats.Feeds;
using OrleansPim.Gateway.Requests;
using OrleansPim.Outbound.Network;

namespace OrleansPim.Gateway.Feeds;

/// <summary>Fetches an external calendar. Its URL and content are secret, so nothing is logged, and only the kind of a failure is returned.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal sealed class FeedFetcher : IDisposable
{
    /// <summary>The longest file, in bytes after unpacking.</summary>
    public const int MaximumLength = 10 * 1024 * 1024;

    private const int MaximumRedirects = 5;
    private const int MaximumAtOnce = 32;

    // Office 365 and some firewalls serve only agents that look like a browser.
    private const string Agent = "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36 OrleansPim";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _places = new(MaximumAtOnce);
    private readonly OutboundGuard _guard;
    private readonly TimeProvider _time;
    private readonly HttpClient _http;

    public FeedFetcher(OutboundGuard guard, TimeProvider time)
    {
        var handler = guard.NewHandler();
        handler.AutomaticDecompression = DecompressionMethods.All;
        (_guard, _time, _http) = (guard, time, new HttpClient(handler));
    }

    /// <summary>Parses a URL that a user has typed; <see langword="null"/> if it is malformed or the outbound guard forbids it.</summary>
    /// <remarks><c>webcal:</c> means HTTPS, and so does <c>http:</c> where that is not allowed: most sites have both.</remarks>
    /// <param name="typed">The URL, which may contain a user name and a password.</param>
    /// <param name="user">A user name that was typed separately; it replaces the URL's.</param>
    /// <param name="password">The same for the password.</param>
    public Uri? Understand(string typed, string user = "", string password = "")
    {
        var parts = CellText.WithoutMarks(typed).Trim().Split("://", 2);
        var rest = WithCredentials(parts[^1], user, password);
        string[] schemes = parts.Length == 1 ? ["https"] : parts[0].ToUpperInvariant() switch
        {
            "HTTPS" or "WEBCAL" or "WEBCALS" => ["https"],
            "HTTP" => ["http", "https"],
            _ => [],
        };
        return schemes.Select(scheme => Uri.TryCreate($"{scheme}://{rest}", UriKind.Absolute, out var address) ? address : null)
            .FirstOrDefault(address => address is { AbsoluteUri.Length: <= Feed.MaximumSourceLength } && _guard.Allows(address));
    }

    /// <summary>Whether a URL may have a password with <c>/</c>, <c>?</c> or <c>#</c>. Guessing its host could leak the password.</summary>
    public static bool MayHidePassword(string typed) => typed.Split("://", 2)[^1] is var rest && rest.LastIndexOf('@') is >= 0 and var end
        && rest.AsSpan(0, end).Contains(':') && rest.AsSpan(0, end).ContainsAny("/?#");

    /// <summary>Fetches the calendar once. After any failure, the result keeps the former copy.</summary>
    public async Task<FeedState> FetchAsync(Uri address, bool keepsReminders, FeedCopy? former)
    {
        // In whole milliseconds, as the ledger keeps it.
        var failed = new FeedState(former, FeedTrouble.Unreachable, DateTimeOffset.FromUnixTimeMilliseconds(_time.GetUtcNow().ToUnixTimeMilliseconds()));
        using var deadline = new CancellationTokenSource(Deadline, _time);
        var hasPlace = false;
        try
        {
            await _places.WaitAsync(deadline.Token);
            hasPlace = true;
            using var response = await FollowAsync(address, former, deadline.Token);
            return response?.StatusCode switch
            {
                HttpStatusCode.NotModified when former is not null => new FeedState(former with { ReadAt = failed.TriedAt }, null, failed.TriedAt),
                HttpStatusCode.OK => Take(OutsideFile.Read(await ReadAsync(response.Content, deadline.Token), keepsReminders), response, failed),
                HttpStatusCode.Unauthorized => failed with { Trouble = address.UserInfo.Length > 0 ? FeedTrouble.WrongPassword : FeedTrouble.NoPassword },
                HttpStatusCode.Forbidden => failed with { Trouble = FeedTrouble.Forbidden },
                _ => failed,
            };
        }
        catch (Exception exception) when (TroubleOf(exception) is { } trouble)
        {
            return failed with { Trouble = trouble };
        }
        finally
        {
            if (hasPlace)
                _places.Release();
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        _places.Dispose();
    }

    // As in browsers, the host begins after the last @ before the path, so a user name may be an e-mail address.
    private static string WithCredentials(string rest, string user, string password)
    {
        var end = rest.AsSpan(0, rest.AsSpan().IndexOfAny("/?#") is >= 0 and var path ? path : rest.Length).LastIndexOf('@');
        var written = Array.ConvertAll(rest[..Math.Max(end, 0)].Split(':', 2), Uri.UnescapeDataString);
        (user, password) = (user.Length > 0 ? user : written[0], password.Length > 0 || written.Length == 1 ? password : written[1]);
        var credentials = Uri.EscapeDataString(user) + (password.Length > 0 ? $":{Uri.EscapeDataString(password)}" : null);
        return (credentials.Length > 0 ? $"{credentials}@" : null) + rest[(end + 1)..];
    }

    // An empty calendar never replaces one with events. This gateway may have no former copy, so OutsideCalendars also asks the ledger.
    private static FeedState Take(OutsideFile? file, HttpResponseMessage response, FeedState failed)
    {
        if (file is null || (file.Events.Count == 0 && (!file.IsCalendar || failed.Copy is { IsEmpty: false })))
            return failed with { Trouble = file is null ? FeedTrouble.TooLarge : FeedTrouble.Empty };
        var calendar = MadeCalendar.After(failed.Copy?.Calendar, file.Events, failed.TriedAt);
        var copy = new FeedCopy(calendar, failed.TriedAt, file.Name, file.Interval, response.Headers.ETag, response.Content.Headers.LastModified);
        return new FeedState(copy, null, failed.TriedAt);
    }

    // Unpacking fails with InvalidDataException, or with InvalidOperationException for Brotli.
    private static FeedTrouble? TroubleOf(Exception exception) => exception switch
    {
        HttpRefusal or ContentFormatException { IsTooLarge: true } => FeedTrouble.TooLarge,
        DecoderFallbackException => FeedTrouble.WrongEncoding,
        ContentFormatException or InvalidDataException or InvalidOperationException => FeedTrouble.NoCalendar,
        HttpRequestException or IOException or OperationCanceledException or UriFormatException => FeedTrouble.Unreachable,

        // No response of a site may break the subscriber's calendar home or web portal.
        FormatException or OverflowException or ArgumentException => FeedTrouble.NoCalendar,
        _ => null,
    };

    private static async Task<byte[]> ReadAsync(HttpContent content, CancellationToken cancellationToken)
    {
        if (content.Headers.ContentLength > MaximumLength)
            throw HttpRefusal.TooLarge(MaximumLength);
        await using var limited = new LimitedStream(await content.ReadAsStreamAsync(cancellationToken), MaximumLength);

        // The parser of HttpClient rejects a header that ends in a semicolon.
        var header = content.Headers.NonValidated.TryGetValues("Content-Type", out var values) ? values.ToString().TrimEnd(';', ' ') : null;
        var charset = MediaTypeHeaderValue.TryParse(header, out var type) ? type.CharSet : null;
        return await OutsideText.ReadAsync(limited, charset, cancellationToken);
    }

    /// <returns><see langword="null"/> if a URL is forbidden, or if there are too many redirects.</returns>
    private async Task<HttpResponseMessage?> FollowAsync(Uri first, FeedCopy? former, CancellationToken cancellationToken)
    {
        var (address, cookies) = (first, new SiteCookies());
        for (var redirects = 0; redirects <= MaximumRedirects && _guard.Allows(address); redirects++)
        {
            using var request = NewRequest(address, first, former);
            cookies.AddTo(request);
            var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            if ((int)response.StatusCode is not (301 or 302 or 303 or 307 or 308) || response.Headers.Location is not { } next)
                return response;
            cookies.Keep(request.RequestUri!, response);
            response.Dispose();
            address = new Uri(address, next);
        }

        return null;
    }

    private static HttpRequestMessage NewRequest(Uri address, Uri first, FeedCopy? former)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, address.GetComponents(UriComponents.HttpRequestUrl, UriFormat.UriEscaped));
        request.Headers.UserAgent.ParseAdd(Agent);
        request.Headers.Accept.ParseAdd("text/calendar, */*;q=0.5");
        request.Headers.IfModifiedSince = former?.LastModified;
        if (former?.Tag is { } tag)
            request.Headers.IfNoneMatch.Add(tag);

        // The password goes only to the original scheme and server, never to another one that a redirect names.
        if (first.UserInfo.Length > 0 && Uri.Compare(address, first, UriComponents.SchemeAndServer, UriFormat.UriEscaped, StringComparison.OrdinalIgnoreCase) == 0)
        {
            var pair = Uri.UnescapeDataString(first.UserInfo.Contains(':', StringComparison.Ordinal) ? first.UserInfo : $"{first.UserInfo}:");
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(pair)));
        }

        return request;
    }
}

/// <summary>A gateway's cached state of an external calendar.</summary>
/// <param name="Copy">Its last good state; <see langword="null"/> if there is none to show.</param>
/// <param name="Trouble">What went wrong at the last attempt; <see langword="null"/> if nothing did.</param>
/// <param name="TriedAt">When that began.</param>
internal sealed record FeedState(FeedCopy? Copy, FeedTrouble? Trouble, DateTimeOffset TriedAt)
{
    /// <summary>Jitter: a factor of 1 to 1.1 for the refresh interval, so that calendars that were added together are not always fetched together.</summary>
    public double Spread { get; } = 1 + (RandomNumberGenerator.GetInt32(100) / 1_000.0);
}

/// <summary>The result of a successful fetch: the events, the fetch time, the file's own name and refresh interval, and the HTTP validators.</summary>
internal sealed record FeedCopy(
    MadeCalendar Calendar, DateTimeOffset ReadAt, string? Name, TimeSpan? Interval, EntityTagHeaderValue? Tag, DateTimeOffset? LastModified)
{
    /// <summary>Whether the calendar has no events.</summary>
    public bool IsEmpty => Calendar.Events.Count == 0;
}

/// <summary>Why a fetch failed, or its response was rejected.</summary>
internal enum FeedTrouble
{
    /// <summary>The site sent no response or an error, or the URL or a redirect is forbidden.</summary>
    Unreachable,

    /// <summary>The response is not a calendar, or is truncated.</summary>
    NoCalendar,

    /// <summary>The response is not in the encoding that it names, or names none and is not UTF-8.</summary>
    WrongEncoding,

    /// <summary>The site asks for credentials (401), and the address has none.</summary>
    NoPassword,

    /// <summary>The site rejects the credentials in the address (401).</summary>
    WrongPassword,

    /// <summary>The site denies access (403).</summary>
    Forbidden,

    /// <summary>It is blank, or it has no events although the calendar had some.</summary>
    Empty,

    /// <summary>It is beyond the limits.</summary>
    TooLarge,

    /// <summary>It does not fit into the subscriber's share of the gateway's memory.</summary>
    NoRoom,
}
