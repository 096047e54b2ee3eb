using OrleansPim.Tests.Gateway.Mail;
using OrleansPim.Tests.Silo.Desk;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: an operator can test mail, and sees why it fails. Method: <c>pim</c> against a running node with a mail server on loopback.</summary>
[Trait("Category", "Integration")]
public sealed class MailCommandTests(DeskNode desk) : IClassFixture<DeskNode>
{
    [Fact]
    public async Task Test_mail_is_sent_or_fails_with_its_cause_and_is_counted()
    {
        using var http = desk.Node.NewAdministrationClient();

        var sent = await CommandLine.RunAsync(desk.Node, "mail", "test", "sre+test@example.org");
        var refused = await CommandLine.RunAsync(desk.Node, "mail", "test", MailServer.Unknown);
        var busy = await CommandLine.RunAsync(desk.Node, "mail", "test", MailServer.Busy);
        var invalid = await CommandLine.RunAsync(desk.Node, "mail", "test", "sre");

        Assert.Equal((0, 1, 1, 2), (sent.ExitCode, refused.ExitCode, busy.ExitCode, invalid.ExitCode));
        Assert.Equal("Test mail", (await desk.ReadMailAsync("sre+test@example.org")).Subject);
        Assert.Matches("(?s)550.*known", refused.Output);
        Assert.Contains("451", busy.Output, StringComparison.Ordinal);
        var metrics = await http.GetStringAsync(new Uri("/metrics", UriKind.Relative), TestContext.Current.CancellationToken);
        foreach (var (result, count) in ((string, int)[])[("sent", 1), ("retried", 0), ("failed", 2)])
            Assert.Matches($$"""pim_mail_messages_total\{[^}]*result="{{result}}"[^}]*\} {{count}}\b""", metrics);
    }
}
