using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Mail;

namespace OrleansPim.Tests.Gateway.Mail;

/// <summary>Goal: a message arrives as it was written, or the sender hears why not. Method: an SMTP server on loopback.</summary>
public sealed class MailSenderTests
{
    [Fact]
    public async Task Message_arrives_in_any_script_and_its_subject_adds_no_header()
    {
        await using var server = await MailServer.StartAsync();

        await NewSender(server).SendAsync("ann@example.org", "Grüße\r\nBcc: eve@example.org", "¿Qué tal?\n.\n李", TestContext.Current.CancellationToken);

        var message = await server.ReadAsync();
        Assert.Equal(("ann@example.org", "Example Cloud", 0), (message.To.Mailboxes.Single().Address, message.From.Single().Name, message.Bcc.Count));
        Assert.StartsWith("Grüße", message.Subject, StringComparison.Ordinal);
        Assert.Equal("¿Qué tal?\n.\n李", message.TextBody!.ReplaceLineEndings("\n").TrimEnd());
    }

    [Fact]
    public async Task Server_without_TLS_gets_nothing_unless_that_was_allowed()
    {
        await using var server = await MailServer.StartAsync();

        var failure = await Assert.ThrowsAsync<MailException>(
            () => NewSender(server, options => options.PlainText = false).SendAsync("ann@example.org", "Link", "secret", TestContext.Current.CancellationToken));

        Assert.Contains("STARTTLS", failure.Message, StringComparison.Ordinal);
        Assert.Equal(0, server.Unread);
    }

    [Theory, InlineData(MailServer.Unknown, "550"), InlineData("ann", "not valid"), InlineData("ann@example.org, eve@example.org", "not valid")]
    public async Task Refusal_names_its_cause_and_no_person(string to, string cause)
    {
        await using var server = await MailServer.StartAsync();

        var failure = await Assert.ThrowsAsync<MailException>(() => NewSender(server).SendAsync(to, "Hello", "Hello", TestContext.Current.CancellationToken));

        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("@", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mail.example.org:587", "help@example.org", null, null, "Pim:Mail:Server")]
    [InlineData("smtp://ann:secret@mail.example.org", "help@example.org", null, null, "Pim:Mail:Server")]
    [InlineData("smtps://mail.example.org", null, null, null, "Pim:Mail:From")]
    [InlineData("smtps://mail.example.org", "help@example.org", "ann", null, "Pim:Mail:User")]
    [InlineData(null, null, null, "pim.example.org", "Pim:Mail:PagesUrl")]
    public void Wrong_setting_is_named(string? server, string? from, string? user, string? pages, string setting)
    {
        var options = new MailOptions { Server = server, From = from, User = user, PagesUrl = pages is null ? null : new Uri(pages, UriKind.RelativeOrAbsolute) };

        Assert.StartsWith(setting, new MailOptionsValidator().Validate(null, options).FailureMessage, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("out.example.org", "https://pim.example.org", "out.example.org"), InlineData(null, "https://pim.example.org", "pim.example.org")]
    [InlineData(null, "http://localhost:8080", "example.org"), InlineData(null, "http://127.0.0.1", "example.org"), InlineData(null, null, "example.org")]
    public async Task EHLO_has_a_fully_qualified_name(string? name, string? pages, string expected)
    {
        await using var relay = new ScriptedRelay();
        var options = relay.NewOptions();
        (options.HostName, options.PagesUrl) = (name, pages is null ? null : new Uri(pages));

        await new MailSender(Options.Create(options), TimeProvider.System).SendAsync("ann@example.org", "Hi", "Hi", TestContext.Current.CancellationToken);

        Assert.Contains($"EHLO {expected}", relay.Steps);
        options.HostName = "pod-7";
        Assert.StartsWith("Pim:Mail:HostName", new MailOptionsValidator().Validate(null, options).FailureMessage, StringComparison.Ordinal);
    }

    private static MailSender NewSender(MailServer server, Action<MailOptions>? change = null)
    {
        var options = new MailOptions();
        server.Configure(options);
        change?.Invoke(options);
        return new MailSender(Options.Create(options), TimeProvider.System);
    }
}
