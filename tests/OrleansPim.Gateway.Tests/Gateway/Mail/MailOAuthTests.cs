using System.Text;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Mail;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Gateway.Mail;

/// <summary>Goal: mail leaves without a password, and a wrong setting is named. Method: a scripted relay and a token endpoint on loopback.</summary>
public sealed class MailOAuthTests
{
    private readonly TestClock _clock = new();

    [Theory]
    [InlineData("XOAUTH2", null, "client_credentials", "client_credentials"), InlineData("OAUTHBEARER", "first", "refresh_token first", "refresh_token next")]
    public async Task Token_is_reused_until_it_expires_or_is_refused(string mechanism, string? refreshToken, string firstGrant, string laterGrant)
    {
        await using var tokens = await TokenServer.StartAsync();
        await using var relay = new ScriptedRelay();
        var sender = NewSender(relay, new MailOAuthOptions { TokenUrl = tokens.Url, ClientSecret = TokenServer.Secret, RefreshToken = refreshToken });

        await TrySendAsync(null);
        await TrySendAsync(null);
        _clock.Advance(TimeSpan.FromMinutes(55));
        var refusal = await TrySendAsync("535 5.7.3 Authentication unsuccessful");
        await TrySendAsync(null);

        Assert.Equal([firstGrant, laterGrant, laterGrant], tokens.Grants);
        var logins = relay.Steps.Where(line => line.StartsWith($"AUTH {mechanism} ", StringComparison.Ordinal))
            .Select(line => Encoding.ASCII.GetString(Convert.FromBase64String(line.Split(' ')[2])).Split("Bearer ")[1].TrimEnd('\u0001'));
        Assert.Equal(["pim.1", "pim.1", "pim.2", "pim.3"], logins);
        Assert.Contains("Pim:Mail:OAuth", refusal.Message, StringComparison.Ordinal);

        // The relay refuses each sender, so that every attempt signs in.
        Task<MailException> TrySendAsync(string? login)
        {
            relay.Respond = step => step switch { "EHLO" => $"250-relay.example\r\n250 AUTH {mechanism}", "AUTH" => login, "MAIL" => "550 no", _ => null };
            return FailAsync(sender);
        }
    }

    [Fact]
    public async Task Wrong_secret_is_reported_without_being_shown()
    {
        await using var tokens = await TokenServer.StartAsync();
        await using var relay = new ScriptedRelay();

        var failure = await FailAsync(NewSender(relay, new MailOAuthOptions { TokenUrl = tokens.Url, ClientSecret = "mistyped" }));

        Assert.Equal("Pim:Mail:OAuth:TokenUrl issued no token (401 invalid_client): check the settings in Pim:Mail:OAuth.", failure.Message);
        Assert.False(failure.IsTemporary);
    }

    [Theory]
    [InlineData("https://login.example.org/token", "secret", "pim", null, null)]
    [InlineData(null, "secret", "pim", null, "OAuth:TokenUrl must")]
    [InlineData("http://login.example.org/token", "secret", "pim", null, "OAuth:TokenUrl must")]
    [InlineData("token", "secret", "pim", null, "OAuth:TokenUrl must")]
    [InlineData("https://login.example.org/token", null, "pim", null, "OAuth needs ClientId")]
    [InlineData("https://login.example.org/token", "secret", null, null, "OAuth needs User")]
    [InlineData("https://login.example.org/token", "secret", "pim", "password", "OAuth needs User")]
    public void Wrong_setting_is_named(string? url, string? secret, string? user, string? password, string? expected)
    {
        var oauth = new MailOAuthOptions { TokenUrl = url is null ? null : new Uri(url, UriKind.RelativeOrAbsolute), ClientId = "id", ClientSecret = secret };
        var options = new MailOptions { Server = "smtps://mail.example.org", From = "help@example.org", User = user, Password = password, OAuth = oauth };

        var failure = new MailOptionsValidator().Validate(null, options).FailureMessage;

        Assert.StartsWith(expected is null ? "valid" : $"Pim:Mail:{expected}", failure ?? "valid", StringComparison.Ordinal);
    }

    private static Task<MailException> FailAsync(MailSender sender) =>
        Assert.ThrowsAsync<MailException>(() => sender.SendAsync("ann@example.org", "Hello", "Hello", TestContext.Current.CancellationToken));

    private MailSender NewSender(ScriptedRelay relay, MailOAuthOptions oauth)
    {
        var options = relay.NewOptions();
        (options.User, options.OAuth, oauth.ClientId, oauth.Scope) = ("pim", oauth, "id", "pim");
        return new MailSender(Options.Create(options), _clock);
    }
}
