using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansPim.Replication;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Certificates;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Network;
using OrleansPim.Tests.Silo.Diagnoses;

namespace OrleansPim.Tests.Silo.Security;

/// <summary>Goal: one IPv6 /64 is one client for the node's log limits. Method: addresses as values, without any connection.</summary>
/// <remarks><c>DenialThrottleTests</c> and <c>MailSignInTests</c> check the other limits that count by address.</remarks>
public sealed class ClientAddressLimitTests
{
    private static readonly IPAddress[] Addresses = [IPAddress.Parse("2001:db8::1"), IPAddress.Parse("2001:db8::2:2"), IPAddress.Parse("2001:db8:0:1::1")];

    [Fact]
    public void Invalid_admin_tokens_are_logged_once_for_each_network()
    {
        var attempts = new RefusedAttempts(notes: null!, new RandomIdSource(), new TestClock(), Options.Create(new NodeOptions()));

        Assert.Equal([true, false, true], Addresses.Select(address => attempts.IsNews(address, "unknown")).ToList());
    }

    [Fact]
    public async Task Failed_handshakes_are_logged_once_for_each_network()
    {
        using var authority = new TestAuthority();
        using var meters = new TestMeters();
        using var log = new RecordedLog("OrleansPim");
        await using var services = new ServiceCollection().AddLogging().BuildServiceProvider();
        var (path, time) = (authority.Issue("one"), new TestClock(TimeProvider.System.GetUtcNow()));
        var files = new CertificateOptions { Path = path, KeyPath = Path.ChangeExtension(path, "key") };
        var certificate = new LiveCertificate(new CertificateUse(CertificateUse.Cluster, "Pim:Test", files), time, NullLogger<LiveCertificate>.Instance);
        var connection = new FirstMiddleware(services);
        new ClusterTls(new CertificateWatch([certificate], meters), time, new Logger<ClusterTls>(new LoggerFactory([log]))).Serve(connection);

        foreach (var address in Addresses)
            await connection.Build()(new DefaultConnectionContext { RemoteEndPoint = new IPEndPoint(address, 1) });

        Assert.Equal(2, log.Lines.Count);
    }

    // Leaves TLS out, so that no handshake completes.
    private sealed class FirstMiddleware(IServiceProvider services) : IConnectionBuilder
    {
        private ConnectionDelegate? _first;

        public IServiceProvider ApplicationServices => services;

        public IConnectionBuilder Use(Func<ConnectionDelegate, ConnectionDelegate> middleware)
        {
            _first ??= middleware(_ => Task.CompletedTask);
            return this;
        }

        public ConnectionDelegate Build() => _first!;
    }
}
