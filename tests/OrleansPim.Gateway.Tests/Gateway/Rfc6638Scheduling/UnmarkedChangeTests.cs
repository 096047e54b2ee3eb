using System.Text;
using System.Text.Json;
using OrleansPim.Client;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.Rfc6638Scheduling;

/// <summary>Goal: imports, copies and moves never send, and programs send only if they ask. Method: make each change, then read the guest's inbox.</summary>
[Collection(nameof(SchedulingHostTests))]
public sealed class UnmarkedChangeTests(SchedulingHost world)
{
    private static readonly (string Name, string Value) Calendar = ("Content-Type", "text/calendar");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Import_copy_and_move_send_nothing_even_across_owners()
    {
        var ((ann, ben), cem) = (await world.NewPairAsync(), await world.NewPersonAsync());
        var link = (await new Family(world.Host, ann.Phone, cem.Phone, CollectionId.Calendar).ShareAsync("read-write")).Link;
        var (imported, other) = (ann.Meeting("imported", [ben.Address]), ann.Home + "other/");
        await ann.Phone.SendAsync("MKCALENDAR", other);
        await cem.PutAsync("moved", ann.Meeting("moved", [ben.Address]));

        (await ann.Phone.SendAsync("POST", Family.Api(ann.Phone) + "/import", imported, Calendar)).EnsureSuccess();
        (await cem.Phone.SendAsync("MOVE", cem.HrefOf("moved"), (string?)null, ("Destination", link + "moved.ics"))).EnsureSuccess();
        (await ann.Phone.SendAsync("COPY", ann.HrefOf("moved"), (string?)null, ("Destination", other + "copy.ics"))).EnsureSuccess();
        (await ann.Phone.SendAsync("MOVE", ann.HrefOf("moved"), (string?)null, ("Destination", other + "copy.ics"))).EnsureSuccess();

        await ann.AssertSentNothingAsync(ben);
    }

    [Theory, InlineData("batch", 10), InlineData("batch", 20_000), InlineData("upload", 20_000), InlineData("library", 20_000)]
    public async Task Program_sends_only_if_it_asks(string way, int padding)
    {
        var (ann, ben) = await world.NewPairAsync();

        await WriteAsync("silent", schedule: false);
        await WriteAsync("asked", schedule: true);

        await ben.AwaitAsync("UID:asked");
        Assert.Single(await ben.ReadAsync(ben.Inbox));

        async Task WriteAsync(string uid, bool schedule)
        {
            var (name, body) = ($"{uid}.ics", ann.Meeting(uid, [ben.Address], $"DESCRIPTION:{new string('x', padding)}\r\n"));
            var upload = $"{Family.Api(ann.Phone)}/content?kind=calendar&collection=calendar&name={name}&requestId={world.Host.Cluster.Ids.NextId()}";
            var write = new ItemWrite(CollectionId.Calendar, new ItemName(name), new DeviceId("phone")) { Scheduling = schedule ? new() : null };
            Assert.True(way switch
            {
                "batch" => (await ChangeAsync(ann, new { op = "put", kind = "calendar", collection = "calendar", name, body, schedule })).IsSuccess,
                "upload" => (await ann.Phone.SendAsync("PUT", upload + (schedule ? "&schedule=true" : ""), body, Calendar)).IsSuccess,
                _ => (await world.Host.Client.Operator.Subscriber(ann.Id).WriteItemAsync(write, Encoding.UTF8.GetBytes(body), Stop)).IsCommitted,
            });
        }
    }

    [Fact]
    public async Task Batch_cancels_only_if_it_asks_and_names_a_changed_organizer()
    {
        var (ann, ben) = await world.NewPairAsync();
        foreach (var uid in (string[])["silent", "asked"])
            await ann.PutAsync(uid, ann.Meeting(uid, [ben.Address]));
        var (name, body) = (Uri.UnescapeDataString((await ben.AwaitAsync("UID:asked")).Href[ben.Phone.Calendar.Length..]), ben.Meeting("asked", [ann.Address]));

        var taken = await ChangeAsync(ben, new { op = "put", kind = "calendar", collection = "calendar", name, body, schedule = true });
        var contact = await ChangeAsync(ben, new { op = "delete", kind = "addressBook", collection = "contacts", name, schedule = true });
        await ChangeAsync(ann, new { op = "delete", kind = "calendar", collection = "calendar", name = "silent.ics" });
        await ChangeAsync(ann, new { op = "delete", kind = "calendar", collection = "calendar", name = "asked.ics", schedule = true });

        Assert.Equal((403, "OrganizerChanged"), (taken.Code, JsonSerializer.Deserialize<JsonElement>(taken.Body).GetProperty("reason").GetString()));
        Assert.Equal(400, contact.Code);
        Assert.True((await ben.AwaitAsync("STATUS:CANCELLED")).Has("UID:asked"));
        Assert.False((await ben.AwaitAsync("UID:silent")).Has("STATUS:CANCELLED"));
    }

    private Task<Answer> ChangeAsync(Person person, object change) => person.Phone.SendAsync(
        "POST", Family.Api(person.Phone) + "/changes",
        JsonSerializer.Serialize(new { requestId = world.Host.Cluster.Ids.NextId(), changes = new[] { change } }), Family.Json);
}
