using System.Globalization;
using System.Text;
using System.Xml.Linq;
using OrleansPim.Contracts.Identity;
using OrleansPim.Formats;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Rfc6638Scheduling;

namespace OrleansPim.Tests.Gateway.Parity;

/// <summary>Takes the journey through CardDAV and CalDAV, as a client without schedule tags does.</summary>
internal sealed class DavFrontEnd(Person person) : IFrontEnd
{
    private const string Start = "20990101T000000Z", End = "20990201T000000Z";

    private static readonly XNamespace CardDav = "urn:ietf:params:xml:ns:carddav";

    private string _token = string.Empty;

    private Phone Phone => person.Phone;

    public async Task<string?> PutAsync(CollectionId collection, string name, string body, string? ifMatch)
    {
        (string, string)[] headers = ifMatch is null ? [] : [("If-Match", $"\"{ifMatch}\"")];
        var answer = await (collection == CollectionId.Calendar
            ? Phone.PutEventAsync(Phone.Calendar + name, body, headers)
            : Phone.PutCardAsync(name, body, headers));

        // An upload that the service has amended gets only a schedule tag.
        return answer.Code == 412 ? null : (answer.EnsureSuccess().ETag ?? answer.Headers["Schedule-Tag"]).Trim('"');
    }

    public async Task DeleteContactAsync(string name) => (await Phone.SendAsync("DELETE", Phone.Contacts + name)).EnsureSuccess();

    public async Task<IEnumerable<(string Name, string? Body)>> SyncContactsAsync()
    {
        var answer = await Phone.SyncAsync(Phone.Contacts, _token);
        _token = answer.SyncToken;
        string[] names = [.. answer.Hrefs.Select(href => href[Phone.Contacts.Length..])];
        return names.Zip(await GetContactsAsync(names));
    }

    public async Task<IEnumerable<string?>> GetContactsAsync(params string[] names)
    {
        var hrefs = string.Concat(names.Select(name => $"<href xmlns='DAV:'>{Phone.Contacts}{name}</href>"));
        var wanted = $"<prop xmlns='DAV:'><address-data xmlns='{CardDav}'/></prop>";
        var answer = await Phone.ReportAsync(Phone.Contacts, $"<addressbook-multiget xmlns='{CardDav}'>{wanted}{hrefs}</addressbook-multiget>");
        return names.Select(name => answer.Response(Phone.Contacts + name).Descendants(CardDav + "address-data").SingleOrDefault()?.Value);
    }

    public async Task<IEnumerable<string>> SearchContactsAsync(string word)
    {
        var filter = $"<filter><prop-filter name='FN'><text-match>{word}</text-match></prop-filter></filter>";
        var answer = await Phone.ReportAsync(
            Phone.Contacts, $"<addressbook-query xmlns='{CardDav}'><prop xmlns='DAV:'><getetag/></prop>{filter}</addressbook-query>");
        return answer.Hrefs.Select(href => href[Phone.Contacts.Length..]);
    }

    public async Task<IEnumerable<(DateTimeOffset Start, string Title)>> ExpandAsync()
    {
        const string Range = $"start='{Start}' end='{End}'";
        var answer = await Phone.ReportAsync(Phone.Calendar, $"""
            <c:calendar-query xmlns:c='{Person.CalDav}' xmlns='DAV:'><prop><c:calendar-data><c:expand {Range}/></c:calendar-data></prop><c:filter>
            <c:comp-filter name='VCALENDAR'><c:comp-filter name='VEVENT'><c:time-range {Range}/></c:comp-filter></c:comp-filter></c:filter></c:calendar-query>
            """);
        return PartsOf(answer).Select(part => (TimeOf(part.Find("DTSTART")!.Value), part.Find("SUMMARY")!.Text)).Order();
    }

    public async Task AcceptAsync()
    {
        var copy = Assert.Single(await person.ReadAsync(person.Inbox)).Answered(person, "ACCEPTED");
        (await person.PutAsync("accepted", copy.Replace("METHOD:REQUEST\r\n", string.Empty, StringComparison.Ordinal))).EnsureSuccess();
    }

    public async Task<IEnumerable<(DateTimeOffset Start, DateTimeOffset End)>> FindBusyTimeAsync(string address)
    {
        var request = Samples.Calendar($"METHOD:REQUEST\r\nBEGIN:VFREEBUSY\r\nUID:q\r\nDTSTART:{Start}\r\nDTEND:{End}\r\n"
            + $"ORGANIZER:mailto:{person.Address}\r\nATTENDEE:mailto:{address}\r\nEND:VFREEBUSY\r\n");
        var reply = PartsOf(await Phone.SendAsync("POST", person.Outbox, request, ("Content-Type", "text/calendar"))).Single();
        return reply.Lines.Where(line => line.Name == "FREEBUSY").Select(line => line.Value.Split('/')).Select(span => (TimeOf(span[0]), TimeOf(span[1])));
    }

    private static IEnumerable<Component> PartsOf(Answer answer) => answer.EnsureSuccess().Xml.Descendants(Person.CalDav + "calendar-data")
        .SelectMany(data => ComponentReader.Read(Encoding.UTF8.GetBytes(data.Value)).Components);

    private static DateTimeOffset TimeOf(string text) =>
        DateTimeOffset.ParseExact(text, "yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
}
