using System.Text;
using System.Text.Json.Nodes;
using OrleansPim.Client;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.Rfc6638Scheduling;

/// <summary>Goal: an app handles invitations without editing iCalendar text. Method: the JSON API and the library, against organizers on CalDAV.</summary>
[Collection(nameof(SchedulingHostTests))]
public sealed class JsonInvitationTests(SchedulingHost world)
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData("accepted", 1), InlineData("declined", 0)]
    public async Task A_strangers_invitation_is_listed_and_answered_once(string answer, int stored)
    {
        var (ann, ben) = (await world.NewPersonAsync(), await world.NewPersonAsync());
        var waiting = await InviteAsync(ann, ben, "m");
        var (path, reply) = ($"invitations/waiting/{waiting["id"]}", new { requestId = Guid.NewGuid(), answer });

        var first = (await ben.Phone.PostJsonAsync(path, reply)).Ok();

        Assert.Equal($"{ann.Address} Meeting m", $"{waiting["sender"]} {waiting["event"]!["title"]}");
        Assert.Equal($"{first["name"]}", $"{(await ben.Phone.PostJsonAsync(path, reply)).Ok()["name"]}");
        Assert.Equal("404 ItemMissing", (await ben.Phone.PostJsonAsync(path, reply with { answer = "tentative" })).Problem());
        await ann.AwaitAsync($"PARTSTAT={answer.ToUpperInvariant()}");
        Assert.Equal(stored, (await ben.ReadAsync()).Count);
        Assert.Empty((await ben.Phone.ReadJsonAsync("invitations")).All("waiting"));
    }

    [Fact]
    public async Task An_invitation_is_announced_discarded_sent_again_and_blocked()
    {
        var (ann, ben) = (await world.NewPersonAsync(), await world.NewPersonAsync());
        using var http = Phone.NewClient(world.Host.Address, ben.Id.Value, ben.Phone.Password);
        using var events = new StreamReader(await http.GetStreamAsync(new Uri(ben.Phone.Api("events"), UriKind.Relative), Stop));
        var waiting = await InviteAsync(ann, ben, "m");
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2), TimeProvider.System);
        while (await events.ReadLineAsync(patience.Token) is var line && line != "event: invitations")
            Assert.NotNull(line);

        Assert.Empty((await ben.Phone.SendAsync("DELETE", ben.Phone.Api($"invitations/waiting/{waiting["id"]}"))).Ok().All("waiting"));
        (await ann.Phone.PostJsonAsync("invitations/resend", new { requestId = Guid.NewGuid(), uid = "m" })).Ok();
        await AwaitWaitingAsync(ben);
        var blocked = (await ben.Phone.SendAsync("PUT", ben.Phone.Api($"invitations/blocked?sender={ann.Address}"))).Ok();

        Assert.Equal((0, ann.Address), (blocked.All("waiting").Count, $"{blocked.All("blockedSenders").Single()}"));
        Assert.Empty((await ben.Phone.SendAsync("DELETE", ben.Phone.Api($"invitations/blocked?sender={ann.Address}"))).Ok().All("blockedSenders"));
        Assert.Equal(400, (await ben.Phone.SendAsync("PUT", ben.Phone.Api("invitations/blocked?sender=nobody"))).Code);
        Assert.True((bool)(await ann.Phone.SendJsonAsync("PATCH", "invitations", new { sendsNothing = true })).Ok()["sendsNothing"]!);
        Assert.Equal(403, (await ann.Phone.PostJsonAsync("invitations/resend", new { requestId = Guid.NewGuid(), uid = "m" })).Code);
    }

    [Fact]
    public async Task One_instance_is_answered_only_for_the_version_that_the_guest_has_seen()
    {
        var (ann, ben) = await world.NewPairAsync();
        await ann.PutAsync("m", ann.Meeting("m", [ben.Address], "RRULE:FREQ=DAILY;COUNT=3\r\n"));
        await ben.AwaitAsync("UID:m");
        const string Range = "occurrences?collection=calendar&start=2099-01-01T00:00:00Z&end=2099-02-01T00:00:00Z";
        var second = (await ben.Phone.ReadJsonAsync(Range)).All("occurrences")[1];
        var reply = new
        {
            requestId = Guid.NewGuid(),
            collection = "calendar",
            name = $"{second["name"]}",
            answer = "declined",
            instance = $"{second["instance"]}",
            ifMatch = $"{second["eTag"]}",
        };

        Assert.Equal(412, (await ben.Phone.PostJsonAsync("invitations/answer", reply with { ifMatch = new string('1', ETag.Length) })).Code);
        Assert.Equal(400, (await ben.Phone.PostJsonAsync("invitations/answer", reply with { instance = "20990201T090000" })).Code);
        Assert.Equal(400, (await ben.Phone.PostJsonAsync("invitations/answer", reply with { answer = "needsAction" })).Code);
        (await ben.Phone.PostJsonAsync("invitations/answer", reply)).Ok();
        await ann.AwaitAsync("PARTSTAT=DECLINED");
        (await ben.Phone.PostJsonAsync("invitations/answer", reply)).Ok();

        var answers = (await ann.Phone.ReadJsonAsync(Range)).All("occurrences").Select(one => $"{one["event"]!.All("guests").Single()["answer"]}");
        Assert.Equal(["needsAction", "declined", "needsAction"], answers);
    }

    [Fact]
    public async Task A_recipient_answers_for_the_owner_only_with_the_right_to_write()
    {
        var ((ann, ben), cat) = (await world.NewPairAsync(), await world.NewPersonAsync());
        await ann.PutAsync("m", ann.Meeting("m", [ben.Address]));
        var name = Uri.UnescapeDataString((await ben.AwaitAsync("UID:m")).Href.Split('/')[^1]);
        var family = await new Family(world.Host, ben.Phone, cat.Phone, CollectionId.Calendar).ShareAsync("read");
        var reply = new { requestId = Guid.NewGuid(), collection = $"shared-{family.Id}", name, answer = "tentative" };

        Assert.Equal(403, (await cat.Phone.PostJsonAsync("invitations/answer", reply)).Code);
        (await family.GiveAsync("read-write")).Ok();
        (await cat.Phone.PostJsonAsync("invitations/answer", reply)).Ok();

        Assert.Contains("PARTSTAT=TENTATIVE", (await ann.AwaitAsync("TENTATIVE")).LineOf(ben.Address), StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_edit_under_the_ETag_of_the_last_write_takes_effect_once_and_an_older_ETag_is_refused(bool isRepeated)
    {
        var (ann, ben) = await world.NewPairAsync();
        var library = world.Host.Client.Operator.Subscriber(ann.Id);
        var write = new ItemWrite(CollectionId.Calendar, new ItemName("m.ics"), new DeviceId("phone")) { Scheduling = SchedulingIntent.Default };
        byte[] Body(string place) => Encoding.UTF8.GetBytes(ann.Meeting("m", [ben.Address], $"LOCATION:{place}\r\n"));
        var tag = (await library.WriteItemAsync(write, Body("Here"), Stop)).Outcomes[0].ETag;
        await ann.AwaitAsync("SCHEDULE-STATUS=1.2");
        var put = ItemFormat.ToPut(write.Collection, write.Name, Body("There")) with { IfMatch = tag, Scheduling = SchedulingIntent.Default };
        var request = new ChangeRequest { RequestId = new RequestId(Guid.NewGuid()), Device = write.Device, Changes = [put], IsRepeated = isRepeated };

        var unmarked = await library.ChangeAsync(write.Device, [put with { Scheduling = null }], Stop);
        var first = await library.ChangeAsync(request, Stop);
        var retry = await library.ChangeAsync(request with { IsRepeated = true }, Stop);
        var outdated = await library.WriteItemAsync(write with { IfMatch = tag }, Body("Elsewhere"), Stop);

        Assert.Equal((true, first.Sequence), (first.IsCommitted, retry.Sequence));
        Assert.All([unmarked, outdated], result => Assert.Equal(RefusalReason.PreconditionFailed, result.Refusal?.Reason));
    }

    private static async Task<JsonNode> InviteAsync(Person organizer, Person guest, string uid)
    {
        (await organizer.PutAsync(uid, organizer.Meeting(uid, [guest.Address]))).EnsureSuccess();
        return await AwaitWaitingAsync(guest);
    }

    private static async Task<JsonNode> AwaitWaitingAsync(Person guest)
    {
        List<JsonNode> waiting = [];
        await Eventually.HoldsAsync(
            "an invitation waits", async () => (waiting = (await guest.Phone.ReadJsonAsync("invitations")).All("waiting")).Count > 0, () => guest.Address);
        return waiting.Single();
    }
}
