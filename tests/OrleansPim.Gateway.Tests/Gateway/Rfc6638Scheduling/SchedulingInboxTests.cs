using System.Xml.Linq;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.Rfc6638Scheduling;

/// <summary>Goal: clients read and empty the inbox, and can store nothing in a box (RFC 6638 section 2.2). Method: every method, after an invitation.</summary>
[Collection(nameof(SchedulingHostTests))]
public sealed class SchedulingInboxTests(SchedulingHost world)
{
    private static readonly XName CTag = XName.Get("getctag", "http://calendarserver.org/ns/");

    [Fact]
    public async Task Message_is_listed_queried_read_and_deleted_and_the_ctag_follows()
    {
        var (ann, ben) = await world.NewPairAsync();
        var empty = await CTagAsync(ben);
        await ann.PutAsync("m", ann.Meeting("m", [ben.Address]));
        var message = await ben.AwaitAsync("METHOD:REQUEST", ben.Inbox);
        var full = await CTagAsync(ben);

        var multiget = await ReportAsync(ben, "calendar-multiget", $"<d:href>{message.Href}</d:href><d:href>{ben.Inbox}gone.ics</d:href>");

        Assert.Equal(message.Text, Person.Unfold(multiget.Property(message.Href, Person.CalDav + "calendar-data")!.Value));
        Assert.Equal(404, multiget.StatusOf(ben.Inbox + "gone.ics"));
        Assert.Equal([message.Href], (await QueryAsync("20990105T000000Z")).Hrefs);
        Assert.Empty((await QueryAsync("20990106T000000Z")).Hrefs);
        Assert.Equal(["supported-report"], (await ben.Phone.SyncAsync(ben.Inbox, "")).Preconditions);
        var reports = await ben.Phone.PropfindAsync(ben.Inbox, 0, "<supported-report-set/><sync-token/>");
        Assert.Equal(404, reports.PropertyStatus(ben.Inbox, XName.Get("sync-token", "DAV:")));
        Assert.DoesNotContain("sync-collection", reports.Text, StringComparison.Ordinal);

        Assert.Equal(412, (await ben.Phone.SendAsync("DELETE", message.Href, (string?)null, ("If-Match", $"\"{new string('0', 32)}\""))).Code);
        Assert.Equal(204, (await ben.Phone.SendAsync("DELETE", message.Href, (string?)null, ("If-Match", message.ETag))).Code);
        Assert.Equal((404, 404), ((await ben.Phone.GetAsync(message.Href)).Code, (await ben.Phone.SendAsync("DELETE", message.Href)).Code));
        Assert.Distinct([empty, full, await CTagAsync(ben)]);
        Assert.Single(await ben.ReadAsync());

        Task<Answer> QueryAsync(string start) => ReportAsync(ben, "calendar-query",
            $"<filter><comp-filter name='VCALENDAR'><comp-filter name='VEVENT'><time-range start='{start}'/></comp-filter></comp-filter></filter>");
    }

    [Fact]
    public async Task Client_that_empties_the_inbox_does_not_drop_a_strangers_invitation()
    {
        var (ann, ben) = (await world.NewPersonAsync(), await world.NewPersonAsync());
        await ann.PutAsync("m", ann.Meeting("m", [ben.Address]));
        var (message, full) = (await ben.AwaitAsync("METHOD:REQUEST", ben.Inbox), await CTagAsync(ben));

        Assert.Equal(204, (await ben.Phone.SendAsync("DELETE", message.Href)).Code);

        Assert.Empty((await ben.ReadAsync(ben.Inbox)).Concat(await ben.ReadAsync()));
        Assert.NotEqual(full, await CTagAsync(ben));
        Assert.True(Assert.Single((await world.Host.Client.Operator.Scheduling(ben.Id)
            .GetInboxAsync(TestContext.Current.CancellationToken)).Messages).IsWaiting);
    }

    [Fact]
    public async Task Boxes_refuse_every_other_change_and_every_other_person()
    {
        var (ann, ben) = await world.NewPairAsync();
        await ann.PutAsync("m", ann.Meeting("m", [ben.Address]));
        var message = await ben.AwaitAsync("METHOD:REQUEST", ben.Inbox);
        (string Method, string Path)[] requests =
        [
            ("PUT", ben.Inbox + "a.ics"), ("PUT", ben.Outbox + "a.ics"), ("PUT", message.Href), ("COPY", message.Href), ("MOVE", message.Href),
            ("DELETE", ben.Inbox), ("DELETE", ben.Outbox), ("MKCALENDAR", ben.Inbox), ("LOCK", ben.Inbox), ("POST", ben.Inbox), ("MOVE", ben.Inbox),
        ];

        foreach (var (method, path) in requests)
        {
            var answer = await ben.Phone.SendAsync(method, path, (string?)null, ("Destination", ben.HrefOf("copy")));
            Assert.Equal((method, 405), (method, answer.Code));
            Assert.Equal((await ben.Phone.SendAsync("OPTIONS", path)).Headers["Allow"], answer.Headers["Allow"]);
        }

        var patch = await ben.Phone.SendAsync(
            "PROPPATCH", ben.Inbox, "<propertyupdate xmlns='DAV:'><set><prop><displayname>x</displayname></prop></set></propertyupdate>");
        Assert.Equal(403, patch.PropertyStatus(ben.Inbox, XName.Get("displayname", "DAV:")));
        Assert.Equal(403, (await ann.Phone.GetAsync(message.Href)).Code);
        Assert.Equal([message], await ben.ReadAsync(ben.Inbox));
        Assert.Empty(await ben.ReadAsync(ben.Outbox));
    }

    [Fact]
    public async Task Default_calendar_cannot_be_a_task_list_and_the_first_calendar_cannot_be_deleted()
    {
        var ann = await world.NewPersonAsync();
        var property = $"<schedule-default-calendar-URL xmlns='{Person.CalDav}'><href xmlns='DAV:'>{ann.Phone.Tasks}</href></schedule-default-calendar-URL>";

        var patch = await ann.Phone.SendAsync("PROPPATCH", ann.Inbox, $"<propertyupdate xmlns='DAV:'><set><prop>{property}</prop></set></propertyupdate>");

        Assert.Equal(403, patch.PropertyStatus(ann.Inbox, Person.CalDav + "schedule-default-calendar-URL"));
        Assert.Equal(["valid-schedule-default-calendar-URL"], patch.Preconditions);
        Assert.Equal(["default-calendar-needed"], (await ann.Phone.SendAsync("DELETE", ann.Phone.Calendar)).Preconditions);
    }

    private static async Task<string> CTagAsync(Person person) =>
        (await person.Phone.PropfindAsync(person.Home, 1, $"<getctag xmlns='{CTag.Namespace}'/>")).Property(person.Inbox, CTag)!.Value;

    private static Task<Answer> ReportAsync(Person person, string report, string content) => person.Phone.ReportAsync(
        person.Inbox, $"<{report} xmlns='{Person.CalDav}' xmlns:d='DAV:'><d:prop><d:getetag/><calendar-data/></d:prop>{content}</{report}>");
}
