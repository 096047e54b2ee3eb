using System.Xml.Linq;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: each client is answered as it expects. Method: the requests of macOS, python-caldav and tasks.org.</summary>
[Collection(nameof(GatewayTests))]
public sealed class ClientFormTests(GatewayHost host)
{
    private const string Mac = "macOS/14.5 (23F79) AddressBookCore/2695.600.51";

    private const string Newer = "BEGIN:VCARD\r\nVERSION:4.0\r\nUID:urn:uuid:1\r\nFN:Ann Example\r\nKIND:individual\r\nBDAY:--0229\r\nTEL;VALUE=uri;TYPE=\"cell,voice\";PREF=1:tel:+49-151\r\n"
        + "PHOTO:data:image/png;base64,AAAA\r\nNOTE:a\\, b\r\nANNIVERSARY:20100607\r\nEND:VCARD\r\n";

    private const string Older = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:urn:uuid:1\r\nFN:Ann Example\r\nBDAY;X-APPLE-OMIT-YEAR=1604;VALUE=date:1604-02-29\r\nTEL;TYPE=cell,voice,pref:+49-151\r\n"
        + "PHOTO;ENCODING=b;TYPE=PNG:AAAA\r\nNOTE:a\\, b\r\nlabel1.X-ABDATE;VALUE=date:2010-06-07\r\nlabel1.X-ABLabel:_$!<Anniversary>!$_\r\nN:;Ann Example;;;\r\nEND:VCARD\r\n";

    private static readonly XNamespace CardDav = "urn:ietf:params:xml:ns:carddav";

    [Theory]
    [InlineData(" version='3.0'", "curl", Older)]
    [InlineData("", Mac, Older)]
    [InlineData(" version='4.0'", Mac, Newer)]
    [InlineData("", "curl", Newer)]
    public async Task Contact_comes_in_version_3_to_whoever_reads_no_other(string version, string client, string expected)
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Newer);

        var answer = await phone.SendAsync(
            "REPORT", phone.Contacts, $"<a:addressbook-multiget xmlns='DAV:' xmlns:a='{CardDav}'><prop><getetag/><a:address-data{version}/></prop><href>{phone.Contacts}a.vcf</href></a:addressbook-multiget>", ("User-Agent", client));

        Assert.Equal(expected, answer.Xml.Descendants(CardDav + "address-data").Single().Value);
    }

    [Theory]
    [InlineData("Accept", "text/vcard;version=3.0", Older)]
    [InlineData("User-Agent", Mac, Older)]
    [InlineData("Accept", "text/vcard;version=4.0, text/vcard;version=3.0;q=0.5", Newer)]
    [InlineData("Accept", "text/vcard", Newer)]
    public async Task So_it_does_by_itself_under_the_tag_of_what_is_stored(string header, string value, string expected)
    {
        var phone = await host.NewPhoneAsync();
        var stored = await phone.PutCardAsync("a.vcf", Newer);

        var answer = await phone.GetAsync(phone.Contacts + "a.vcf", (header, value));

        Assert.Equal((expected, stored.ETag), (answer.Text, answer.ETag));
        Assert.Equal(304, (await phone.GetAsync(phone.Contacts + "a.vcf", (header, value), ("If-None-Match", stored.ETag!))).Code);
        Assert.Equal(Newer, (await phone.GetAsync(phone.Contacts + "a.vcf")).Text);
    }

    /// <summary>DAVx5 and vdirsyncer ask for it where a server says that it knows it.</summary>
    [Fact]
    public async Task Contact_comes_in_version_4_to_whoever_asks_for_it_and_stays_as_it_is()
    {
        var phone = await host.NewPhoneAsync();
        var older = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:1\r\nN:Example;Ann;;;\r\nFN:Ann Example\r\nPHOTO;ENCODING=b;TYPE=PNG:AAAA\r\nEND:VCARD\r\n";
        var newer = "BEGIN:VCARD\r\nVERSION:4.0\r\nUID:1\r\nN:Example;Ann;;;\r\nFN:Ann Example\r\nPHOTO:data:image/png;base64,AAAA\r\nEND:VCARD\r\n";
        var stored = await phone.PutCardAsync("a.vcf", older);

        var report = await phone.ReportAsync(
            phone.Contacts, $"<a:addressbook-multiget xmlns='DAV:' xmlns:a='{CardDav}'><prop><getetag/><a:address-data content-type='text/vcard' version='4.0'/></prop><href>{phone.Contacts}a.vcf</href></a:addressbook-multiget>");
        var alone = await phone.GetAsync(phone.Contacts + "a.vcf", ("Accept", "text/vcard;version=4.0"));

        Assert.Equal(newer, report.Xml.Descendants(CardDav + "address-data").Single().Value);
        Assert.Equal((newer, stored.ETag), (alone.Text, alone.ETag));
        Assert.Equal(older, (await phone.GetAsync(phone.Contacts + "a.vcf")).Text);
    }

    /// <summary>macOS keeps there how it reminds of events, and which contact is its owner's.</summary>
    [Theory]
    [InlineData("calendars", "<x:default-alarm-vevent-date xmlns:x='urn:ietf:params:xml:ns:caldav'>BEGIN:VALARM&#13;\nEND:VALARM&#13;\n</x:default-alarm-vevent-date>")]
    [InlineData("addressbooks", "<x:me-card xmlns:x='http://calendarserver.org/ns/'><href>/dav/me.vcf</href></x:me-card>")]
    public async Task Home_keeps_what_a_client_says_of_it(string folder, string property)
    {
        var phone = await host.NewPhoneAsync();
        var home = $"/dav/{folder}/{phone.Segment}/";
        var name = XElement.Parse(property).Name;

        var set = await phone.SendAsync("PROPPATCH", home, $"<propertyupdate xmlns='DAV:'><set><prop>{property}</prop></set></propertyupdate>");
        var found = await phone.PropfindAsync(home, 0, $"<x:{name.LocalName} xmlns:x='{name.NamespaceName}'/>");
        var below = await phone.PropfindAsync(home, 1, $"<x:{name.LocalName} xmlns:x='{name.NamespaceName}'/>");

        Assert.Equal(200, set.PropertyStatus(home, name));
        Assert.Equal(XElement.Parse($"<a xmlns='DAV:'>{property}</a>").Elements().Single().Value, found.Property(home, name)!.Value);
        Assert.Single(below.Xml.Descendants(name), element => element.Value.Length > 0);
        Assert.DoesNotContain("urn:orleanspim:home", (await phone.SendAsync("PROPFIND", home, "<propfind xmlns='DAV:'><propname/></propfind>", ("Depth", "1"))).Text, StringComparison.Ordinal);

        await phone.SendAsync("PROPPATCH", home, $"<propertyupdate xmlns='DAV:'><remove><prop><x:{name.LocalName} xmlns:x='{name.NamespaceName}'/></prop></remove></propertyupdate>");
        Assert.Null((await phone.PropfindAsync(home, 0, $"<x:{name.LocalName} xmlns:x='{name.NamespaceName}'/>")).Property(home, name));
    }

    [Theory]
    [InlineData("DUE:20270102T110000Z\r\nRRULE:FREQ=DAILY;COUNT=10\r\n", "20270105", true)]
    [InlineData("DUE:20270102T110000Z\r\nRRULE:FREQ=DAILY;COUNT=10\r\n", "20270115", false)]
    [InlineData("DUE:20270102T110000Z\r\nRRULE:FREQ=DAILY;COUNT=10\r\nEXDATE:20270105T110000Z\r\n", "20270105", false)]
    [InlineData("DUE;TZID=Europe/Berlin:20270102T110000\r\nRRULE:FREQ=WEEKLY\r\n", "20270109", true)]
    public async Task Repeated_task_that_is_due_and_never_begins_is_found_each_time(string times, string day, bool isFound)
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutEventAsync(phone.Tasks + "t.ics", Samples.Task("t", times));

        Assert.Equal(isFound ? [phone.Tasks + "t.ics"] : [], (await QueryAsync(phone, phone.Tasks, $"<c:comp-filter name='VTODO'><c:time-range start='{day}T000000Z' end='{day}T235959Z'/></c:comp-filter>")).Hrefs);
    }

    [Fact]
    public async Task Lone_occurrence_with_a_rule_is_there_every_year()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutEventAsync(phone.Calendar + "a.ics", Samples.Calendar(
            "BEGIN:VEVENT\r\nUID:a\r\nDTSTART;VALUE=DATE:20141201\r\nRECURRENCE-ID;VALUE=DATE:20141201\r\nRRULE:FREQ=YEARLY\r\nEND:VEVENT\r\n"));

        Assert.Single((await QueryAsync(phone, phone.Calendar, "<c:comp-filter name='VEVENT'><c:time-range start='20301201T000000Z' end='20301202T000000Z'/></c:comp-filter>")).Hrefs);
        Assert.Empty((await QueryAsync(phone, phone.Calendar, "<c:comp-filter name='VEVENT'><c:time-range start='20300601T000000Z' end='20300602T000000Z'/></c:comp-filter>")).Hrefs);
    }

    /// <summary>The first example of RFC 4791 section 7.8.1.</summary>
    [Fact]
    public async Task Component_of_which_no_part_is_named_comes_whole()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutEventAsync(phone.Calendar + "a.ics", Samples.Event("a"));

        var answer = await QueryAsync(phone, phone.Calendar, "<c:comp-filter name='VEVENT'/>", "<c:calendar-data><c:comp name='VCALENDAR'><c:prop name='VERSION'/><c:comp name='VEVENT'/></c:comp></c:calendar-data>");

        Assert.Equal(Samples.Event("a").Replace("PRODID:-//Example//Phone//EN\r\n", string.Empty, StringComparison.Ordinal), answer.Xml.Descendants(XName.Get("calendar-data", "urn:ietf:params:xml:ns:caldav")).Single().Value);
    }

    [Fact]
    public async Task Range_of_a_whole_calendar_is_that_of_whatever_is_in_it()
    {
        var phone = await host.NewPhoneAsync();
        await phone.PutEventAsync(phone.Calendar + "a.ics", Samples.Event("a", "20000310T100000Z"));
        await phone.PutEventAsync(phone.Calendar + "b.ics", Samples.Event("b", "20300310T100000Z"));
        const string Range = "<c:time-range start='20000101T000000Z' end='20010101T000000Z'/>";

        Assert.Equal([phone.Calendar + "a.ics"], (await QueryAsync(phone, phone.Calendar, Range)).Hrefs);
        Assert.Contains("valid-filter", (await QueryAsync(phone, phone.Calendar, $"<c:comp-filter name='VTIMEZONE'>{Range}</c:comp-filter>")).Preconditions);
    }

    private static Task<Answer> QueryAsync(Phone phone, string collection, string filter, string data = "") => phone.ReportAsync(
        collection,
        $"<c:calendar-query xmlns='DAV:' xmlns:c='urn:ietf:params:xml:ns:caldav'><prop><getetag/>{data}</prop><c:filter><c:comp-filter name='VCALENDAR'>{filter}</c:comp-filter></c:filter></c:calendar-query>");
}
