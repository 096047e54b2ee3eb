using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MailKit.Net.Smtp;

namespace OrleansPim.Outbound.Mail;

/// <summary>An SMTP client that refuses a revoked certificate, but not one whose revocation status is unknown.</summary>
/// <param name="authorities">The only trusted CAs; if empty, those of the system.</param>
internal sealed class RelayClient(X509Certificate2Collection authorities) : SmtpClient
{
    /// <summary>Short, because a firewall that drops the request for a revocation list must not use up the timeout of the message.</summary>
    private static readonly TimeSpan DownloadTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Sets the rules for a mail server's certificate.</summary>
    public static SslClientAuthenticationOptions Trusting(X509Certificate2Collection authorities, SslClientAuthenticationOptions options)
    {
        options.CertificateChainPolicy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.Online,
            UrlRetrievalTimeout = DownloadTimeout,
            VerificationFlags = X509VerificationFlags.IgnoreEndRevocationUnknown | X509VerificationFlags.IgnoreCertificateAuthorityRevocationUnknown
                | X509VerificationFlags.IgnoreRootRevocationUnknown,
            TrustMode = authorities.Count > 0 ? X509ChainTrustMode.CustomRootTrust : X509ChainTrustMode.System,
        };
        options.CertificateChainPolicy.CustomTrustStore.AddRange(authorities);
        return options;
    }

    protected override SslClientAuthenticationOptions GetSslClientAuthenticationOptions(
        string host, RemoteCertificateValidationCallback remoteCertificateValidationCallback) =>
        Trusting(authorities, base.GetSslClientAuthenticationOptions(host, remoteCertificateValidationCallback));
}
