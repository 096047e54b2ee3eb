using OrleansPim.Contracts.Identity;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.Rfc6638Scheduling;

/// <summary>Goal: a PUT or DELETE of a CalDAV client invites, replies and cancels (RFC 6638 section 3). Method: HTTP requests of several subscribers.</summary>
[Collection(nameof(SchedulingHostTests))]
public sealed class InvitationTests(SchedulingHost world)
{
    private const string Match = "If-Schedule-Tag-Match";
    private const string Delivered = "SCHEDULE-STATUS=1.2";

    [Fact]
    public async Task Invitation_arrives_the_reply_comes_back_and_a_deletion_cancels()
    {
        var (ann, ben) = await world.NewPairAsync();

        var put = await ann.PutAsync("m", ann.Meeting("m", [ben.Address]));
        Assert.Equal((201, put.ETag), (put.Code, put.Headers["Schedule-Tag"]));
        var invitation = await ben.AwaitAsync("UID:m");
        Assert.NotNull(invitation.ScheduleTag);
        await ben.AwaitAsync("METHOD:REQUEST", ben.Inbox);
        await ann.AwaitAsync(Delivered);

        (await ben.Phone.PutEventAsync(invitation.Href, invitation.Answered(ben, "ACCEPTED"), (Match, invitation.ScheduleTag))).EnsureSuccess();
        var answered = await ann.AwaitAsync("PARTSTAT=ACCEPTED");
        await ann.AwaitAsync("METHOD:REPLY", ann.Inbox);
        Assert.Equal(put.ETag, answered.ScheduleTag);
        Assert.NotEqual(put.ETag, answered.ETag);
        var property = await ann.Phone.PropfindAsync(answered.Href, 0, Person.Properties("schedule-tag"));
        Assert.Equal(put.ETag, property.Property(answered.Href, Person.CalDav + "schedule-tag")!.Value);

        Assert.Equal(204, (await ann.Phone.SendAsync("DELETE", answered.Href, (string?)null, (Match, put.ETag!))).Code);
        await ben.AwaitAsync("STATUS:CANCELLED");
    }

    [Theory, InlineData(10), InlineData(20_000)]
    public async Task Put_under_the_schedule_tag_keeps_a_reply_and_returns_no_ETag(int padding)
    {
        var (ann, ben) = await world.NewPairAsync();
        var meeting = ann.Meeting("m", [ben.Address], $"DESCRIPTION:{new string('x', padding)}\r\n");
        var first = await ann.PutAsync("m", meeting);
        var invitation = await ben.AwaitAsync("UID:m");
        await ben.Phone.PutEventAsync(invitation.Href, invitation.Answered(ben, "ACCEPTED"));
        await ann.AwaitAsync("PARTSTAT=ACCEPTED");
        var edited = meeting.Replace("DURATION", "CATEGORIES:work\r\nDURATION", StringComparison.Ordinal);

        var second = await ann.PutAsync("m", edited, (Match, first.ETag!));

        var stored = await ann.AwaitAsync("CATEGORIES:work");
        Assert.Equal((204, null, stored.ScheduleTag), (second.Code, second.ETag, second.Headers["Schedule-Tag"]));
        Assert.Contains("PARTSTAT=ACCEPTED", stored.LineOf(ben.Address), StringComparison.Ordinal);
        foreach (var stale in (string[])[first.ETag!, "\"unknown\""])
        {
            Assert.Equal(412, (await ann.PutAsync("m", meeting, (Match, stale))).Code);
            Assert.Equal(412, (await ann.Phone.SendAsync("DELETE", stored.Href, (string?)null, (Match, stale))).Code);
        }
    }

    [Fact]
    public async Task Event_without_an_organizer_has_no_schedule_tag_and_an_empty_condition_passes()
    {
        var ann = await world.NewPersonAsync();

        var put = await ann.PutAsync("m", Samples.Event("m"), (Match, ""));

        Assert.Equal((201, false), (put.Code, put.Headers.ContainsKey("Schedule-Tag")));
        Assert.Equal((put.ETag, null), (await ann.ReadAsync()).Select(copy => (copy.ETag, copy.ScheduleTag)).Single());
    }

    [Fact]
    public async Task Forced_request_and_reply_are_sent_again_and_the_parameter_is_not_stored()
    {
        var (ann, ben) = await world.NewPairAsync();
        await ann.PutAsync("m", ann.Meeting("m", [ben.Address]));
        await ben.Phone.SendAsync("DELETE", (await ben.AwaitAsync("UID:m")).Href);

        await ForceAsync(ann, await ann.AwaitAsync(Delivered), "ATTENDEE", "REQUEST");
        var invitation = await ben.AwaitAsync("UID:m");
        await ben.Phone.PutEventAsync(invitation.Href, invitation.Answered(ben, "ACCEPTED"), ("Schedule-Reply", "F"));
        await ForceAsync(ben, await ben.AwaitAsync("UID:m"), "ORGANIZER", "REPLY");

        await ann.AwaitAsync("PARTSTAT=ACCEPTED");

        static async Task ForceAsync(Person sender, Copy copy, string line, string method)
        {
            var forced = copy.Text.Replace($"\n{line}", $"\n{line};SCHEDULE-FORCE-SEND={method}", StringComparison.Ordinal);
            Assert.Null((await sender.Phone.PutEventAsync(copy.Href, forced)).EnsureSuccess().ETag);
            Assert.False((await sender.AwaitAsync("UID:m")).Has("FORCE-SEND"));
        }
    }

    [Fact]
    public async Task Guest_of_one_occurrence_gets_only_that_one_and_another_guest_declines_one()
    {
        var ((ann, ben), cem) = (await world.NewPairAsync(), await world.NewPersonAsync());
        await cem.AddContactAsync(ann);
        var second = $"END:VEVENT\r\nBEGIN:VEVENT\r\nUID:m\r\nDTSTAMP:20260101T000000Z\r\nRECURRENCE-ID:20990106T090000Z\r\nDTSTART:20990106T110000Z\r\n"
            + $"ORGANIZER:mailto:{ann.Address}\r\nATTENDEE:mailto:{ben.Address}\r\nATTENDEE:mailto:{cem.Address}\r\n";

        (await ann.PutAsync("m", ann.Meeting("m", [ben.Address], "RRULE:FREQ=DAILY;COUNT=5\r\n" + second))).EnsureSuccess();

        Assert.False((await cem.AwaitAsync("RECURRENCE-ID:20990106T090000Z")).Has("RRULE"));
        var series = await ben.AwaitAsync("RRULE");
        var withoutOne = series.Text.Replace("RRULE", "EXDATE:20990108T090000Z\r\nRRULE", StringComparison.Ordinal);
        (await ben.Phone.PutEventAsync(series.Href, withoutOne)).EnsureSuccess();
        var answered = await ann.AwaitAsync("RECURRENCE-ID:20990108T090000Z");
        Assert.Single(answered.Text.Split("\r\n"), line => line.Contains("PARTSTAT=DECLINED", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Guests_deletion_declines_unless_the_client_forbids_a_reply()
    {
        var (ann, ben) = await world.NewPairAsync();
        foreach (var (uid, reply) in ((string, string)[])[("quiet", "F"), ("loud", "T")])
        {
            await ann.PutAsync(uid, ann.Meeting(uid, [ben.Address]));
            var invitation = await ben.AwaitAsync($"UID:{uid}");
            await ben.Phone.PutEventAsync(invitation.Href, invitation.Answered(ben, "ACCEPTED"));
            Assert.Equal(204, (await ben.Phone.SendAsync("DELETE", invitation.Href, (string?)null, ("Schedule-Reply", reply))).Code);
        }

        Assert.True((await ann.AwaitAsync("PARTSTAT=DECLINED")).Has("UID:loud"));
        Assert.True((await ann.AwaitAsync("UID:quiet")).Has("PARTSTAT=ACCEPTED"));
    }

    [Theory, InlineData("read-write"), InlineData("read-write-except-private")]
    public async Task Change_through_a_share_is_sent_in_the_owners_name_and_keeps_alarms_and_replies(string access)
    {
        var ((ann, ben), cem) = (await world.NewPairAsync(), await world.NewPersonAsync());
        var href = (await new Family(world.Host, ann.Phone, cem.Phone, CollectionId.Calendar).ShareAsync(access)).Link + "m.ics";
        var meeting = ann.Meeting("m", [ben.Address]);
        (await cem.Phone.PutEventAsync(href, meeting)).EnsureSuccess();
        var invitation = await ben.AwaitAsync($"ORGANIZER:mailto:{ann.Address}");
        var alarm = "BEGIN:VALARM\r\nACTION:DISPLAY\r\nDESCRIPTION:Go\r\nTRIGGER:-PT5M\r\nEND:VALARM\r\n";
        var tag = (await ann.PutAsync("m", ann.Meeting("m", [ben.Address], alarm))).Headers["Schedule-Tag"];
        await ben.Phone.PutEventAsync(invitation.Href, invitation.Answered(ben, "ACCEPTED"));
        await ann.AwaitAsync("PARTSTAT=ACCEPTED");
        Assert.Equal(tag, (await cem.Phone.GetAsync(href)).Headers["Schedule-Tag"]);

        var put = await cem.Phone.PutEventAsync(href, ann.Meeting("m", [ben.Address], "LOCATION:Roof\r\n"), (Match, tag));

        var stored = await ann.AwaitAsync("LOCATION:Roof");
        Assert.Equal((204, null, stored.ScheduleTag), (put.Code, put.ETag, put.Headers["Schedule-Tag"]));
        Assert.True(stored.Has("TRIGGER:-PT5M") && stored.Has("PARTSTAT=ACCEPTED"), stored.Text);
        await ben.AwaitAsync("LOCATION:Roof");
        Assert.Equal(412, (await cem.Phone.PutEventAsync(href, meeting, (Match, tag))).Code);
        Assert.Equal(412, (await cem.Phone.SendAsync("DELETE", href, (string?)null, (Match, tag))).Code);
        Assert.Equal(204, (await cem.Phone.SendAsync("DELETE", href, (string?)null, (Match, stored.ScheduleTag!))).Code);
        await ben.AwaitAsync("STATUS:CANCELLED");
    }

    [Fact]
    public async Task Share_compares_the_schedule_tag_with_the_ETag_of_an_item_that_has_none()
    {
        var (ann, cem) = (await world.NewPersonAsync(), await world.NewPersonAsync());
        var href = (await new Family(world.Host, ann.Phone, cem.Phone, CollectionId.Calendar).ShareAsync("read-write")).Link + "m.ics";
        var tag = (await cem.Phone.PutEventAsync(href, Samples.Event("m"))).ETag!;
        var changed = Samples.Event("m", more: "LOCATION:Roof\r\n");

        Assert.Equal(204, (await cem.Phone.PutEventAsync(href, changed, (Match, tag))).Code);
        Assert.Equal(412, (await cem.Phone.PutEventAsync(href, changed, (Match, tag))).Code);
    }

    [Fact]
    public async Task Reader_of_a_confidential_event_gets_no_schedule_tag()
    {
        var (ann, cem) = (await world.NewPersonAsync(), await world.NewPersonAsync());
        var family = await new Family(world.Host, ann.Phone, cem.Phone, CollectionId.Calendar).ShareAsync("read");

        Assert.Contains("Schedule-Tag", (await ann.PutAsync("m", ann.Meeting("m", [], "CLASS:CONFIDENTIAL\r\n"))).Headers);

        Assert.Null(Assert.Single(await cem.ReadAsync(family.Link)).ScheduleTag);
    }

    [Fact]
    public async Task Forged_organizer_is_stored_and_sends_nothing()
    {
        var ((ann, ben), eve) = (await world.NewPairAsync(), await world.NewPersonAsync());

        Assert.Equal(201, (await eve.PutAsync("m", ann.Meeting("m", [ben.Address]))).Code);

        await eve.AssertSentNothingAsync(ben);
        Assert.Empty(await ben.ReadAsync());
    }

    [Fact]
    public async Task Changed_or_mixed_organizers_are_refused_with_their_precondition()
    {
        var (ann, ben) = await world.NewPairAsync();
        await ann.PutAsync("m", ann.Meeting("m", [ben.Address]));
        var invitation = await ben.AwaitAsync("UID:m");
        var other = "RRULE:FREQ=DAILY\r\nEND:VEVENT\r\nBEGIN:VEVENT\r\nUID:n\r\nRECURRENCE-ID:20990106T090000Z\r\nDTSTART:20990106T110000Z\r\n"
            + $"ORGANIZER:mailto:{ben.Address}\r\n";

        var taken = await ben.Phone.PutEventAsync(invitation.Href, ben.Meeting("m", [ann.Address]));
        var mixed = await ann.PutAsync("n", ann.Meeting("n", [ben.Address], other));

        Assert.Equal((403, "allowed-attendee-scheduling-object-change"), (taken.Code, taken.Preconditions.Single()));
        Assert.Equal((403, "same-organizer-in-all-components"), (mixed.Code, mixed.Preconditions.Single()));
        Assert.Equal(invitation, Assert.Single(await ben.ReadAsync()));
    }

    [Fact]
    public async Task Event_with_5000_guests_is_stored_and_each_guest_gets_a_status_but_no_message()
    {
        var (ann, ben) = await world.NewPairAsync();

        var put = await ann.PutAsync("m", ann.Meeting("m", [ben.Address, .. Enumerable.Range(1, 4_999).Select(number => $"g{number}@example.org")]));

        Assert.Equal(201, put.Code);
        Assert.Equal(5_000, (await ann.AwaitAsync("SCHEDULE-STATUS")).Text.Split("SCHEDULE-STATUS=5.3").Length - 1);
        await ann.AssertSentNothingAsync(ben);
    }

    [Theory, InlineData("%0D%0A"), InlineData("\\n")]
    public async Task Address_with_a_line_break_gets_a_status_and_the_other_guest_is_invited(string lineBreak)
    {
        var (ann, ben) = await world.NewPairAsync();
        var address = $"a@example.org{lineBreak}Bcc:b@example.org";

        Assert.Equal(201, (await ann.PutAsync("m", ann.Meeting("m", [address, ben.Address]))).Code);

        await ben.AwaitAsync("UID:m");
        Assert.Contains("SCHEDULE-STATUS=3.7", (await ann.AwaitAsync("SCHEDULE-STATUS=3.7")).LineOf(address), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Address_of_two_people_reaches_neither()
    {
        var (ann, ben) = await world.NewPairAsync();
        var twin = await world.NewPersonAsync(ben.Address);

        await ann.PutAsync("m", ann.Meeting("m", [ben.Address]));

        Assert.False((await ann.AwaitAsync("SCHEDULE-STATUS")).Has(Delivered));
        Assert.Empty((await ben.ReadAsync(ben.Inbox)).Concat(await twin.ReadAsync(twin.Inbox)));
    }
}
