using Microsoft.Extensions.Options;
using OrleansPim.Grains.Hosting;
using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Monitoring.Health;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Settings.Certificates;

namespace OrleansPim.Silo.StatusPage;

/// <summary>Supplies the status page of a gateway that has no regions configured.</summary>
internal sealed class GatewayStatus(
    SiloContact contact, Readiness readiness, CertificateWatch certificates, RecentFailedChecks checks, IOptions<PimGrainsOptions> grains, TimeProvider time)
{
    private static readonly SafetyView Nothing = new(0, 0, 0, 0, TimeSpan.Zero, 0, 0);

    private readonly DateTimeOffset _began = time.GetUtcNow();

    /// <summary>Returns the gateway's current state.</summary>
    public StatusView Read() => new(time.GetUtcNow(), _began, readiness.IsStarted, Quorum: 0, Voting: 0, [], Nothing, [], [], HoldsLedgers: false)
    {
        Version = grains.Value.WriterRelease,
        Silos = contact.Count,
        Certificates = certificates.Troubles,
        FailedChecks = checks.Describe([]),
    };
}
