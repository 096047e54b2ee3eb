using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using OrleansPim.Grains.Hosting;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Monitoring.Health;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Monitoring.Metrics;

/// <summary>Shows whether the process does its work, from its first moment on: one that waits for its regions answers Prometheus, and has no other figure.</summary>
internal sealed class ReadyGauge
{
    public ReadyGauge(IMeterFactory meters, Readiness readiness, IOptions<PimGrainsOptions> options, TimeProvider time)
    {
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableGauge(
            "pim.ready",
            () => readiness.Obstacles().Count == 0 ? 1 : 0,
            description: "1 while the process has started and, unless it is a gateway, can use a quorum of regions.");
        meter.CreateObservableGauge("pim.blob.format", () => (int)RegionSet.NewestBlobFormat, description: "The newest blob format that this version reads.");
        var startedAt = time.GetUtcNow().ToUnixTimeSeconds();
        meter.CreateObservableGauge("pim.start.time", () => startedAt, "s", "When the process started, in seconds since 1970.");
        var version = new KeyValuePair<string, object?>("version", options.Value.WriterRelease);
        meter.CreateObservableGauge("pim.build_info", () => new Measurement<int>(1, version), description: "Always 1. The label names the process's version.");
    }
}
