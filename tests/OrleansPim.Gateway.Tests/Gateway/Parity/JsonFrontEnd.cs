using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Parity;

/// <summary>Takes the journey through the JSON API.</summary>
internal sealed class JsonFrontEnd(Phone phone) : IFrontEnd
{
    private const string Book = "kind=addressBook&collection=contacts", Range = "start=2099-01-01T00:00:00Z&end=2099-02-01T00:00:00Z";

    private string _token = string.Empty;

    public async Task<string?> PutAsync(CollectionId collection, string name, string body, string? ifMatch)
    {
        var schedule = collection == CollectionId.Calendar;
        var kind = schedule ? "calendar" : "addressBook";
        var answer = await phone.BatchAsync(new { op = "put", kind, collection = collection.Name, name, body, ifMatch, schedule });
        return answer.Code == 412 ? null : $"{answer.Ok()["outcomes"]![0]!["eTag"]}";
    }

    public async Task DeleteContactAsync(string name) =>
        (await phone.BatchAsync(new { op = "delete", kind = "addressBook", collection = "contacts", name })).Ok();

    public async Task<IEnumerable<(string Name, string? Body)>> SyncContactsAsync()
    {
        var page = await phone.ReadJsonAsync($"changes?{Book}&bodies=true&since={Uri.EscapeDataString(_token)}");
        _token = $"{page["next"]}";
        return page.All("changes").Select(change => ($"{change["name"]}", (string?)change["item"]?["body"]));
    }

    public async Task<IEnumerable<string?>> GetContactsAsync(params string[] names) =>
        (await phone.ReadJsonAsync($"multiget?{Book}&name={string.Join("&name=", names)}")).All("items").Select(found => (string?)found["item"]?["body"]);

    public async Task<IEnumerable<string>> SearchContactsAsync(string word) =>
        (await phone.ReadJsonAsync($"search?{Book}&words={word}")).All("items").Select(item => $"{item["name"]}");

    public async Task<IEnumerable<(DateTimeOffset Start, string Title)>> ExpandAsync() =>
        (await phone.ReadJsonAsync($"occurrences?collection=calendar&{Range}")).All("occurrences")
        .Select(one => ((DateTimeOffset)one["start"]!, $"{one["event"]!["title"]}"));

    public async Task AcceptAsync()
    {
        var invitation = (await phone.ReadJsonAsync("invitations")).All("waiting").Single();
        (await phone.PostJsonAsync($"invitations/waiting/{invitation["id"]}", new { requestId = Guid.NewGuid(), answer = "accepted" })).Ok();
    }

    public async Task<IEnumerable<(DateTimeOffset Start, DateTimeOffset End)>> FindBusyTimeAsync(string address) =>
        (await phone.ReadJsonAsync($"busy-time?address={address}&{Range}")).All("people").Single().All("periods")
        .Select(period => ((DateTimeOffset)period["start"]!, (DateTimeOffset)period["end"]!));
}
