using System.Text.Json;
using OrleansPim.Client;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Sharing;

/// <summary>Two subscribers, of whom one shares a collection with the other.</summary>
/// <param name="Host">Where the owner is served.</param>
/// <param name="Owner">The owner's phone.</param>
/// <param name="Other">The other person's phone.</param>
/// <param name="Collection">What is shared.</param>
internal sealed record Family(GatewayHost Host, Phone Owner, Phone Other, CollectionId Collection)
{
    public static readonly (string Name, string Value) Json = ("Content-Type", "application/json");

    /// <summary>The id of the share.</summary>
    public string Id { get; private init; } = string.Empty;

    /// <summary>Its address at the owner.</summary>
    public string Own => $"{HomeOf(Owner)}{Collection.Name}/";

    /// <summary>Its address at the other person.</summary>
    public string Link => $"{HomeOf(Other)}shared-{Id}/";

    public SubscriberClient Ledger => Host.Client.Operator.Subscriber(Owner.Subscriber);

    private string Kind => Collection.Kind == CollectionKind.Calendar ? "calendar" : "addressBook";

    /// <summary>With a calendar "family" that holds the event "a", shared and accepted.</summary>
    public static async Task<Family> NewAsync(GatewayHost host, string access = "read-write", GatewayHost? ofOther = null)
    {
        var family = new Family(host, await host.NewPhoneAsync(), await (ofOther ?? host).NewPhoneAsync(), new CollectionId(CollectionKind.Calendar, "family"));
        Assert.Equal(201, (await family.Owner.SendAsync("MKCALENDAR", family.Own)).Code);
        await family.PutAsync("a");
        return await family.ShareAsync(access);
    }

    /// <summary>Leaves about 100 KB of the owner's quota to contacts and calendars. Photos could not take it.</summary>
    public async Task FillQuotaAsync()
    {
        var note = new string('x', (int)((GatewayHost.SubscriberQuota - 100_000) / 6));
        for (var number = 0; number < 6; number++)
            Assert.Equal(201, (await Owner.PutCardAsync($"{number}.vcf", Samples.Card($"{number}", $"A\r\nNOTE:{note}"))).Code);
    }

    public static string Api(Phone phone) => $"/api/v1/subscribers/{phone.Segment}";

    public static async Task<JsonElement[]> SharesAsync(Phone phone, string side) =>
        [.. JsonSerializer.Deserialize<JsonElement>((await phone.GetAsync(Api(phone) + "/shares")).Body).GetProperty(side).EnumerateArray()];

    public async Task<Family> ShareAsync(string access)
    {
        Assert.Equal(200, (await GiveAsync(access)).Code);
        var shared = this with { Id = (await SharesAsync(Other, "received"))[^1].GetProperty("id").GetString()! };
        Assert.Equal(200, (await shared.AnswerAsync("""{"state":"accepted"}""")).Code);
        return shared;
    }

    public Task<Answer> GiveAsync(string access, string? with = null) => Owner.SendAsync(
        "PUT", Api(Owner) + "/shares/given", JsonSerializer.Serialize(new { kind = Kind, collection = Collection.Name, with = with ?? Other.Subscriber.Value, access }), Json);

    public async Task EndAsync() => Assert.Equal(
        200, (await Owner.SendAsync("DELETE", $"{Api(Owner)}/shares/given?kind={Kind}&collection={Collection.Name}&with={Other.Segment}")).Code);

    public Task<Answer> AnswerAsync(string json) => Other.SendAsync("POST", $"{Api(Other)}/shares/received/{Id}", json, Json);

    /// <summary>The owner stores an event.</summary>
    public async Task PutAsync(string uid, string more = "") => Assert.InRange((await Owner.PutEventAsync($"{Own}{uid}.ics", Samples.Event(uid, more: more))).Code, 201, 204);

    public string HomeOf(Phone phone) => $"/dav/{(Collection.Kind == CollectionKind.Calendar ? "calendars" : "addressbooks")}/{phone.Segment}/";

    public async Task<bool> IsListedAsync() => (await Other.PropfindAsync(HomeOf(Other), 1, "<resourcetype/>")).Hrefs.Contains(Link);

    /// <summary>The names of the items that somebody is shown.</summary>
    public static async Task<string> NamesAsync(Phone phone, string address) =>
        string.Join(' ', (await phone.PropfindAsync(address, 1, "<getetag/>")).Hrefs.Skip(1).Select(href => href[address.Length..]));

    public async Task<long> SequenceAsync() => (await Ledger.GetInfoAsync(ReadConsistency.Linearizable, CancellationToken.None)).Sequence;

    public Task<RestoreResult> RestoreAsync(long sequence) => Ledger.RestoreAsync(new RestoreRequest { Sequence = sequence }, CancellationToken.None);
}
