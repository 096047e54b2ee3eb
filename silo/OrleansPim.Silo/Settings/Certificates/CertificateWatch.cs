using System.Diagnostics.Metrics;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Settings.Certificates;

/// <summary>Periodically reloads this process's certificates, and reports their problems.</summary>
internal sealed class CertificateWatch : IPeriodicJob
{
    private readonly IReadOnlyList<LiveCertificate> _certificates;

    public CertificateWatch(IEnumerable<LiveCertificate> certificates, IMeterFactory meters)
    {
        _certificates = [.. certificates];
        meters.Create(SiloMeter.Name).CreateObservableGauge(
            "pim.certificate.expiring",
            () => _certificates.Select(one => new Measurement<int>(one.Trouble is null ? 0 : 1, new KeyValuePair<string, object?>("certificate", one.Purpose))),
            description: "1 while a certificate expires soon, or a newer one cannot be used.");
    }

    /// <summary>The certificate for one purpose.</summary>
    public LiveCertificate Find(string purpose) => _certificates.Single(one => one.Purpose == purpose);

    /// <summary>The current warnings about the certificates.</summary>
    public IReadOnlyList<string> Troubles => [.. _certificates.Select(one => one.Trouble).OfType<string>()];

    public TimeSpan Period => TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public Task RunAsync(CancellationToken cancellationToken)
    {
        foreach (var certificate in _certificates)
            certificate.Look();
        return Task.CompletedTask;
    }
}
