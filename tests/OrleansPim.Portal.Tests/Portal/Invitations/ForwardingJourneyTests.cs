using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.Mail;
using static OrleansPim.Tests.Gateway.Mail.ForwardedSamples;

namespace OrleansPim.Tests.Portal.Invitations;

/// <summary>Goal: a subscriber gets an outsider's invitation and answers it. Method: Chromium and the JSON API, with raw mails.</summary>
[Trait("Category", "Slow")]
public sealed class ForwardingJourneyTests(SharedChromium chromium) : IClassFixture<SharedChromium>, IAsyncLifetime
{
    private readonly InvitationHost _host = new() { Account = new() { Schedules = true, HasMailbox = true } };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => _host.InitializeAsync();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task Subscriber_sets_up_a_rule_and_answers_by_mouse()
    {
        using var ben = await _host.NewAsync("Ben Holm", confirms: true);
        var user = new PointerUser(await chromium.OpenAsync(Screen.Desktop), Screen.Desktop);
        await GoAsync(user, "/settings");
        await user.SignInAsync(ben.Owner.Phone.Subscriber.Value, ben.Owner.Phone.Password!);
        Assert.Contains("Create forwarding address", await user.Page.ReadAsync(), StringComparison.Ordinal);
        await user.PressAsync("Create forwarding address");
        var address = await ReadAddressAsync(user);
        await ExpectAsync(user, "Keep the address to yourself", "settings-forwarding");

        var question = Text($"May we forward mail to {address}?\nCode: 304298959 <b>\nhttps://mail.example/vf-{new string('a', 150)}");
        Assert.Equal(ReplyResult.Forwarded, await DeliverAsync(Mail("noreply@mail.example", address, question, "Auto-Submitted: auto-generated")));
        Assert.Equal(ReplyResult.Forwarded, await DeliverAsync(Redirected(Invitation("parents@school.example"))));
        await GoAsync(user, "/");
        await ExpectAsync(user, "Code: 304298959 <b>", "today-forwarded");
        await GoAsync(user, "/invitations");
        await user.PressAsync($"Yes : {Title}");
        var reply = await _host.ReadMailAsync(Organizer);
        Assert.Matches($"PARTSTAT=ACCEPTED.*:mailto:{ben.Address}", reply.Calendar);
        Assert.DoesNotContain(address.Split('+', '@')[1], $"{reply.Mail}{reply.Calendar}", StringComparison.Ordinal);
        Assert.Equal(ReplyResult.Forwarded, await DeliverAsync(Redirected(Invitation("parents@school.example", "CANCEL", sequence: 1))));
        Assert.Contains("STATUS:CANCELLED", await ben.ReadCalendarAsync(), StringComparison.Ordinal);

        await GoAsync(user, "/settings");
        await user.PointAsync(user.Page.GetByText("Replace or turn off"));
        await user.PressAsync("Replace address");
        Assert.NotEqual(address, await ReadAddressAsync(user));
        Assert.Equal(ReplyResult.Kept, await DeliverAsync(Redirected(Invitation(ben.Address, uid: "late"))));
        await user.PointAsync(user.Page.GetByText("Replace or turn off"));
        await user.PressAsync("Turn off forwarding");
        await ExpectAsync(user, "Forwarding is turned off", "settings-forwarding-off");

        byte[] Redirected(string calendar) => Mail(Organizer, "parents@school.example", Gmail(calendar), $"Delivered-To: {address}");
    }

    [Fact]
    public async Task Apps_of_two_partners_get_one_mail_and_a_guests_reply_is_left_alone()
    {
        using var ann = await _host.NewAsync("Ann Berg");
        using var ben = await _host.NewAsync("Ben Holm");
        var (anns, bens) = (await ChangeAsync(ann, "create"), await ChangeAsync(ben, "create"));

        var mail = Mail(ann.Address, $"{anns}, {bens}", Multipart("mixed", Attached(Mail(Organizer, ann.Address, Exchange(Invitation(ann.Address))))));
        Assert.Equal(ReplyResult.Forwarded, await DeliverAsync(mail));

        foreach (var phone in new[] { ann.Owner.Phone, ben.Owner.Phone })
            Assert.Equal(Title, $"{Read(await phone.GetAsync(PathOf(phone)))["waiting"]!.AsArray().Single()!["event"]!["title"]}");
        Assert.Equal(anns, await ChangeAsync(ann, "create"));
        Assert.NotEqual(anns, await ChangeAsync(ann, "replace"));
        Assert.Null(await ChangeAsync(ben, "remove"));
        Assert.Equal(ReplyResult.Forged, await DeliverAsync(Mail(Organizer, $"{anns}, {bens}", Text("Hello"))));
        Assert.Null(await DeliverAsync(GuestMails.Words($"replies+{new string('a', 48)}@example.org", Organizer)));
        Assert.Equal(400, (await SendAsync(ann.Owner.Phone, "show")).Code);
    }

    private static string PathOf(Phone phone) => $"/api/v1/subscribers/{phone.Segment}/invitations";

    private static JsonNode Read(Answer answer) => JsonNode.Parse(answer.EnsureSuccess().Text)!;

    private static Task<Answer> SendAsync(Phone phone, string action) => phone.SendAsync(
        "POST", $"{PathOf(phone)}/forwarding", JsonSerializer.Serialize(new { requestId = Guid.NewGuid(), action }), ("Content-Type", "application/json"));

    private static async Task<string?> ChangeAsync(Attendee who, string action) => (string?)Read(await SendAsync(who.Owner.Phone, action))["forwardingAddress"];

    private static async Task<string> ReadAddressAsync(PointerUser user) => (await user.Page.Locator("#forwarding + .card .copy").InnerTextAsync()).Trim();

    private static async Task ExpectAsync(PointerUser user, string text, string inspection)
    {
        Assert.Contains(text, await user.Page.ReadAsync(), StringComparison.Ordinal);
        Assert.Equal(string.Empty, string.Join('\n', await user.Page.InspectAsync(inspection)));
    }

    private Task<IResponse?> GoAsync(PointerUser user, string path) => user.GoAsync(new Uri(_host.Account.Gateway.Address, path));

    // On a busy machine, a mail may be postponed because the directory is slow. A new handler remembers no failure.
    private async Task<ReplyResult?> DeliverAsync(byte[] raw)
    {
        ReplyResult? result = null;
        await Eventually.HoldsAsync("the mail is processed", async () =>
        {
            var handler = ActivatorUtilities.CreateInstance<ForwardedMailHandler>(_host.Account.Services);
            return (result = await handler.TryHandleAsync(MailboxMail.Of(raw), Stop)) != ReplyResult.Postponed;
        });
        return result;
    }
}
