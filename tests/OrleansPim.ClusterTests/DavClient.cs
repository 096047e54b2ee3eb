using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Xml.Linq;
using OrleansPim.Client.Administration;

namespace OrleansPim.ClusterTests;

/// <summary>A phone that speaks HTTP by hand, where a test has to see every single answer.</summary>
internal sealed class DavClient : IDisposable
{
    private readonly HttpClient _http;
    private readonly string _subscriber;

    /// <param name="gateway">The gateway's address.</param>
    /// <param name="account">Who the client is.</param>
    public DavClient(Uri gateway, SubscriberAdded account)
    {
        _subscriber = account.Id;
        _http = new HttpClient { BaseAddress = gateway };
        var credential = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{account.Id}:{account.Password}"));
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", credential);
    }

    /// <summary>Stores one contact.</summary>
    /// <returns>The answer; <see langword="null"/> if the connection broke, so that nobody knows the outcome.</returns>
    public Task<HttpResponseMessage?> PutContactAsync(string name, string text) => SendAsync(new HttpRequestMessage(
        HttpMethod.Put, PathOf("contacts", name))
    { Content = new StringContent(text, Encoding.UTF8, "text/vcard") });

    /// <summary>Stores one contact if it still has the expected ETag, or if it is absent and none is expected.</summary>
    /// <inheritdoc cref="PutContactAsync"/>
    public Task<HttpResponseMessage?> PutContactIfUnchangedAsync(string name, string text, EntityTagHeaderValue? expected)
    {
        var request = new HttpRequestMessage(HttpMethod.Put, PathOf("contacts", name)) { Content = new StringContent(text, Encoding.UTF8, "text/vcard") };
        (expected is null ? request.Headers.IfNoneMatch : request.Headers.IfMatch).Add(expected ?? EntityTagHeaderValue.Any);
        return SendAsync(request);
    }

    /// <summary>Returns a contact's ETag, or <see langword="null"/> if the request fails.</summary>
    public async Task<EntityTagHeaderValue?> FindETagAsync(string name)
    {
        using var answer = await SendAsync(new HttpRequestMessage(HttpMethod.Get, PathOf("contacts", name)));
        return answer?.Headers.ETag;
    }

    /// <summary>Stores one event.</summary>
    /// <inheritdoc cref="PutContactAsync"/>
    public Task<HttpResponseMessage?> PutEventAsync(string name, string text) => SendAsync(new HttpRequestMessage(
        HttpMethod.Put, PathOf("calendar", name))
    { Content = new StringContent(text, Encoding.UTF8, "text/calendar") });

    /// <summary>Reads one item, byte for byte.</summary>
    /// <returns>The body; <see langword="null"/> if there is no such item.</returns>
    public async Task<string?> GetAsync(string collection, string name)
    {
        using var answer = await _http.GetAsync(PathOf(collection, name), TestContext.Current.CancellationToken);
        if (answer.StatusCode == HttpStatusCode.NotFound)
            return null;
        answer.EnsureSuccessStatusCode();
        return Encoding.UTF8.GetString(await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken));
    }

    /// <summary>Deletes one item.</summary>
    /// <returns>The answer; <see langword="null"/> if the connection broke, so that nobody knows the outcome.</returns>
    public Task<HttpResponseMessage?> DeleteAsync(string collection, string name) => SendAsync(new HttpRequestMessage(HttpMethod.Delete, PathOf(collection, name)));

    /// <summary>Lists a collection.</summary>
    /// <returns>The answer; <see langword="null"/> if the connection broke.</returns>
    public Task<HttpResponseMessage?> ListAsync(string collection) => SendAsync(new HttpRequestMessage(
        new HttpMethod("PROPFIND"), PathOf(collection, ""))
    { Headers = { { "Depth", "1" } } });

    /// <summary>The names of all items of a collection, as their URLs have them.</summary>
    public async Task<IReadOnlyList<string>> NamesAsync(string collection)
    {
        using var answer = await ListAsync(collection);
        Assert.Equal(HttpStatusCode.MultiStatus, answer?.StatusCode);
        await using var body = await answer!.Content.ReadAsStreamAsync(TestContext.Current.CancellationToken);
        var document = await XDocument.LoadAsync(body, LoadOptions.None, TestContext.Current.CancellationToken);
        return [.. document.Descendants(XName.Get("href", "DAV:")).Select(href => href.Value).Where(href => !href.EndsWith('/'))
            .Select(href => href[(href.LastIndexOf('/') + 1)..])];
    }

    /// <summary>Shares a collection with another subscriber, who accepts it.</summary>
    /// <returns>Its name in their home.</returns>
    public async Task<string> ShareAsync(string collection, SubscriberAdded with, string access = "read-write")
    {
        var stop = TestContext.Current.CancellationToken;
        using var other = new DavClient(_http.BaseAddress!, with);
        var share = new { kind = collection == "contacts" ? "addressBook" : "calendar", collection, with = with.Id, access };
        using var given = await _http.PutAsJsonAsync($"api/v1/subscribers/{_subscriber}/shares/given", share, stop);
        given.EnsureSuccessStatusCode();
        var link = (await other._http.GetFromJsonAsync<JsonElement>($"api/v1/subscribers/{with.Id}/shares", stop)).GetProperty("received").EnumerateArray().Last();
        using var accepted = await other._http.PostAsJsonAsync($"api/v1/subscribers/{with.Id}/shares/received/{link.GetProperty("id")}", new { state = "accepted" }, stop);
        accepted.EnsureSuccessStatusCode();
        return link.GetProperty("collection").GetString()!;
    }

    public void Dispose() => _http.Dispose();

    private async Task<HttpResponseMessage?> SendAsync(HttpRequestMessage request)
    {
        using (request)
        {
            try
            {
                return await _http.SendAsync(request, TestContext.Current.CancellationToken);
            }
            catch (Exception failure) when (failure is HttpRequestException or SocketException)
            {
                return null;
            }
        }
    }

    private Uri PathOf(string collection, string name) => new(
        $"dav/{(collection == "contacts" ? "addressbooks" : "calendars")}/{_subscriber}/{collection}/{name}", UriKind.Relative);
}
