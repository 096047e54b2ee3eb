using System.Diagnostics.Metrics;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Settings.Certificates;

/// <summary>Looks at the files of all certificates of this process again and again.</summary>
internal sealed class CertificateWatch : BackgroundService
{
    /// <summary>The time between two looks.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly IReadOnlyList<LiveCertificate> _certificates;
    private readonly TimeProvider _time;

    public CertificateWatch(IEnumerable<LiveCertificate> certificates, IMeterFactory meters, TimeProvider time)
    {
        (_certificates, _time) = ([.. certificates], time);
        meters.Create(SiloMeter.Name).CreateObservableGauge(
            "pim.certificate.expiring",
            () => _certificates.Select(one => new Measurement<int>(one.Trouble is null ? 0 : 1, new KeyValuePair<string, object?>("certificate", one.Purpose))),
            description: "1 while a certificate expires soon, or a newer one cannot be used.");
    }

    /// <summary>The certificate for one purpose.</summary>
    public LiveCertificate Find(string purpose) => _certificates.Single(one => one.Purpose == purpose);

    /// <summary>What a person should know about them.</summary>
    public IReadOnlyList<string> Troubles => [.. _certificates.Select(one => one.Trouble).OfType<string>()];

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, _time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            foreach (var certificate in _certificates)
                certificate.Look();
        }
    }
}
