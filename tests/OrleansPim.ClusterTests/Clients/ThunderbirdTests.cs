using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Clients;

/// <summary>Goal: people who use Thunderbird find their contacts and events, and everybody sees the changes of the other. Method: the program itself, beside another device.</summary>
[Trait("Category", "Slow")]
[Collection(SharedNodeCollection.Name)]
public sealed class ThunderbirdTests(SharedNode shared)
{
    private const string Series = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:x\r\nBEGIN:VEVENT\r\nUID:w\r\nDTSTAMP:20260101T000000Z\r\nDTSTART:20260105T090000Z\r\nDTEND:20260105T100000Z\r\n"
        + "RRULE:FREQ=WEEKLY;COUNT=4\r\nEXDATE:20260112T090000Z\r\nSUMMARY:Weekly\r\nEND:VEVENT\r\nBEGIN:VEVENT\r\nUID:w\r\nDTSTAMP:20260101T000000Z\r\nRECURRENCE-ID:20260119T090000Z\r\n"
        + "DTSTART:20260120T110000Z\r\nDTEND:20260120T120000Z\r\nSUMMARY:Moved\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";

    private const string Lunch = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:x\r\nBEGIN:VEVENT\r\nUID:lunch\r\nDTSTART:20260107T120000Z\r\nDTEND:20260107T130000Z\r\nSUMMARY:Lunch\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";

    [Fact]
    public async Task Address_book_is_found_and_changes_go_both_ways()
    {
        await using var thunderbird = await ThunderbirdProcess.StartNewAsync(TestContext.Current.CancellationToken);
        var account = await shared.AddSubscriberAsync();
        var other = PhoneSteps.NewPhone(shared.Node.Gateway, account);
        var ann = await other.TryPutContactAsync("a.vcf", Card("a", "Ann Example"));

        var books = await thunderbird.DoAsync("addAddressBook", $"{shared.Node.Gateway}.well-known/carddav", account.Id, account.Password);
        Assert.Equal([$"/dav/addressbooks/{account.Id}/contacts/"], books);
        Assert.Equal(["Ann Example"], await thunderbird.DoAsync("contacts"));

        await thunderbird.DoAsync("addContact", Card("b", "Ben Müller"));
        await thunderbird.DoAsync("renameContact", "Ann Example", "Ann Married");
        await Eventually.HoldsAsync("the other device has what Thunderbird wrote", async () => (await other.NamesAsync("contacts")).Count == 2
            && (await other.ReadAsync("contacts", "a.vcf"))!.Contains("FN:Ann Married", StringComparison.Ordinal));
        await Eventually.HoldsAsync("Thunderbird has finished its upload", async () => await thunderbird.DoAsync("contactsWithoutAddress") is []);
        await thunderbird.DoAsync("deleteContact", "Ben Müller");
        await Eventually.HoldsAsync("the other device lacks what Thunderbird deleted", async () => (await other.NamesAsync("contacts")).Count == 1);

        var carl = await other.TryPutContactAsync("c.vcf", Card("c", "Carl"));
        var gone = await other.TryDeleteAsync("contacts", "a.vcf");
        Assert.Equal(["Carl"], await thunderbird.DoAsync("contacts"));
    }

    [Fact]
    public async Task Calendar_is_found_from_the_bare_address_and_changes_go_both_ways()
    {
        await using var thunderbird = await ThunderbirdProcess.StartNewAsync(TestContext.Current.CancellationToken);
        var account = await shared.AddSubscriberAsync();
        var other = PhoneSteps.NewPhone(shared.Node.Gateway, account);
        var weekly = await other.TryPutEventAsync("w.ics", Series);

        var calendars = await thunderbird.DoAsync("addCalendar", $"{shared.Node.Gateway}", account.Id, account.Password);
        Assert.Equal([$"/dav/calendars/{account.Id}/calendar/", $"/dav/calendars/{account.Id}/tasks/"], calendars);
        await ShowsAsync("20260105T090000Z Weekly", "20260120T110000Z Moved", "20260126T090000Z Weekly");

        await thunderbird.DoAsync("addEvent", Lunch);
        Assert.Contains("SUMMARY:Lunch", await other.ReadAsync("calendar", "lunch.ics"), StringComparison.Ordinal);
        var gone = await other.TryDeleteAsync("calendar", "w.ics");
        await ShowsAsync("20260107T120000Z Lunch");
        await thunderbird.DoAsync("deleteEvent", "Lunch");
        Assert.Empty(await other.NamesAsync("calendar"));

        Task ShowsAsync(params string[] expected) => Eventually.HoldsAsync(
            $"Thunderbird shows {string.Join(", ", expected)}", async () => (await thunderbird.DoAsync("events", "20260101T000000Z", "20260201T000000Z")).SequenceEqual(expected));
    }

    [Theory]
    [InlineData("read")]
    [InlineData("read-write")]
    public async Task Shared_calendar_is_found_and_can_be_changed_if_its_owner_says_so(string access)
    {
        await using var thunderbird = await ThunderbirdProcess.StartNewAsync(TestContext.Current.CancellationToken);
        var ben = await shared.AddSubscriberAsync();
        var owner = PhoneSteps.NewPhone(shared.Node.Gateway, await shared.AddSubscriberAsync());
        var weekly = await owner.TryPutEventAsync("w.ics", Series);
        var link = await owner.ShareAsync("calendar", ben, access);

        Assert.Contains($"/dav/calendars/{ben.Id}/{link}/", await thunderbird.DoAsync("addCalendar", $"{shared.Node.Gateway}", ben.Id, ben.Password, link));
        await ShowsAsync(3);
        Assert.Equal([access == "read" ? "true" : "false"], await thunderbird.DoAsync("isReadOnly"));
        if (access == "read")
        {
            var hidden = await owner.TryPutEventAsync("w.ics", Series.Replace("SUMMARY:Weekly", "CLASS:PRIVATE", StringComparison.Ordinal));
            await ShowsAsync(0);
            return;
        }

        await thunderbird.DoAsync("addEvent", Lunch);
        Assert.Contains("SUMMARY:Lunch", await owner.ReadAsync("calendar", "lunch.ics"), StringComparison.Ordinal);

        Task ShowsAsync(int events) => Eventually.HoldsAsync(
            $"Thunderbird shows {events} events", async () => (await thunderbird.DoAsync("events", "20260101T000000Z", "20260201T000000Z")).Length == events);
    }

    private static string Card(string uid, string name) => $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nN:;{name};;;\r\nFN:{name}\r\nEND:VCARD\r\n";
}
