using OrleansPim.TestKit;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal.Invitations;
using static OrleansPim.Tests.Portal.Views.Partners;

namespace OrleansPim.Tests.Portal.Views;

/// <summary>Goal: either partner can change an event with guests, and is told the truth about it. Method: drags and forms in the shared calendar.</summary>
[Collection(nameof(PartnerTests))]
[Trait("Category", "Slow")]
public sealed class SharedMeetingTests(PartnerHost host)
{
    private const string Berlin = "DTSTART;TZID=Europe/Berlin:20900306T100000\r\nDTEND;TZID=America/New_York:20900306T050000\r\n";

    [Theory]
    [InlineData(false, Berlin, "2090-03-06T13:00", "DTEND;TZID=America/New_York:20900306T070000")]
    [InlineData(true, "DTSTART;VALUE=DATE:20900306\r\n", "2090-03-08", "DTEND;VALUE=DATE:20900309")]
    [InlineData(true, Berlin + "RRULE:FREQ=DAILY\r\n", "2090-03-06T13:00", "DTEND;TZID=America/New_York:20900306T070000")]
    public async Task Resize_of_the_partners_meeting_reaches_its_guest_and_says_so(bool isSams, string times, string end, string expected)
    {
        using var pair = await host.NewAsync(confirms: true);
        using var guest = await host.Invitations.NewAsync("Gus");
        var (organizer, editor) = isSams ? (pair.Sam, pair.Nora) : (pair.Nora, pair.Sam);
        await guest.Owner.PutCardAsync("organizer", "FN:Organizer", $"EMAIL:{organizer.Address}");
        var body = Samples.Event("a", Start, $"ORGANIZER:mailto:{organizer.Address}\r\nATTENDEE;RSVP=TRUE:mailto:{guest.Address}\r\n")
            .Replace($"DTSTART:{Start}\r\n", times, StringComparison.Ordinal);
        (await organizer.Owner.Phone.PutEventAsync((isSams ? pair.Family.Link : pair.Family.Own) + "a.ics", body)).EnsureSuccess();
        var delivered = await WaitForDeliveryAsync(editor.Owner.Phone, isSams ? pair.Family.Own : pair.Family.Link);

        var resized = await ResizeAsync(editor, delivered.Headers["Schedule-Tag"].Trim('"'), end);

        Assert.Contains("1 guest will be notified.", resized.Notice, StringComparison.Ordinal);
        await Eventually.HoldsAsync("the guest has the new end", async () => (await guest.ReadCalendarAsync()).Contains(expected, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Owner_is_told_that_she_acts_in_the_name_of_a_member_whom_the_event_names_by_user_name()
    {
        using var pair = await host.NewAsync(confirms: true);
        var (sam, guest) = (Uri.UnescapeDataString(pair.Family.Other.Segment), host.Invitations.NewAddress("guest"));
        (await pair.SamPutsAsync("a", $"ORGANIZER:mailto:{sam}\r\nATTENDEE:mailto:{guest}\r\nATTENDEE:mailto:{pair.Nora.Address}\r\n")).EnsureSuccess();
        var delivered = await WaitForDeliveryAsync(pair.Family.Owner, pair.Family.Own);

        var resized = await ResizeAsync(pair.Nora, delivered.Headers["Schedule-Tag"].Trim('"'), "2090-03-06T13:00");
        var page = await pair.Nora.Browser.GetAsync(await pair.Nora.FindAsync("Meeting a"));

        Assert.Contains($"will be notified. The messages are sent in the name of {sam}.", resized.Notice, StringComparison.Ordinal);
        Assert.Contains($"of the cancellation. The messages are sent in the name of {sam}.", page.Text, StringComparison.Ordinal);
        await pair.Sam.SeeAsync("/", "The others are notified in your name.");
    }

    [Fact]
    public async Task Guests_page_does_not_call_a_meeting_withdrawn_whose_calendar_went_with_its_owner()
    {
        using var pair = await host.NewAsync(confirms: true);
        var guest = host.Invitations.NewAddress("guest");
        (await pair.SamPutsAsync("a", $"ORGANIZER:mailto:{pair.Sam.Address}\r\nATTENDEE:mailto:{guest}\r\n")).EnsureSuccess();
        var link = (await host.Invitations.ReadMailAsync(guest)).Link;

        await pair.Family.Ledger.DeleteAccountAsync(CancellationToken.None);

        Assert.Contains("The event may still take place", (await pair.Sam.Browser.GetAsync(link)).Text, StringComparison.Ordinal);
        await pair.Sam.SeeAsync("/", "Nora no longer shares events that you organize");
    }

    [Fact]
    public async Task Settings_refuse_the_partners_address()
    {
        using var pair = await host.NewAsync();

        var page = await pair.Nora.Owner.PressAsync("/settings", "Add address", ("address", pair.Sam.Address));

        Assert.Contains("belongs to a person with whom you share a calendar", page.Text, StringComparison.Ordinal);
    }

    // An app fetches an event only if its ETag has changed. With an outdated schedule tag, each of its uploads would be refused.
    [Theory, InlineData(true), InlineData(false)]
    public async Task Reminder_from_the_portal_gives_the_other_person_a_new_schedule_tag_only_with_a_new_etag(bool isByOwner)
    {
        using var pair = await host.NewAsync();
        await pair.NoraPutsAsync("a", $"ORGANIZER:mailto:{pair.Nora.Address}\r\nATTENDEE:mailto:guest@example.net\r\n");
        var (editor, calendar) = isByOwner ? (pair.Nora, "family") : (pair.Sam, pair.Mount);
        var (phone, address) = isByOwner ? (pair.Family.Other, pair.Family.Link) : (pair.Family.Owner, pair.Family.Own);
        var before = await WaitForDeliveryAsync(phone, address);

        foreach (var minutes in (string[])["60", "15"])
        {
            var saved = await editor.Owner.PressAsync($"/agenda/{calendar}/a.ics/edit", "Save", ("remind", minutes));
            var after = await phone.GetAsync(address + "a.ics");
            Assert.True(after.ETag != before.ETag || after.Headers["Schedule-Tag"] == before.Headers["Schedule-Tag"]);
            Assert.DoesNotContain("notified", saved.Notice, StringComparison.Ordinal);
            before = after;
        }
    }

    private static async Task<WebPage> ResizeAsync(Attendee editor, string version, string end)
    {
        var address = (await editor.FindAsync("Meeting a")).Split('?');
        return await editor.Browser.PostAsync(
            $"{address[0]}/move?{address.ElementAtOrDefault(1)}", ("request", $"{Guid.NewGuid():N}"), ("version", version), ("to", end));
    }

    private static async Task<Answer> WaitForDeliveryAsync(Phone phone, string calendar)
    {
        Answer? answer = null;
        await Eventually.HoldsAsync("the status is stored", async () => Attendee.Unfold((answer = await phone.GetAsync(calendar + "a.ics")).Text) is var text
            && text.Contains("SCHEDULE-STATUS", StringComparison.Ordinal) && !text.Contains("SCHEDULE-STATUS=1.0", StringComparison.Ordinal));
        return answer!;
    }
}
