using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: a careless field costs nobody a contact or an event. Method: what other servers store, as programs send it.</summary>
[Collection(nameof(GatewayTests))]
public sealed class GenerousPutTests(GatewayHost host)
{
    [Theory]
    [InlineData("CREATED:   51222T205954Z\r\n")]
    [InlineData("CREATED:152104\r\nGEO:53.3696\\;-1.47238\r\nX-FOO_BAR:1\r\n")]
    [InlineData("DURATION:P1DT\r\n")]
    [InlineData("LAST-MODIFIED:yesterday\r\nDTSTAMP:20260101\r\n")]
    [InlineData("EXDATE:\r\nRRULE:\r\n")]
    [InlineData("UID:a\r\nSEQUENCE:x\r\n")]
    public async Task Malformed_bookkeeping_is_stored_as_it_is(string more)
    {
        var phone = await host.NewPhoneAsync();
        var body = Samples.Event("a", more: more);

        Assert.Equal(201, (await phone.PutEventAsync(phone.Calendar + "a.ics", body)).Code);

        Assert.Equal(body, (await phone.GetAsync(phone.Calendar + "a.ics")).Text);
        Assert.Equal([phone.Calendar + "a.ics"], (await QueryAsync(phone, "20260105T000000Z", "20260106T000000Z")).Hrefs);
    }

    [Theory]
    [InlineData("VERSION:2.0\r\n", "")]
    [InlineData("VERSION:2.0\r\n", "VERSION:2.0\r\nVERSION:2.0\r\n")]
    [InlineData("VERSION:2.0\r\n", "VERSION:2.0\r\nMETHOD:PUBLISH\r\n")]
    public async Task Calendar_of_a_careless_program_is_taken(string right, string careless)
    {
        var phone = await host.NewPhoneAsync();

        Assert.Equal(201, (await phone.PutEventAsync(phone.Calendar + "a.ics", Samples.Event("a").Replace(right, careless, StringComparison.Ordinal))).Code);
    }

    [Fact]
    public async Task Contact_that_says_its_version_twice_is_taken()
    {
        var phone = await host.NewPhoneAsync();

        Assert.Equal(201, (await phone.PutCardAsync("a.vcf", Samples.Card("a").Replace("VERSION:3.0\r\n", "VERSION:3.0\r\nVERSION:3.0\r\nREV:1\r\nREV:2\r\n", StringComparison.Ordinal))).Code);
    }

    [Theory]
    [InlineData("application/xml;charset=utf-8")]
    [InlineData("text/plain")]
    [InlineData("application/x-www-form-urlencoded")]
    public async Task Library_that_names_no_type_is_understood_by_the_body(string type)
    {
        var phone = await host.NewPhoneAsync();

        Assert.Equal(201, (await phone.SendAsync("PUT", phone.Contacts + "a.vcf", Samples.Card("a"), ("Content-Type", type))).Code);
        Assert.Equal(403, (await phone.SendAsync("PUT", phone.Contacts + "b.vcf", "<card/>", ("Content-Type", type))).Code);
    }

    /// <summary>Programs that know one calendar put all that they have into it.</summary>
    [Fact]
    public async Task Usual_calendar_takes_tasks_and_says_so()
    {
        var phone = await host.NewPhoneAsync();

        Assert.Equal(201, (await phone.PutEventAsync(phone.Calendar + "t.ics", Samples.Task("t"))).Code);
        Assert.Contains("name=\"VTODO\"", (await phone.PropfindAsync(phone.Calendar, 0, "<c:supported-calendar-component-set xmlns:c='urn:ietf:params:xml:ns:caldav'/>")).Text, StringComparison.Ordinal);
    }

    /// <summary>DAVx5 gives up the whole collection after a 403, and goes on without the item after a 409. Thunderbird takes a 409 for a change by another device.</summary>
    [Theory]
    [InlineData("DAVx5/4.4.5-ose (dav4jvm; okhttp/4.12.0) Android/14", 409)]
    [InlineData("Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Thunderbird/128.0", 403)]
    public async Task One_refused_item_does_not_keep_a_phone_from_the_others(string client, int status)
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));

        foreach (var (name, body) in new[] { ("b.vcf", Samples.Card("a")), ("c.vcf", "no card") })
        {
            var answer = await phone.PutCardAsync(name, body, ("User-Agent", client));
            Assert.Equal(status, answer.Code);
            Assert.Single(answer.Preconditions);
        }
    }

    /// <summary>Parsers look for one element in an error, and people for a sentence.</summary>
    [Fact]
    public async Task Error_has_one_element_with_the_reason_in_it()
    {
        var phone = await host.NewPhoneAsync();

        var answer = await phone.PutEventAsync(phone.Calendar + "a.ics", Samples.Event("a", "tomorrow"));

        Assert.Equal("A VEVENT has a malformed DTSTART.", Assert.Single(answer.Xml.Root!.Elements()).Value);
    }

    private static Task<Answer> QueryAsync(Phone phone, string start, string end) => phone.ReportAsync(
        phone.Calendar,
        "<c:calendar-query xmlns='DAV:' xmlns:c='urn:ietf:params:xml:ns:caldav'><prop><getetag/></prop><c:filter><c:comp-filter name='VCALENDAR'>"
        + $"<c:comp-filter name='VEVENT'><c:time-range start='{start}' end='{end}'/></c:comp-filter></c:comp-filter></c:filter></c:calendar-query>");
}
