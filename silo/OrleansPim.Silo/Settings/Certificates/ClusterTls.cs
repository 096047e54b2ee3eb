using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Orleans.Configuration;
using Orleans.Connections.Security;
using OrleansPim.Contracts.Limits;
using OrleansPim.Outbound.Limits;

namespace OrleansPim.Silo.Settings.Certificates;

/// <summary>Mutual TLS between silos and gateways: each presents a certificate, and trusts only those issued by the configured CA.</summary>
/// <remarks>
/// Thread-safe. Host names in certificates are not checked, because a silo may have any address. Each new connection uses the current certificates, so
/// a renewal needs no restart.
/// </remarks>
internal sealed partial class ClusterTls(CertificateWatch certificates, TimeProvider time, ILogger<ClusterTls> logger)
{
    /// <summary>The same failure with the same peer is logged once in this period.</summary>
    public static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private const int MaximumRemembered = 1_000;

    // The TLS server name (SNI) that clients send. It is never checked.
    private const string AnyName = "orleanspim";

    private readonly LiveCertificate _certificate = certificates.Find(CertificateUse.Cluster);
    private readonly KeyedCounter<(ClientAddress, string)> _told = new(LogInterval, MaximumRemembered, time);

    /// <summary>Adds TLS to inbound connections.</summary>
    public void Serve(IConnectionBuilder connection)
    {
        connection.Use(WatchHandshake);
        connection.UseServerTls(NewOptions());
    }

    /// <summary>Adds TLS to outbound connections.</summary>
    public void Connect(IConnectionBuilder connection)
    {
        connection.Use(WatchHandshake);
        connection.UseClientTls(NewOptions());
    }

    // Orleans' validation callback is not called for a peer without a certificate. So it is switched off, and Prepare installs one that is.
    private TlsOptions NewOptions() => new()
    {
        LocalServerCertificateSelector = (_, _) => _certificate.Current.Leaf,
        RemoteCertificateMode = RemoteCertificateMode.NoCertificate,
        SslProtocols = SslProtocols.None,
        OnAuthenticateAsServer = (context, tls) => Prepare(context, (SslServerAuthenticationOptions)tls.SslServerAuthenticationOptions),
        OnAuthenticateAsClient = (context, tls) => Prepare(context, (SslClientAuthenticationOptions)tls.SslClientAuthenticationOptions),
    };

    private void Prepare(ConnectionContext context, SslServerAuthenticationOptions tls)
    {
        tls.ServerCertificateSelectionCallback = null;
        tls.ServerCertificateContext = _certificate.Current.Context;
        tls.ClientCertificateRequired = true;
        tls.RemoteCertificateValidationCallback = (_, certificate, chain, _) => IsKnown(context, certificate, chain);
    }

    private void Prepare(ConnectionContext context, SslClientAuthenticationOptions tls)
    {
        tls.TargetHost = AnyName;
        tls.ClientCertificateContext = _certificate.Current.Context;
        tls.RemoteCertificateValidationCallback = (_, certificate, chain, _) => IsKnown(context, certificate, chain);
    }

    private bool IsKnown(ConnectionContext context, X509Certificate? certificate, X509Chain? sent)
    {
        if (certificate is not X509Certificate2 leaf)
        {
            Tell(context, "The peer presented no certificate.");
            return false;
        }

        using var chain = new X509Chain { ChainPolicy = { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck } };
        chain.ChainPolicy.CustomTrustStore.AddRange(_certificate.Current.Authorities);
        if (sent is not null)
            chain.ChainPolicy.ExtraStore.AddRange(sent.ChainPolicy.ExtraStore);
        if (chain.Build(leaf))
            return true;
        Tell(context, $"Its certificate {leaf.Subject} is not trusted: "
            + $"{string.Join(' ', chain.ChainStatus.Select(status => status.StatusInformation.Trim()).Distinct())}");
        return false;
    }

    // Logs failed handshakes that the validation callback does not see: the peer uses no TLS, or rejects this process's certificate.
    private ConnectionDelegate WatchHandshake(ConnectionDelegate next) => async context =>
    {
        await next(context);
        if (context.Features.Get<ITlsApplicationProtocolFeature>() is null)
            Tell(context, "The TLS handshake failed: the peer does not use TLS, or one side rejected the other's certificate.");
    };

    private void Tell(ConnectionContext context, string reason)
    {
        if (_told.TryTake((new ClientAddress((context.RemoteEndPoint as IPEndPoint)?.Address), reason), 1))
            LogRefused(context.RemoteEndPoint, reason);
    }

    [LoggerMessage(5053, LogLevel.Warning,
        "The connection with {Remote} failed. {Reason} All silos and gateways need certificates from the CA in Pim:Cluster:Certificate:AuthorityPath.")]
    private partial void LogRefused(EndPoint? remote, string reason);
}

/// <summary>Enables mutual TLS for Orleans' connections.</summary>
internal static class ClusterTlsExtensions
{
    /// <summary>Enables it for a silo's connections with other silos and with gateways.</summary>
    public static void UseClusterTls(this ISiloBuilder silo)
    {
        silo.Services.AddSingleton<ClusterTls>();
        silo.Services.AddOptions<SiloConnectionOptions>().Configure<ClusterTls>((connections, tls) =>
        {
            connections.ConfigureSiloInboundConnection(tls.Serve);
            connections.ConfigureGatewayInboundConnection(tls.Serve);
            connections.ConfigureSiloOutboundConnection(tls.Connect);
        });
    }

    /// <summary>Enables it for a gateway's connections to silos.</summary>
    public static void UseClusterTls(this IClientBuilder client)
    {
        client.Services.AddSingleton<ClusterTls>();
        client.Services.AddOptions<ClientConnectionOptions>().Configure<ClusterTls>((connections, tls) => connections.ConfigureConnection(tls.Connect));
    }
}
