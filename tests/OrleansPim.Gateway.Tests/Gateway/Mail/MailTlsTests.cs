using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Mail;

namespace OrleansPim.Tests.Gateway.Mail;

/// <summary>Goal: a relay under a private CA gets mail, unless its certificate is bad. Method: a CA, its revocation list and a relay on loopback.</summary>
public sealed class MailTlsTests : IDisposable
{
    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private static readonly byte[] Serial = [1, 2, 3];

    private readonly X509Certificate2 _authority = NewAuthority();
    private readonly string _path = Path.GetTempFileName();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _authority.Dispose();
        File.Delete(_path);
    }

    [Theory, InlineData(null), InlineData("/unavailable.crl"), InlineData("/empty.crl")]
    public async Task Relay_under_a_private_CA_gets_mail_even_if_no_revocation_list_can_be_fetched(string? list) => Assert.Null(await SendAsync(list));

    [Fact]
    public async Task Revoked_certificate_is_refused() => Assert.Contains("revoked", await SendAsync("/revoked.crl"), StringComparison.Ordinal);

    [Fact]
    public async Task Certificate_of_an_unknown_CA_is_refused_and_the_setting_is_named() =>
        Assert.Contains("Pim:Mail:AuthorityPath", await SendAsync(list: null, isTrusted: false), StringComparison.Ordinal);

    [Fact]
    public async Task Certificate_for_another_host_is_refused() =>
        Assert.Contains("TLS", await SendAsync(list: null, address: "127.0.0.2"), StringComparison.Ordinal);

    [Theory, InlineData("", "contains no PEM certificate"), InlineData(".missing", "cannot be read")]
    public void Unusable_CA_file_is_named_at_start(string suffix, string cause)
    {
        var options = new MailOptions { Server = "smtps://mail.example.org", From = "help@example.org", AuthorityPath = _path + suffix };

        Assert.StartsWith($"Pim:Mail:AuthorityPath {cause}", new MailOptionsValidator().Validate(null, options).FailureMessage, StringComparison.Ordinal);
    }

    // The name is unique, because .NET caches revocation lists on disk by issuer and URL.
    private static X509Certificate2 NewAuthority()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN=Test CA {RandomNumberGenerator.GetHexString(16)}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        return request.CreateSelfSigned(Now.AddDays(-2), Now.AddDays(2));
    }

    /// <returns>The cause of the failure, or <see langword="null"/> if the relay got the mail.</returns>
    private async Task<string?> SendAsync(string? list, bool isTrusted = true, string address = "127.0.0.1")
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using var lists = builder.Build();
        lists.Run(ServeListAsync);
        await lists.StartAsync(Stop);
        using var certificate = Issue(address, list is null ? null : lists.Urls.First() + list);
        await using var relay = new ScriptedRelay { Certificate = certificate };
        await File.WriteAllTextAsync(_path, _authority.ExportCertificatePem(), Stop);
        var options = relay.NewOptions();
        options.AuthorityPath = isTrusted ? _path : null;

        // A download that times out on a busy machine is not an error, so the revocation list gets several chances.
        for (var attempts = list == "/revoked.crl" ? 10 : 1; attempts > 0; attempts--)
        {
            var sender = new MailSender(Options.Create(options), TimeProvider.System);
            if (await Record.ExceptionAsync(() => sender.SendAsync("ann@example.org", "Hello", "Hello", Stop)) is { } failure)
                return Assert.IsType<MailException>(failure).Message;
        }

        Assert.Contains(ScriptedRelay.End, relay.Steps);
        return null;
    }

    private async Task ServeListAsync(HttpContext http)
    {
        var list = new CertificateRevocationListBuilder();
        if (http.Request.Path == "/revoked.crl")
            list.AddEntry(Serial, Now.AddHours(-1));
        if (http.Request.Path == "/unavailable.crl")
            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        else
            await http.Response.Body.WriteAsync(list.Build(_authority, 1, Now.AddDays(1), HashAlgorithmName.SHA256, thisUpdate: Now.AddHours(-1)));
    }

    private X509Certificate2 Issue(string address, string? list)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) = (new CertificateRequest("CN=relay", key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        names.AddIpAddress(IPAddress.Parse(address));
        request.CertificateExtensions.Add(names.Build());
        if (list is not null)
            request.CertificateExtensions.Add(CertificateRevocationListBuilder.BuildCrlDistributionPointExtension([list]));
        using var issued = request.Create(_authority, Now.AddDays(-1), Now.AddDays(1), Serial);
        return issued.CopyWithPrivateKey(key);
    }
}
