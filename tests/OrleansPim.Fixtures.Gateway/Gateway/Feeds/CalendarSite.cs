using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Feeds;

/// <summary>Somebody else's web server on loopback, which answers as a test says.</summary>
internal sealed class CalendarSite : IAsyncDisposable
{
    private readonly WebApplication _application;

    private CalendarSite(WebApplication application) => _application = application;

    /// <summary>Another one for each site, though a port may be used again.</summary>
    public string Path { get; } = $"/secret-{Guid.CreateVersion7():N}.ics";

    public Uri Address => new(new Uri(_application.Urls.First()), Path);

    /// <summary>The same server under a name that no setting allows.</summary>
    public Uri AddressInside => new UriBuilder(Address) { Host = "localhost" }.Uri;

    public RequestDelegate Answer { get; set; } = Text(Calendar("Sports day", "Exams"));

    /// <summary>The headers of each request.</summary>
    public ConcurrentQueue<Dictionary<string, string>> Requests { get; } = new();

    public static async Task<CalendarSite> StartAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var site = new CalendarSite(builder.Build());
        site._application.Run(http =>
        {
            site.Requests.Enqueue(http.Request.Headers.ToDictionary(header => header.Key, header => header.Value.ToString()));
            return site.Answer(http);
        });
        await site._application.StartAsync();
        return site;
    }

    /// <summary>As careless sites write it: with new UIDs and stamps each time.</summary>
    public static string Calendar(params string[] titles) => Samples.Calendar("X-WR-CALNAME:School 4B\r\nMETHOD:PUBLISH\r\n" + string.Concat(titles.Select(title =>
        $"BEGIN:VEVENT\r\nUID:{Guid.CreateVersion7()}\r\nDTSTAMP:{TimeProvider.System.GetUtcNow():yyyyMMdd'T'HHmmss'Z'}\r\nDTSTART;VALUE=DATE:20270301\r\nSUMMARY:{title}\r\n"
        + "BEGIN:VALARM\r\nACTION:DISPLAY\r\nDESCRIPTION:Soon\r\nTRIGGER:-PT1H\r\nEND:VALARM\r\nEND:VEVENT\r\n")));

    public static RequestDelegate Text(string text, int status = 200) => http =>
    {
        http.Response.StatusCode = status;
        return http.Response.WriteAsync(text);
    };

    public static RequestDelegate Redirect(Uri address) => http =>
    {
        http.Response.Redirect(address.AbsoluteUri);
        return Task.CompletedTask;
    };

    public ValueTask DisposeAsync() => _application.DisposeAsync();
}
