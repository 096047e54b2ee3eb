using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Orleans.Configuration;
using Orleans.Connections.Security;
using OrleansPim.Contracts.Limits;
using OrleansPim.Gateway.Limits;

namespace OrleansPim.Silo.Settings.Certificates;

/// <summary>Mutual TLS between silos and gateways: each shows a certificate, and believes only one that comes from the authority of the settings.</summary>
/// <remarks>
/// Thread-safe. Names in certificates do not count, since silos come and go at any address. Each connection is made with the certificates of its moment, so
/// that new ones need no restart.
/// </remarks>
internal sealed partial class ClusterTls(CertificateWatch certificates, TimeProvider time, ILogger<ClusterTls> logger)
{
    /// <summary>How often the same refusal of the same machine is told.</summary>
    public static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private const int MaximumRemembered = 1_000;

    // What is sent as the name that is looked for; nobody looks at it.
    private const string AnyName = "orleanspim";

    private readonly LiveCertificate _certificate = certificates.Find(CertificateUse.Cluster);
    private readonly KeyedCounter<(ClientAddress, string)> _told = new(LogInterval, MaximumRemembered, time);

    /// <summary>Puts it before a connection that others make.</summary>
    public void Serve(IConnectionBuilder connection)
    {
        connection.Use(WatchHandshake);
        connection.UseServerTls(NewOptions());
    }

    /// <summary>Puts it before a connection that this process makes.</summary>
    public void Connect(IConnectionBuilder connection)
    {
        connection.Use(WatchHandshake);
        connection.UseClientTls(NewOptions());
    }

    // Orleans' own check hears nothing of whoever shows no certificate; ours does, so it takes the place of Orleans'.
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

    // Whoever speaks no TLS never comes as far as a certificate, and whoever refuses ours says little.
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

/// <summary>Lets silos and gateways prove to each other who they are.</summary>
internal static class ClusterTlsExtensions
{
    /// <summary>For a silo: towards silos and gateways.</summary>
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

    /// <summary>For a gateway: towards silos.</summary>
    public static void UseClusterTls(this IClientBuilder client)
    {
        client.Services.AddSingleton<ClusterTls>();
        client.Services.AddOptions<ClientConnectionOptions>().Configure<ClusterTls>((connections, tls) => connections.ConfigureConnection(tls.Connect));
    }
}
