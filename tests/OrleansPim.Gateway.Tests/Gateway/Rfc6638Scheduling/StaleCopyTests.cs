using OrleansPim.Contracts.Identity;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.Rfc6638Scheduling;

/// <summary>
/// Goal: a client that knows no schedule tags erases nothing that arrived since its last sync. Method: the requests of Thunderbird, which answers a 412 by
/// offering to repeat the request without a condition.
/// </summary>
[Collection(nameof(SchedulingHostTests))]
public sealed class StaleCopyTests(SchedulingHost world)
{
    private const string Delivered = "SCHEDULE-STATUS=1.2";

    [Theory, InlineData(10), InlineData(20_000)]
    public async Task ETag_of_the_last_upload_still_matches_after_a_status_and_a_reply(int padding)
    {
        var (ann, ben) = await world.NewPairAsync();
        var meeting = ann.Meeting("m", [ben.Address], $"DESCRIPTION:{new string('x', padding)}\r\n");
        var first = await ann.PutAsync("m", meeting);
        await AcceptAsync(ben, ann);

        var second = await ann.PutAsync("m", Edited(meeting), ("If-Match", first.ETag!));

        Assert.Equal((204, null), (second.Code, second.ETag));
        Assert.Contains("PARTSTAT=ACCEPTED", (await ann.AwaitAsync("CATEGORIES")).LineOf(ben.Address), StringComparison.Ordinal);
        Assert.Equal(412, (await ann.PutAsync("m", meeting, ("If-Match", first.ETag!))).Code);
        Assert.Equal(412, (await ann.Phone.SendAsync("DELETE", ann.HrefOf("m"), (string?)null, ("If-Match", first.ETag!))).Code);
    }

    [Fact]
    public async Task Deletion_under_the_ETag_of_the_upload_cancels_after_a_status()
    {
        var (ann, ben) = await world.NewPairAsync();
        var put = await ann.PutAsync("m", ann.Meeting("m", [ben.Address]));
        await ann.AwaitAsync(Delivered);

        Assert.Equal(204, (await ann.Phone.SendAsync("DELETE", ann.HrefOf("m"), (string?)null, ("If-Match", put.ETag!))).Code);

        await ben.AwaitAsync("STATUS:CANCELLED");
    }

    [Theory, InlineData("read-write", "PUBLIC", 204), InlineData("read", "PUBLIC", 403), InlineData("read", "CONFIDENTIAL", 403)]
    public async Task ETag_of_the_upload_gives_the_recipient_of_a_share_no_further_right(string access, string secrecy, int status)
    {
        var ((ann, ben), cem) = (await world.NewPairAsync(), await world.NewPersonAsync());
        var href = (await new Family(world.Host, ann.Phone, cem.Phone, CollectionId.Calendar).ShareAsync(access)).Link + "m.ics";
        var meeting = ann.Meeting("m", [ben.Address], $"CLASS:{secrecy}\r\n");
        var first = await ann.PutAsync("m", meeting);
        await AcceptAsync(ben, ann);

        var put = await cem.Phone.PutEventAsync(href, Edited(meeting), ("If-Match", first.ETag!));

        var stored = Assert.Single(await ann.ReadAsync());
        Assert.Equal((status, status == 204, true), (put.Code, stored.Has("CATEGORIES"), stored.Has("PARTSTAT=ACCEPTED")));
        Assert.Equal(status == 204 ? 412 : 403, (await cem.Phone.SendAsync("DELETE", href, (string?)null, ("If-Match", first.ETag!))).Code);
    }

    [Fact]
    public async Task Organizers_stale_upload_without_a_condition_keeps_replies_and_statuses()
    {
        var (ann, ben) = await world.NewPairAsync();
        var meeting = ann.Meeting("m", [ben.Address, "no-address"]);
        await ann.PutAsync("m", meeting);
        await ann.AwaitAsync(Delivered);
        await AcceptAsync(ben, ann);

        var put = await ann.PutAsync("m", Edited(meeting));

        var stored = await ann.AwaitAsync("CATEGORIES");
        Assert.Equal((204, null), (put.Code, put.ETag));
        Assert.Contains("PARTSTAT=ACCEPTED", stored.LineOf(ben.Address), StringComparison.Ordinal);
        Assert.Contains("SCHEDULE-STATUS=3.7", stored.LineOf("no-address"), StringComparison.Ordinal);
    }

    [Theory, InlineData("DURATION:PT2H"), InlineData("STATUS:CANCELLED")]
    public async Task Guests_stale_upload_does_not_take_back_the_organizers_change(string change)
    {
        var (ann, ben) = await world.NewPairAsync();
        var meeting = ann.Meeting("m", [ben.Address]);
        await ann.PutAsync("m", meeting);
        var stale = await ben.AwaitAsync("UID:m");
        await ann.PutAsync("m", meeting.Replace("DURATION:PT1H", change, StringComparison.Ordinal));
        var current = await ben.AwaitAsync(change);

        var put = await ben.Phone.PutEventAsync(stale.Href, stale.Answered(ben, "TENTATIVE"));

        Assert.Equal((409, "allowed-attendee-scheduling-object-change"), (put.Code, put.Preconditions.SingleOrDefault()));
        Assert.Equal(current, (await ben.ReadAsync()).Single());
        Assert.Equal(204, (await ben.Phone.PutEventAsync(current.Href, current.Answered(ben, "TENTATIVE"))).Code);
    }

    private static string Edited(string meeting) => meeting.Replace("DURATION", "CATEGORIES:work\r\nDURATION", StringComparison.Ordinal);

    private static async Task AcceptAsync(Person guest, Person organizer)
    {
        var invitation = await guest.AwaitAsync("UID:m");
        (await guest.Phone.PutEventAsync(invitation.Href, invitation.Answered(guest, "ACCEPTED"))).EnsureSuccess();
        await organizer.AwaitAsync("PARTSTAT=ACCEPTED");
    }
}
