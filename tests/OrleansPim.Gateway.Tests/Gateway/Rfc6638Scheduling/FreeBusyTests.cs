using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.Rfc6638Scheduling;

/// <summary>Goal: busy time is complete, and goes only to those who may know it (RFC 6638 section 5). Method: POST to the outbox.</summary>
[Collection(nameof(SchedulingHostTests))]
public sealed class FreeBusyTests(SchedulingHost world)
{
    private const string Unknown = "3.7;Invalid calendar user";
    private const string Unavailable = "5.1;Service unavailable";

    [Fact]
    public async Task Busy_time_leaves_out_transparent_calendars_and_declined_or_transparent_events()
    {
        var (ann, ben) = (await world.NewPersonAsync(), await world.NewPersonAsync());
        await world.SetAsync(ben, new SetSchedulingOptions(null, SharesBusyTime: true));
        var invited = "ORGANIZER;SCHEDULE-AGENT=CLIENT:mailto:boss@example.org\r\nATTENDEE;PARTSTAT={0}:mailto:" + ben.Address + "\r\n";
        string[] kinds = ["CLASS:PRIVATE\r\n", "TRANSP:TRANSPARENT\r\n", Invited("DECLINED"), Invited("NEEDS-ACTION"), Invited("ACCEPTED")];
        foreach (var (index, more) in kinds.Index())
            (await ben.PutAsync($"e{index}", Samples.Event($"e{index}", $"2099010{index + 1}T090000Z", "DURATION:PT1H\r\n" + more))).EnsureSuccess();
        var club = ben.Home + "club/";
        await ben.Phone.SendAsync("MKCALENDAR", club);
        await ben.Phone.PutEventAsync(club + "c.ics", Samples.Event("c", "20990109T090000Z", "DURATION:PT1H\r\n"));
        Assert.Contains("20990109T090000Z/", (await AskAsync(ann, ben.Address)).Single().Data, StringComparison.Ordinal);
        var transparent = $"<schedule-calendar-transp xmlns='{Person.CalDav}'><transparent/></schedule-calendar-transp>";
        await ben.Phone.SendAsync("PROPPATCH", club, $"<propertyupdate xmlns='DAV:'><set><prop>{transparent}</prop></set></propertyupdate>");

        var (status, data) = (await AskAsync(ann, ben.Address)).Single();

        Assert.Equal("2.0;Success", status);
        Assert.Equal(
            [
                "METHOD:REPLY", "UID:query", $"ORGANIZER:mailto:{ann.Address}", $"ATTENDEE:mailto:{ben.Address}",
                "FREEBUSY;FBTYPE=BUSY:20990101T090000Z/20990101T100000Z", "FREEBUSY;FBTYPE=BUSY:20990105T090000Z/20990105T100000Z",
                "FREEBUSY;FBTYPE=BUSY-TENTATIVE:20990104T090000Z/20990104T100000Z",
            ],
            data!.Split("\r\n").Where(line => line.Split(':', ';')[0] is not ("" or "BEGIN" or "END" or "VERSION" or "PRODID" or ['D', 'T', ..])));

        string Invited(string answer) => invited.Replace("{0}", answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unwilling_person_looks_like_an_unknown_one_and_only_the_persons_own_share_counts()
    {
        var (ann, ben) = (await world.NewPersonAsync(), await world.NewPersonAsync());
        var family = await new Family(world.Host, ann.Phone, ben.Phone, CollectionId.Calendar).ShareAsync("read");

        Assert.Equal(
            [(Unknown, null), (Unknown, null), (Unknown, null)], await AskAsync(ann, ben.Address, "nobody@example.net", "a@example.net%0D%0AX:<y>"));
        Assert.All(await AskAsync(ben, ann.Address, ben.Address), result => Assert.Equal("2.0;Success", result.Status));
        await family.EndAsync();
        Assert.Equal([(Unknown, null)], await AskAsync(ben, ann.Address));
    }

    [Fact]
    public async Task Only_an_accepted_calendar_share_reveals_busy_time_and_only_its_own()
    {
        var (ann, ben, cem) = (await world.NewPersonAsync(), await world.NewPersonAsync(), await world.NewPersonAsync());
        var club = new Family(world.Host, ann.Phone, ben.Phone, new CollectionId(CollectionKind.Calendar, "club"));
        await ann.Phone.SendAsync("MKCALENDAR", club.Own);
        (await ann.Phone.PutEventAsync(club.Own + "c.ics", Samples.Event("c", "20990109T090000Z", "DURATION:PT1H\r\n"))).EnsureSuccess();
        (await ann.PutAsync("a", Samples.Event("a", Person.Start, "DURATION:PT1H\r\n"))).EnsureSuccess();
        await new Family(world.Host, ann.Phone, cem.Phone, CollectionId.Contacts).ShareAsync("read");
        Assert.Equal([(Unknown, null)], await AskAsync(cem, ann.Address));
        (await club.GiveAsync("read")).EnsureSuccess();
        Assert.Equal([(Unknown, null)], await AskAsync(ben, ann.Address));

        await club.ShareAsync("read");

        var data = (await AskAsync(ben, ann.Address)).Single().Data;
        Assert.Contains("20990109T090000Z/", data, StringComparison.Ordinal);
        Assert.DoesNotContain(Person.Start, data, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Search_beyond_the_subscribers_share_is_refused()
    {
        var (ann, ben) = (await world.NewPersonAsync(), await world.NewPersonAsync());
        var searches = world.Host.Services.GetRequiredService<GatewayLimits>().BusySearches;
        using (searches.Reserve(LimitHolder.Of(ann.Id), 6))
        {
            var refused = await PostAsync(ann, Request(ann, [ann.Address]));
            Assert.Equal((429, "busy_searches"), (refused.Code, refused.Headers["Pim-Limit"]));
            await AskAsync(ben, ben.Address);
        }

        await AskAsync(ann, ann.Address);
    }

    [Fact]
    public async Task Unreadable_or_incomplete_calendar_is_unavailable_and_never_free()
    {
        var (ann, lost, restless) = (await world.NewPersonAsync(), await world.NewPersonAsync(), await world.NewPersonAsync());
        foreach (var person in (Person[])[lost, restless])
            await world.SetAsync(person, new SetSchedulingOptions(null, SharesBusyTime: true));
        await lost.PutAsync("a", Samples.Event("a", Person.Start, $"DURATION:PT1H\r\nDESCRIPTION:{new string('x', 20_000)}\r\n"));
        await restless.PutAsync("a", Samples.Event("a", Person.Start, "DURATION:PT1S\r\nRRULE:FREQ=SECONDLY;INTERVAL=2\r\n"));
        await AskAsync(ann, lost.Address);
        await world.Host.UnloadAsync(lost.Id);
        foreach (var region in world.Host.Cluster.Faults)
            region.FailsRead = key => key.Value.Contains(lost.Id.Value, StringComparison.Ordinal) && !key.Value.StartsWith("heads/", StringComparison.Ordinal);

        var results = await AskAsync(ann, lost.Address, restless.Address, ann.Address);

        foreach (var region in world.Host.Cluster.Faults)
            region.FailsRead = null;
        Assert.Equal([(Unavailable, false), (Unavailable, false), ("2.0;Success", true)], results.Select(result => (result.Status, result.Data is not null)));
    }

    [Fact]
    public async Task Event_that_cannot_be_parsed_is_never_free_time()
    {
        var ann = await world.NewPersonAsync();
        var put = new PutItem
        {
            Collection = CollectionId.Calendar,
            Name = new ItemName("odd.ics"),
            Body = "BEGIN:VCALENDAR"u8.ToArray(),
            ContentType = "text/calendar",
            Uid = "odd",
            Component = "VEVENT",
        };
        await world.Host.Client.Operator.Subscriber(ann.Id).ChangeAsync(new DeviceId("phone"), [put], TestContext.Current.CancellationToken);

        Assert.Equal([(Unavailable, null)], await AskAsync(ann, ann.Address));
    }

    /// <summary>Thunderbird asks in days for an event outside its working hours, and does not name its time zone.</summary>
    [Fact]
    public async Task Range_of_days_covers_those_days_in_every_time_zone()
    {
        var ann = await world.NewPersonAsync();
        foreach (var start in (string[])["20981231T080000Z", "20981231T110000Z", "20990201T100000Z", "20990201T130000Z"])
            (await ann.PutAsync(start, Samples.Event(start, start, "DURATION:PT1H\r\n"))).EnsureSuccess();
        var request = Request(ann, [ann.Address]).Replace(":20990101T000000Z", ";VALUE=DATE:20990101", StringComparison.Ordinal)
            .Replace(":20990201T000000Z", ";VALUE=DATE:20990201", StringComparison.Ordinal);

        var data = (await PostAsync(ann, request)).EnsureSuccess().Xml.Descendants(Person.CalDav + "calendar-data").Single().Value;

        Assert.Equal(
            ["20981231T110000Z/20981231T120000Z", "20990201T100000Z/20990201T110000Z"],
            data.Split("\r\n").Where(line => line.StartsWith("FREEBUSY", StringComparison.Ordinal)).Select(line => line.Split(':')[1]));
    }

    [Fact]
    public async Task Forged_malformed_or_oversized_request_is_refused_with_its_precondition()
    {
        var ann = await world.NewPersonAsync();
        var valid = Request(ann, ["ben@example.net"]);
        (string Body, string Precondition)[] cases =
        [
            (Change(ann.Address, "boss@example.net"), "valid-organizer"),
            (Change("REQUEST", "PUBLISH"), "valid-scheduling-message"),
            (Change("VFREEBUSY", "VEVENT"), "valid-scheduling-message"),
            (Change("ATTENDEE", "CONTACT"), "valid-scheduling-message"),
            (Change("20990201T000000Z", "20980201T000000Z"), "valid-scheduling-message"),
            (Change("20990201T000000Z", "21010201T000000Z"), "number-of-matches-within-limits"),
            (Change("ben@", "ben\r\n@"), "valid-calendar-data"),
            (Change("ben@", "ben\u0001@"), "valid-calendar-data"),
            (Request(ann, Enumerable.Range(0, 51).Select(number => $"g{number}@example.net")), "max-attendees-per-instance"),
            (Request(ann, Enumerable.Range(0, 5_000).Select(number => $"g{number}@example.net")), "max-resource-size"),
        ];

        foreach (var (body, precondition) in cases)
        {
            var answer = await PostAsync(ann, body);
            Assert.Equal((403, precondition), (answer.Code, answer.Preconditions.SingleOrDefault()));
        }

        Assert.Equal(["supported-calendar-data"], (await ann.Phone.SendAsync("POST", ann.Outbox, valid, ("Content-Type", "text/plain"))).Preconditions);

        string Change(string text, string replacement) => valid.Replace(text, replacement, StringComparison.Ordinal);
    }

    private static string Request(Person asker, IEnumerable<string> addresses) => Samples.Calendar(
        "METHOD:REQUEST\r\nBEGIN:VFREEBUSY\r\nUID:query\r\nDTSTAMP:20260101T000000Z\r\nDTSTART:20990101T000000Z\r\nDTEND:20990201T000000Z\r\n"
        + $"ORGANIZER:mailto:{asker.Address}\r\n{string.Concat(addresses.Select(address => $"ATTENDEE:mailto:{address}\r\n"))}END:VFREEBUSY\r\n");

    private static Task<Answer> PostAsync(Person asker, string body) => asker.Phone.SendAsync("POST", asker.Outbox, body, ("Content-Type", "text/calendar"));

    private static async Task<List<(string Status, string? Data)>> AskAsync(Person asker, params string[] addresses)
    {
        var responses = (await PostAsync(asker, Request(asker, addresses))).EnsureSuccess().Xml.Root!.Elements(Person.CalDav + "response").ToList();
        Assert.Equal(addresses.Select(address => $"mailto:{address}"), responses.Select(response => response.Element(Person.CalDav + "recipient")!.Value));
        return responses.ConvertAll(one => (one.Element(Person.CalDav + "request-status")!.Value, one.Element(Person.CalDav + "calendar-data")?.Value));
    }
}
