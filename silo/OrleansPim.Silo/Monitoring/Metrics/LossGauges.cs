using System.Diagnostics.Metrics;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Monitoring.Metrics;

/// <summary>Shows how many ledgers name what no region holds any more.</summary>
internal sealed class LossGauges
{
    public LossGauges(IMeterFactory meters, RegionScrubber scrubber) => meters.Create(SiloMeter.Name).CreateObservableGauge(
        "pim.incomplete_ledgers", () => (long)(scrubber.Losses?.Incomplete ?? 0), description: "Ledgers that need blobs that are missing from all regions.");
}
