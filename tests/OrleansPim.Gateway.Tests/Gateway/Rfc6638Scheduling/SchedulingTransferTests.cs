using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.Rfc6638Scheduling;

/// <summary>Goal: COPY and MOVE check and return the schedule tag (RFC 6638 sections 3.2.10 and 8.3). Method: transfer an event that has guests.</summary>
[Collection(nameof(SchedulingHostTests))]
public sealed class SchedulingTransferTests(SchedulingHost world)
{
    private const string Match = "If-Schedule-Tag-Match";

    [Theory, InlineData("COPY", false), InlineData("MOVE", false), InlineData("COPY", true), InlineData("MOVE", true)]
    public async Task Transfer_needs_the_present_schedule_tag_and_returns_that_of_the_destination(string method, bool isIntoShare)
    {
        var (ann, ben) = await world.NewPairAsync();
        var other = isIntoShare
            ? (await new Family(world.Host, (await world.NewPersonAsync()).Phone, ann.Phone, CollectionId.Calendar).ShareAsync("read-write")).Link
            : await NewCalendarAsync(ann);
        var stale = (await ann.PutAsync("m", ann.Meeting("m", []))).Headers["Schedule-Tag"];
        await ann.PutAsync("m", ann.Meeting("m", [ben.Address]));
        var stored = await ann.AwaitAsync("SCHEDULE-STATUS=1.2");

        Assert.Equal(412, (await TransferAsync(ann, method, stored.Href, other + "m.ics", (Match, stale))).Code);
        var answer = await TransferAsync(ann, method, stored.Href, other + "m.ics", (Match, stored.ScheduleTag!));

        var arrived = Assert.Single(await ann.ReadAsync(other));
        Assert.Equal((201, arrived.ScheduleTag), (answer.Code, answer.Headers.GetValueOrDefault("Schedule-Tag")));
        Assert.True(isIntoShare || arrived.ScheduleTag is not null);
    }

    [Fact]
    public async Task Moved_event_gets_its_replies_and_its_deletion_cancels()
    {
        var (ann, ben) = await world.NewPairAsync();
        var other = await NewCalendarAsync(ann);
        await ann.PutAsync("m", ann.Meeting("m", [ben.Address]));
        var invitation = await ben.AwaitAsync("UID:m");

        var moved = await TransferAsync(ann, "MOVE", ann.HrefOf("m"), other + "m.ics");

        await ben.Phone.PutEventAsync(invitation.Href, invitation.Answered(ben, "ACCEPTED"));
        var answered = await ann.AwaitAsync("PARTSTAT=ACCEPTED", other);
        Assert.Equal(204, (await ann.Phone.SendAsync("DELETE", answered.Href, (string?)null, (Match, moved.Headers["Schedule-Tag"]))).Code);
        await ben.AwaitAsync("STATUS:CANCELLED");
    }

    [Theory, InlineData("COPY"), InlineData("MOVE")]
    public async Task Calendar_cannot_take_the_place_of_a_box(string method)
    {
        var ann = await world.NewPersonAsync();
        var other = await NewCalendarAsync(ann);

        foreach (var box in (string[])[ann.Inbox, ann.Outbox])
            Assert.Equal(403, (await TransferAsync(ann, method, other, box)).Code);

        Assert.Contains("schedule-inbox", (await ann.Phone.PropfindAsync(ann.Inbox, 0, "<resourcetype/>")).Text, StringComparison.Ordinal);
    }

    private static async Task<string> NewCalendarAsync(Person person)
    {
        (await person.Phone.SendAsync("MKCALENDAR", person.Home + "other/")).EnsureSuccess();
        return person.Home + "other/";
    }

    private static Task<Answer> TransferAsync(Person person, string method, string source, string destination, params (string, string)[] headers) =>
        person.Phone.SendAsync(method, source, (string?)null, [("Destination", destination), .. headers]);
}
