using System.Diagnostics.Metrics;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Monitoring.Metrics;

/// <summary>Shows for each region whether its store answers, and whether it is kept from voting.</summary>
internal sealed class RegionGauges
{
    private static readonly DiagnosisKind[] Ailments = [.. Enum.GetValues<DiagnosisKind>().Where(kind => kind != DiagnosisKind.Healthy)];

    private readonly RegionSupervisor _supervisor;
    private readonly DiagnosisWatch _diagnoses;

    public RegionGauges(IMeterFactory meters, RegionSupervisor supervisor, DiagnosisWatch diagnoses)
    {
        _supervisor = supervisor;
        _diagnoses = diagnoses;
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableGauge(
            "pim.region.available", () => Measure(status => status.IsAvailable), description: "1 while the region's store answers.");
        meter.CreateObservableGauge(
            "pim.region.quarantined",
            () => Measure(status => status.Region.Standing.IsQuarantined),
            description: "1 while the region's store has no vote until it is rebuilt.");
        meter.CreateObservableGauge("pim.region.diagnosis", Diagnoses, description: "1 for the region's current diagnosis, 0 for all others.");
    }

    private IEnumerable<Measurement<int>> Diagnoses() =>
        from diagnosis in _diagnoses.Diagnoses
        from kind in Ailments
        select new Measurement<int>(
            diagnosis.Kind == kind ? 1 : 0,
            new KeyValuePair<string, object?>("region", diagnosis.Region.Value),
            new KeyValuePair<string, object?>("kind", kind.Name()));

    private IEnumerable<Measurement<int>> Measure(Func<RegionStatus, bool> value) => _supervisor.Statuses.Select(status =>
        new Measurement<int>(value(status) ? 1 : 0, new KeyValuePair<string, object?>("region", status.Region.Name.Value)));
}
