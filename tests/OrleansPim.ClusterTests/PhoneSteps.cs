using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests;

/// <summary>Requests of a <see cref="Phone"/> to a process that may be killed. The Try methods return <see langword="null"/> if the connection broke.</summary>
internal static class PhoneSteps
{
    private static readonly (string, string) Json = ("Content-Type", "application/json");

    public static Phone NewPhone(Uri gateway, SubscriberAdded account) => new(gateway, SubscriberId.Parse(account.Id), account.Password);

    public static Task<Answer?> TryPutContactAsync(this Phone phone, string name, string text, params (string Name, string Value)[] headers) =>
        TryAsync(phone.PutCardAsync(name, text, headers));

    public static Task<Answer?> TryPutEventAsync(this Phone phone, string name, string text) => TryAsync(phone.PutEventAsync(phone.Calendar + name, text));

    public static Task<Answer?> TryDeleteAsync(this Phone phone, string collection, string name) =>
        TryAsync(phone.SendAsync("DELETE", phone.PathOf(collection) + name));

    public static Task<Answer?> TryListAsync(this Phone phone, string collection) =>
        TryAsync(phone.SendAsync("PROPFIND", phone.PathOf(collection), (HttpContent?)null, ("Depth", "1")));

    /// <summary>Returns a contact's ETag, or <see langword="null"/> if the request fails.</summary>
    public static async Task<string?> FindETagAsync(this Phone phone, string name) => (await TryAsync(phone.GetAsync(phone.Contacts + name)))?.ETag;

    /// <summary>Returns an item's body, or <see langword="null"/> if there is no such item.</summary>
    /// <exception cref="HttpRequestException">The request failed.</exception>
    public static async Task<string?> ReadAsync(this Phone phone, string collection, string name) =>
        await phone.GetAsync(phone.PathOf(collection) + name) is { Status: not HttpStatusCode.NotFound } answer ? answer.EnsureSuccess().Text : null;

    /// <summary>Returns the names of a collection's items, as they stand in their URLs.</summary>
    public static async Task<IReadOnlyList<string>> NamesAsync(this Phone phone, string collection)
    {
        var answer = await phone.TryListAsync(collection);
        Assert.Equal(HttpStatusCode.MultiStatus, answer?.Status);
        return [.. answer!.Hrefs.Where(href => !href.EndsWith('/')).Select(href => href[(href.LastIndexOf('/') + 1)..])];
    }

    /// <summary>Shares a collection with another subscriber, who accepts it.</summary>
    /// <returns>The collection's name in the recipient's home.</returns>
    public static async Task<string> ShareAsync(this Phone phone, string collection, SubscriberAdded with, string access = "read-write")
    {
        var (other, shares) = (NewPhone(phone.Gateway, with), $"/api/v1/subscribers/{with.Id}/shares");
        var share = JsonSerializer.Serialize(new { kind = collection == "contacts" ? "addressBook" : "calendar", collection, with = with.Id, access });
        (await phone.SendAsync("PUT", $"/api/v1/subscribers/{phone.Segment}/shares/given", share, Json)).EnsureSuccess();
        var link = JsonNode.Parse((await other.GetAsync(shares)).EnsureSuccess().Text)!["received"]!.AsArray()[^1]!;
        (await other.SendAsync("POST", $"{shares}/received/{link["id"]}", """{"state":"accepted"}""", Json)).EnsureSuccess();
        return (string)link["collection"]!;
    }

    public static string PathOf(this Phone phone, string collection) => collection == "contacts" ? phone.Contacts : $"/dav/calendars/{phone.Segment}/{collection}/";

    private static async Task<Answer?> TryAsync(Task<Answer> request)
    {
        try
        {
            return await request;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            return null;
        }
    }
}
