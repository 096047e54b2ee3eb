using System.Diagnostics.Metrics;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Monitoring.Capacity;

/// <summary>Publishes the subscriber count, storage use and time until full. An unknown value has no series, rather than 0.</summary>
internal sealed class CapacityGauges
{
    private readonly CapacityWatch _watch;

    public CapacityGauges(IMeterFactory meters, CapacityWatch watch)
    {
        _watch = watch;
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableGauge("pim.subscribers", () => Count(census => census.Subscribers), description: "Subscribers in the regions, at the last census.");
        meter.CreateObservableGauge(
            "pim.quota.near", () => Count(census => census.NearQuota), description: "Subscribers that use over 90 % of the quota.");
        meter.CreateObservableGauge(
            "pim.quota.largest_ratio", () => Count(census => (double)census.LargestBytes / census.Quota),
                description: "The fraction of the quota that the largest subscriber uses.");
        meter.CreateObservableGauge("pim.room.used", () => Measure(place => place.Bytes), "By", "Bytes stored in a region or in the backup vault.");
        meter.CreateObservableGauge("pim.room.free", () => Measure(place => place.FreeBytes), "By",
            "Free space, limited by the disk and the configured capacity.");
        meter.CreateObservableGauge(
            "pim.room.left", () => Measure(place => place.DaysLeft * TimeSpan.SecondsPerDay ?? double.PositiveInfinity), "s",
                "Time until the storage location is full at the current growth rate.");
        meter.CreateObservableGauge("pim.room.short", () => Measure(place => place.IsShort ? 1 : 0),
            description: "1 while the storage location is low on space and needs more.");
    }

    private IEnumerable<Measurement<double>> Count(Func<CensusReport, double> value) => _watch.Report.Census is { } census ? [new Measurement<double>(value(census))] : [];

    private IEnumerable<Measurement<double>> Measure(Func<PlaceReport, double?> value) =>
        from place in _watch.Report.Places
        let measured = value(place)
        where measured is not null
        select new Measurement<double>(measured.Value, new KeyValuePair<string, object?>("place", place.Name));
}
