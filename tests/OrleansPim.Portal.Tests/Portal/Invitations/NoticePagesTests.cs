using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using NodaTime;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Outbound.Notices;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.Mail;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Portal.Invitations;

/// <summary>Goal: what a guest writes reaches the organizer, as text. Method: raw mails to a whole gateway, and the organizer's mail and pages.</summary>
public sealed class NoticePagesTests(InvitationHost host, SharedChromium chromium) : IClassFixture<InvitationHost>, IClassFixture<SharedChromium>
{
    private readonly string _guest = host.NewAddress("gran");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Words_of_a_guest_arrive_by_mail_on_Today_and_in_the_API_until_they_are_dismissed()
    {
        var (ann, to) = await InviteAsync();
        using var owner = ann;

        Assert.Equal(ReplyResult.Told, await DeliverAsync(GuestMails.Words(to, _guest, "I am in <b>hospital</b>.\nhttps://pim.example.org/x")));

        var mail = await host.Account.ReadMailToAsync(ann.Address);
        Assert.Equal(($"Message from {_guest}", "auto-generated"), (mail.Subject, mail.Headers["Auto-Submitted"]));
        Assert.True(mail.Headers.Contains(NoticeSender.Header));
        Assert.Matches("> Lunch · Monday, 6 March 2090, 10:00\\s+> I am in <b>hospital</b>.\\s+> https", mail.TextBody);
        var page = await ann.Browser.GetAsync("/");
        Assert.Contains("I am in <b>hospital</b>.", page.Text, StringComparison.Ordinal);
        Assert.DoesNotMatch("<b>|href=\"http", page.Html);
        var (phone, path) = (ann.Owner.Phone, $"{Family.Api(ann.Owner.Phone)}/notices");
        var notice = Assert.Single(JsonSerializer.Deserialize<JsonElement>((await phone.GetAsync(path)).Body).GetProperty("notices").EnumerateArray());
        Assert.Equal(("guestWrote", "calendar"), (notice.GetProperty("kind").GetString(), notice.GetProperty("collection").GetString()));
        Assert.Equal(400, (await phone.SendAsync("DELETE", $"{path}/first")).Code);
        Assert.Equal(200, (await phone.SendAsync("DELETE", $"{path}/{notice.GetProperty("id").GetInt64()}")).Code);
        Assert.DoesNotContain("hospital", (await ann.Browser.GetAsync("/")).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Content-Type: text/html\r\n\r\n<style>p{}</style><p>Late &amp; sorry</p>", "Late & sorry", false)]
    [InlineData("Content-Type: text/plain; charset=iso-8859-1\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\nSp=E4ter", "Später", false)]
    [InlineData("Content-Type: image/png; name=map.png\r\n\r\nx", "", true)]
    public void Text_of_a_mail_is_read_in_any_form(string rest, string text, bool isShortened) => Assert.Equal(
        new Contracts.Scheduling.GuestMail("gran@example.org", text) { IsShortened = isShortened },
        ReplyMail.TryRead(Encoding.ASCII.GetBytes($"From: gran@example.org\r\n{rest}"))!.Words);

    [Fact]
    public void Every_kind_and_reason_has_its_sentences_in_every_language()
    {
        var notices = Enum.GetValues<NoticeKind>().SelectMany(
            kind => Enum.GetValues<NoticeReason>().Select(reason => new AccountNotice(kind, default) { Reason = reason, Count = (int)reason % 3 }));
        var mail = new NoticeMail { Id = default, Subscriber = default, Recipient = null, Profile = new(), Notices = [.. notices] };

        Assert.Distinct(InvitationWords.All.Select(words => new NoticeText(words.Language, DateTimeZone.Utc).Write(mail, null).Text));
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Organizer_reads_and_dismisses_notices_and_turns_their_mails_off_by_mouse()
    {
        var (ann, to) = await InviteAsync();
        using var owner = ann;
        var opened = await host.Account.Of(ann.Owner.Phone).Scheduling.OpenInvitationAsync(ReplyMail.TryRead(GuestMails.Words(to, _guest))!.Tokens[0], Stop);
        var reply = Attendee.Unfold(Encoding.UTF8.GetString(opened!.Message!))
            .Replace("METHOD:REQUEST", "METHOD:REPLY", StringComparison.Ordinal).Replace("NEEDS-ACTION", "DECLINED", StringComparison.Ordinal)
            .Replace(_guest, "neighbour@example.net", StringComparison.Ordinal).Split('\n')
            .Where(line => !line.StartsWith("ATTENDEE", StringComparison.Ordinal) || !line.Contains(ann.Address, StringComparison.Ordinal));
        await ann.Owner.PutEventAsync("dentist", "DTSTART:20200101T230000", "RRULE:FREQ=DAILY", "SUMMARY:Dentist");
        await DeliverAsync(GuestMails.OutOfOffice(to, _guest));
        await DeliverAsync(GuestMails.Words(to, _guest, "Can I bring the dog?"));
        await ann.InviteAsync("Choir rehearsal", MailServer.Unknown);
        await ann.SeeAsync("/", "did not reach");
        await DeliverAsync(Encoding.UTF8.GetBytes($"To: {to}\r\nContent-Type: text/calendar\r\n\r\n{string.Join("\r\n", reply)}"));
        await DeliverAsync(GuestMails.Words(to, _guest, $"Dear Ann,\n\nI am in hospital and cannot come.\n\nLove, Gran\n\n> {new string('x', 300)}"));
        var user = new PointerUser(await chromium.OpenAsync(Screen.Desktop), Screen.Desktop);
        await user.GoAsync(new Uri(host.Account.Gateway.Address, "/"));
        await user.SignInAsync(ann.Owner.Phone.Subscriber.Value, ann.Owner.Phone.Password!);

        Assert.InRange((await user.Page.GetByText("Dentist").First.BoundingBoxAsync())!.Y, 0, Screen.Desktop.Height / 2);
        Assert.StartsWith("Your message did not reach", await user.Page.Locator(".notices h3").First.InnerTextAsync(), StringComparison.Ordinal);
        await user.PointAsync(user.Page.GetByText("More notices (1)"));
        Assert.Equal(string.Empty, string.Join('\n', await user.Page.InspectAsync("today-notices")));
        await user.Page.NavigateByAsync(() => user.PointAsync(user.Page.GetByRole(AriaRole.Link, new() { Name = "Answer recorded" })));
        Assert.Contains("Answered by neighbour@example.net", await user.Page.ReadAsync(), StringComparison.Ordinal);
        await user.GoAsync(new Uri(host.Account.Gateway.Address, "/"));
        await user.PressAsync("Dismiss all");
        Assert.DoesNotContain("hospital", await user.Page.ReadAsync(), StringComparison.Ordinal);
        await user.GoAsync(new Uri(host.Account.Gateway.Address, "/settings"));
        await user.PointAsync(user.Page.GetByLabel("Email me about"));
        await user.Page.NavigateByAsync(() => user.PointAsync(user.Page.Locator("form[action='/settings/invitations'] button")));

        Assert.True(await host.Account.Of(ann.Owner.Phone).Scheduling.GetInfoAsync(Stop) is { OmitsNoticeMails: true, SendsNothing: false });
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Bounce_of_an_answer_to_an_outside_organizer_reaches_the_guest_and_its_token_opens_no_page()
    {
        await using var mailed = new InvitationHost { Account = new() { Schedules = true, HasMailbox = true } };
        await mailed.InitializeAsync();
        using var ann = await mailed.NewAsync("Ann", confirms: true);
        await ann.ImportAsync("Fair", $"ORGANIZER:mailto:{_guest}", $"ATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:{ann.Address}");
        await ann.Owner.PressAsync("/invitations", "Yes");
        var from = (await mailed.ReadMailAsync(_guest)).Mail.From.Mailboxes.Single().Address;

        Assert.Equal(ReplyResult.Told, await DeliverAsync(GuestMails.Report(from, _guest, "failed"), mailed));

        Assert.Matches($"needs your attention.*did not reach {_guest} Fair.*came back", await ann.Owner.ReadAsync("/?wait=1"));
        Assert.Equal(410, (await ann.Browser.GetAsync($"/invitation/{from.Split('+', '@')[1]}")).Status);
    }

    [Theory, InlineData(1280), InlineData(390), Trait("Category", "Slow")]
    public async Task Guests_are_pasted_with_their_names(int width)
    {
        var (second, screen) = (host.NewAddress("doe"), Screen.Of(width));
        using var ann = await host.NewAsync("Ann", confirms: true);
        var user = new PointerUser(await chromium.OpenAsync(screen), screen);
        await user.GoAsync(new Uri(host.Account.Gateway.Address, $"/agenda/new?from={Attendee.Day}"));
        await user.SignInAsync(ann.Owner.Phone.Subscriber.Value, ann.Owner.Phone.Password!);
        Assert.True(await user.Page.GetByText("separated by commas").IsVisibleAsync());
        Assert.Empty(await user.Page.InspectAsync("event-new-guests"));

        await user.TypeAsync("Title", "Tea");
        await user.Page.GetByLabel("Add guests").FillAsync($"Gran <{_guest}>, \"Doe, Jane\" <{second}>");
        await user.PressAsync("Save");

        Assert.Equal(("REQUEST", "REQUEST"), ((await host.ReadMailAsync(_guest)).Method, (await host.ReadMailAsync(second)).Method));
    }

    [Fact]
    public async Task Hints_about_an_unconfirmed_address_mention_invitations()
    {
        using var ann = await host.NewAsync("Ann");

        foreach (var page in (string[])["/settings", "/"])
            Assert.Contains("sign-in links. Invitations also need a confirmed address.", await ann.Owner.ReadAsync(page), StringComparison.Ordinal);
    }

    /// <returns>The organizer, and the address to which the guest replies.</returns>
    private async Task<(Attendee Organizer, string To)> InviteAsync()
    {
        var ann = await host.NewAsync("Ann", confirms: true);
        await ann.InviteAsync("Lunch", _guest);
        await ann.SeeAsync(await ann.FindAsync("Lunch"), "Sent by email");
        return (ann, $"replies+{(await host.ReadMailAsync(_guest)).Link.Split('/')[^1]}@example.org");
    }

    private Task<ReplyResult> DeliverAsync(byte[] raw, InvitationHost? at = null) =>
        ActivatorUtilities.CreateInstance<ReplyRecorder>((at ?? host).Account.Services).RecordAsync(ReplyMail.TryRead(raw)!, TimeSpan.Zero, Stop);
}
