using Microsoft.Playwright;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.Tests.Portal.Invitations;

/// <summary>Goal: an organizer, a subscriber and a guest by mail get through an invitation by mouse. Method: Chromium, with axe-core on each page.</summary>
[Collection(nameof(InvitationPages))]
public sealed class InvitationJourneyTests(InvitationHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    private const string Week = $"/agenda?view=list&from={Attendee.Day}";

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Organizer_invites_and_guests_answer_by_mouse()
    {
        using var ann = await host.NewAsync("Ann Berg", confirms: true);
        using var ben = await host.NewAsync("Ben Holm");
        var cleo = host.NewAddress("Cleo");
        var organizer = await OpenAsync($"/agenda/new?from={Attendee.Day}", ann);
        await organizer.TypeAsync("Title", "Choir rehearsal");
        await organizer.TypeAsync("Location", "St. Clara");
        await organizer.PointAsync(organizer.Page.GetByLabel("Add guests"));
        await organizer.Page.Keyboard.InsertTextAsync($"{ben.Address}, {cleo}, {MailServer.Unknown}");
        await ExpectAsync(organizer, "Guests are notified when", "event-new-guests");
        await organizer.PointAsync(organizer.Page.Locator("main summary"));
        await organizer.Page.Locator("#repeat").SelectOptionAsync("Weekly");
        await organizer.PressAsync("Save");
        await ExpectAsync(organizer, "3 guests will be notified.");

        await AnswerByMailAsync((await host.ReadMailAsync(cleo)).Link);
        await AnswerInPortalAsync(ben);

        await ann.SeeAsync(await ann.FindAsync("Choir"), "declined");
        await organizer.GoAsync(new Uri(host.Account.Gateway.Address, Week));
        await FollowAsync(organizer, "Choir");
        await organizer.PointAsync(organizer.Page.Locator("main summary"));
        await ExpectAsync(organizer, "The guests will be notified of the cancellation.", "event-organizer");
        await FollowAsync(organizer, "Edit");
        await organizer.PointAsync(organizer.Page.GetByLabel("All events"));
        await organizer.PointAsync(organizer.Page.GetByRole(AriaRole.Checkbox, new() { Name = MailServer.Unknown }));
        await ExpectAsync(organizer, "Guests are notified when", "event-form-guests");
        await organizer.PressAsync("Save");
        await SplitAndUndoAsync(organizer);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Organizer_sees_that_a_reply_is_recorded_only_in_part()
    {
        using var ann = await host.NewAsync("Ann Berg");
        await ann.Owner.PutEventAsync(
            "choir", "DTSTART:20900310T180000Z", "DURATION:PT1H", "RRULE:FREQ=WEEKLY", "SUMMARY:Choir rehearsal", $"ORGANIZER:mailto:{ann.Address}",
            "ATTENDEE;CN=Dana Ek;PARTSTAT=ACCEPTED;SCHEDULE-STATUS=2.6:mailto:dana@work.example");
        var organizer = await OpenAsync(Week, ann);

        await FollowAsync(organizer, "Choir");

        await ExpectAsync(organizer, "some answers for single dates could not be recorded", "event-partial-reply");
    }

    private static Task FollowAsync(PointerUser user, string link) =>
        user.Page.NavigateByAsync(() => user.PointAsync(user.Page.Locator("main").GetByRole(AriaRole.Link, new() { Name = link }).First));

    private static async Task ExpectAsync(PointerUser user, string text, string? inspection = null)
    {
        Assert.Contains(text, await user.Page.ReadAsync(), StringComparison.Ordinal);
        if (inspection is not null)
            Assert.Equal(string.Empty, string.Join('\n', await user.Page.InspectAsync(inspection)));
    }

    private async Task AnswerByMailAsync(string link)
    {
        var guest = await OpenAsync(link, who: null);
        await ExpectAsync(guest, "You have not answered yet.", "invitation-by-mail");
        await guest.PressAsync("Yes");
        await ExpectAsync(guest, "Your answer: Yes.", "invitation-by-mail-answered");
        await guest.GoAsync(new Uri(host.Account.Gateway.Address, link[..^1]));
        await ExpectAsync(guest, "Invitation not found", "invitation-by-mail-unknown");
    }

    private async Task AnswerInPortalAsync(Attendee ben)
    {
        using var stranger = await host.NewAsync("Offers");
        await stranger.InviteAsync("You have won", ben.Address, ("note", "Claim your prize at https://prizes.example/now"));
        await ben.Owner.PutEventAsync(
            "review", "DTSTART:20900310T130000Z", "DURATION:PT1H", "SUMMARY:Budget review", "ORGANIZER;CN=Dana Ek:mailto:dana@work.example",
            $"ATTENDEE:mailto:{ben.Address}");
        await ben.SeeAsync("/", "3 invitations are waiting");
        var guest = await OpenAsync("/", ben);
        await ExpectAsync(guest, "3 invitations are waiting", "today-invitations");
        await FollowAsync(guest, "Show invitations");
        await ExpectAsync(guest, "From unknown senders", "invitations");
        await guest.PressAsync($"Block sender : {stranger.Address}");
        await guest.PressAsync("Yes : Choir");
        await FollowAsync(guest, "Invitation settings");
        await ExpectAsync(guest, stranger.Address, "settings-invitations");
        await guest.GoAsync(new Uri(host.Account.Gateway.Address, Week));
        await FollowAsync(guest, "Choir");
        await guest.PointAsync(guest.Page.GetByLabel("This event"));
        await guest.PressAsync("No");
        await ExpectAsync(guest, "“Choir rehearsal” declined", "event-guest");
    }

    private async Task SplitAndUndoAsync(PointerUser organizer)
    {
        await organizer.GoAsync(new Uri(host.Account.Gateway.Address, "/agenda?view=list&from=2090-03-20"));
        await FollowAsync(organizer, "Choir");
        await FollowAsync(organizer, "Edit");
        await organizer.PointAsync(organizer.Page.GetByLabel("This and following"));
        await organizer.TypeAsync("Location", ", crypt");
        await organizer.PressAsync("Save");
        await organizer.PressAsync("Undo");
        await ExpectAsync(organizer, "The guests were not notified.", "undo-offer");
        await organizer.PressAsync("Notify guests");
        await ExpectAsync(organizer, "Cancellation to 2 guests", "undo-notify");
        await organizer.PressAsync("Send");
        await ExpectAsync(organizer, "The messages are being sent");
    }

    private async Task<PointerUser> OpenAsync(string path, Attendee? who)
    {
        var user = new PointerUser(await chromium.OpenAsync(Screen.Desktop), Screen.Desktop);
        await user.GoAsync(new Uri(host.Account.Gateway.Address, path));
        if (who is { Owner.Phone: var phone })
            await user.SignInAsync(phone.Subscriber.Value, phone.Password!);
        return user;
    }
}
