using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.TestKit;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.Tests.Silo.Subscribers.Scheduling;

/// <summary>Goal: the mail server's limits hold for all silos together. Method: two silos with one SMTP server.</summary>
[Trait("Category", "Slow")]
public sealed class SharedRelayTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Two_silos_share_one_budget_and_account_mail_still_leaves()
    {
        await using var smtp = await MailServer.StartAsync();
        await using var first = NewHost(smtp, first: null);
        await first.InitializeAsync();
        await using var second = NewHost(smtp, first);
        await second.InitializeAsync();
        List<MailOutcome> outcomes = [];

        for (var number = 0; number < 8; number++)
        {
            var sender = (number % 2 == 0 ? first : second).Services.GetRequiredService<InvitationSender>();
            outcomes.Add(await sender.SendNoticeAsync(new Guid(number, 0, 0, new byte[8]), "ann@example.org", "Notice", "text", Stop));
        }

        Assert.Equal([.. Enumerable.Repeat(MailOutcome.Accepted, 4), .. Enumerable.Repeat(MailOutcome.Unavailable, 4)], outcomes);
        Assert.True(await second.Services.GetRequiredService<MailQueue>().SendAsync("bea@example.org", "Link", "text", Stop));
        await Eventually.HoldsAsync("the server has five mails", () => smtp.Unread == 5);
        Assert.Equal(4, new[] { first, second }.Sum(host => host.Meters.Read("pim.mail.held", "reason=budget") ?? 0));
    }

    private static GatewayHost NewHost(MailServer smtp, GatewayHost? first) => new()
    {
        First = first,
        Cluster = first?.Cluster ?? new(regions: 3, seed: 7),
        Scheduling = new() { Mail = smtp },
        Configure = services => services.Configure<MailOptions>(mail => mail.DailyLimit = 8),
    };
}
