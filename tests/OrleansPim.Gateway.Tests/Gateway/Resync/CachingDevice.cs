using System.Text.Json;
using System.Xml.Linq;
using OrleansPim.Replication;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.Resync;

/// <summary>How a device finds out what has changed.</summary>
internal enum SyncStyle
{
    SyncCollection,
    Json,
    Listing,
}

/// <summary>A device with its own copy of one calendar, which downloads as little as the protocol allows.</summary>
internal sealed class CachingDevice(Phone phone, string address, SyncStyle style, int limit)
{
    private static readonly XNamespace Dav = "DAV:";

    private string _token = string.Empty;

    public Dictionary<string, (string Tag, string Body)> Copy { get; } = [];

    public SyncStyle Style => style;

    public int Downloads { get; private set; }

    private string Query => $"kind=calendar&collection={address.Split('/')[^2]}";

    /// <summary>Uploads an edit under the ETag of the copy.</summary>
    public async Task EditAsync(string name, string body)
    {
        var path = style == SyncStyle.Json ? $"{Family.Api(phone)}/content?{Query}&name={name}&requestId={new RandomIdSource().NextId()}" : address + name;
        var answer = (await phone.PutEventAsync(path, body, ("If-Match", Copy[name].Tag))).EnsureSuccess();
        Copy[name] = (answer.ETag ?? $"\"{JsonElement.Parse(answer.Body).GetProperty("eTag")}\"", body);
    }

    public async Task SyncAsync()
    {
        for (var hasMore = true; hasMore;)
        {
            (var changes, hasMore) = await (style switch { SyncStyle.Json => ReadJsonAsync(), SyncStyle.Listing => ListAsync(), _ => ReportAsync() });
            foreach (var (name, tag) in changes)
            {
                if (tag is null)
                    Copy.Remove(name);
                else if (Copy.GetValueOrDefault(name).Tag is var known && known != tag)
                    await DownloadAsync(name, known);
            }
        }
    }

    private async Task DownloadAsync(string name, string? known)
    {
        var path = style == SyncStyle.Json ? $"{Family.Api(phone)}/content?{Query}&name={name}" : address + name;
        var answer = await phone.GetAsync(path, known is null ? [] : [("If-None-Match", known)]);
        Downloads++;
        if (answer.Code != 304)
            Copy[name] = (answer.EnsureSuccess().ETag!, answer.Text);
    }

    private async Task<(Dictionary<string, string?> Changes, bool HasMore)> ReportAsync()
    {
        var answer = (await phone.SyncAsync(address, _token, $"<limit><nresults>{limit}</nresults></limit>")).EnsureSuccess();
        _token = answer.SyncToken;
        return (TagsOf(answer), answer.Hrefs.Contains(address));
    }

    private async Task<(Dictionary<string, string?> Changes, bool HasMore)> ReadJsonAsync()
    {
        var answer = await phone.GetAsync($"{Family.Api(phone)}/changes?{Query}&limit={limit}&since={Uri.EscapeDataString(_token)}");
        var page = JsonElement.Parse(answer.EnsureSuccess().Body);
        _token = page.GetProperty("next").GetString()!;
        var changes = page.GetProperty("changes").EnumerateArray().ToDictionary(
            change => change.GetProperty("name").GetString()!,
            change => change.GetProperty("deleted").GetBoolean() ? null : $"\"{change.GetProperty("item").GetProperty("eTag")}\"");
        return (changes, page.GetProperty("hasMore").GetBoolean());
    }

    private async Task<(Dictionary<string, string?> Changes, bool HasMore)> ListAsync()
    {
        XNamespace space = "http://calendarserver.org/ns/";
        var tag = (await phone.PropfindAsync(address, 0, $"<getctag xmlns='{space}'/>")).Property(address, space + "getctag")!.Value;
        if (tag == _token)
            return ([], false);
        _token = tag;
        var changes = TagsOf(await phone.PropfindAsync(address, 1, "<getetag/>"));
        foreach (var name in Copy.Keys)
            changes.TryAdd(name, null);
        return (changes, false);
    }

    private Dictionary<string, string?> TagsOf(Answer answer) =>
        answer.Hrefs.Where(href => href != address).ToDictionary(href => href[address.Length..], href => answer.Property(href, Dav + "getetag")?.Value);
}
