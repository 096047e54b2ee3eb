using System.Globalization;
using System.Xml.Linq;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;

namespace OrleansPim.Tests.Gateway.Nextcloud;

/// <summary>Goal: twenty years of daily folders fit, and cost a poll of contacts nothing. Method: a whole gateway, whose region reads are counted.</summary>
public sealed class DailyFolderTests(NextcloudHost fixture) : IClassFixture<NextcloudHost>
{
    private const string PollProperties = "<sync-token/><getctag xmlns='http://calendarserver.org/ns/'/><displayname/>";

    private static readonly XNamespace Dav = "DAV:";

    private GatewayHost Host => fixture.Gateway;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cold_poll_of_contacts_reads_only_the_head_and_no_cold_listing_lacks_a_folder()
    {
        var phone = await NewPhoneAsync(days: 7_305);
        var day = $"{phone.Files()}Camera/2026/12/31/";
        var contacts = (await phone.SyncAsync(phone.Contacts, "")).SyncToken;
        var photos = (await phone.SyncAsync(phone.Photos, "")).SyncToken;
        Assert.Equal(201, (await phone.SendAsync("PUT", day + "a.jpg", "photo")).Code);
        var rootTag = await ReadTagAsync(phone, phone.Files());

        Assert.Equal(["heads"], await ReadColdAsync(phone, () => phone.PropfindAsync($"/dav/addressbooks/{phone.Segment}/", 1, PollProperties)));
        Assert.Equal(["heads"], await ReadColdAsync(phone, () => phone.PropfindAsync(phone.Contacts, 0, PollProperties)));
        Assert.Equal(["heads"], await ReadColdAsync(phone, () => phone.SyncAsync(phone.Contacts, contacts)));

        await Host.UnloadAsync(phone.Subscriber);
        Assert.Equal([day, day + "a.jpg"], (await phone.PropfindAsync(day, 1, "<getetag/>")).Hrefs);
        await Host.UnloadAsync(phone.Subscriber);
        Assert.Equal(1 + 31, (await phone.PropfindAsync($"{phone.Files()}Camera/2026/12", 1, "<getetag/>")).Hrefs.Count);
        await Host.UnloadAsync(phone.Subscriber);
        Assert.Equal([phone.Photos + "Camera/"], (await phone.SyncAsync(phone.Photos, photos)).Hrefs);
        await Host.UnloadAsync(phone.Subscriber);
        Assert.Equal(rootTag, await ReadTagAsync(phone, phone.Files()));
        await Host.UnloadAsync(phone.Subscriber);
        Assert.Equal(4 + 1 + 20 + 240 + 7_305, (await Host.Client.Operator.Subscriber(phone.Subscriber).GetCollectionsAsync(Stop)).Count);
    }

    [Fact]
    public async Task Folder_whose_name_sorts_between_another_and_its_subfolders_is_not_one_of_them()
    {
        var phone = await NewPhoneAsync(days: 200);
        foreach (var name in (string[])["Camera 2", "Camera 2/inner", "Camera0"])
            Assert.Equal(201, (await phone.SendAsync("MKCOL", phone.Files() + Uri.EscapeDataString(name).Replace("%2F", "/", StringComparison.Ordinal))).Code);
        var tag = await ReadTagAsync(phone, phone.Files() + "Camera/");

        await phone.SendAsync("PUT", phone.Files() + "Camera%202/inner/a.jpg", "photo");
        Assert.Equal(tag, await ReadTagAsync(phone, phone.Files() + "Camera/"));
        Assert.Equal(204, (await phone.SendAsync("DELETE", phone.Files() + "Camera/")).Code);

        var left = await Host.Client.Operator.Subscriber(phone.Subscriber).GetCollectionsAsync(Stop);
        Assert.Equal(["", "Camera 2", "Camera 2/inner", "Camera0"], left.Where(one => one.Id.Kind == CollectionKind.Photos).Select(one => one.Id.Name));
    }

    [Fact]
    public async Task Contacts_are_not_told_that_photos_in_subfolders_have_taken_their_room()
    {
        var phone = await NewPhoneAsync(days: 400);
        var video = new ByteArrayContent(NextcloudHost.Bytes((int)NextcloudHost.Quota - 1_000));
        (await phone.SendAsync("PUT", phone.Files() + "Camera/2007/01/01/a.mp4", video)).EnsureSuccess();
        await Host.UnloadAsync(phone.Subscriber);

        var answer = await phone.PropfindAsync(phone.Contacts, 0, "<quota-available-bytes/>");

        Assert.Equal(404, answer.PropertyStatus(answer.Hrefs[0], Dav + "quota-available-bytes"));
        (await phone.PutEventAsync(phone.Calendar + "a.ics", Samples.Event("a", more: $"DESCRIPTION:{new string('x', 20_000)}\r\n"))).EnsureSuccess();
    }

    private static async Task<string> ReadTagAsync(Phone phone, string folder) =>
        (await phone.PropfindAsync(folder, 0, "<getetag/>")).Property(folder, Dav + "getetag")!.Value;

    /// <summary>Returns the kinds of the subscriber's blobs that a request reads while the subscriber is not in memory.</summary>
    private async Task<List<string>> ReadColdAsync(Phone phone, Func<Task<Answer>> send)
    {
        var kinds = new System.Collections.Concurrent.ConcurrentBag<string>();
        await Host.UnloadAsync(phone.Subscriber);
        foreach (var region in Host.Cluster.Faults)
            region.FailsRead = key => Note(key.Value);
        (await send()).EnsureSuccess();
        foreach (var region in Host.Cluster.Faults)
            region.FailsRead = null;

        // A silo that has kept the head reads nothing.
        return [.. kinds.Append("heads").Distinct()];

        bool Note(string key)
        {
            if (key.Contains(phone.Subscriber.Value, StringComparison.Ordinal))
                kinds.Add(key.Split('/')[0]);
            return false;
        }
    }

    private async Task<Phone> NewPhoneAsync(int days)
    {
        var phone = await Host.NewPhoneAsync();
        var paths =
            from number in Enumerable.Range(0, days)
            from format in (string[])["'Camera'", "'Camera'/yyyy", "'Camera'/yyyy/MM", "'Camera'/yyyy/MM/dd"]
            select new DateOnly(2007, 1, 1).AddDays(number).ToString(format, CultureInfo.InvariantCulture);
        var creations = paths.Distinct().Select(path => new CreateCollection { Collection = CollectionId.Photos with { Name = path } });
        foreach (var batch in creations.Chunk(ChangeRequest.MaximumChanges))
            Assert.Null((await Host.Client.Operator.Subscriber(phone.Subscriber).ChangeAsync(DeviceId.Administration, batch, Stop)).Refusal);
        return phone;
    }
}
