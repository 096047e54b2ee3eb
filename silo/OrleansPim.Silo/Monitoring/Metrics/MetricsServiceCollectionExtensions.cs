using System.Diagnostics.Metrics;
using OpenTelemetry.Metrics;

namespace OrleansPim.Silo.Monitoring.Metrics;

/// <summary>Registers what <c>/metrics</c> shows.</summary>
internal static class MetricsServiceCollectionExtensions
{
    /// <summary>The cardinality limit per instrument, which protects Prometheus. The operations on six stores by outcome need 168 series.</summary>
    private const int MaximumSeriesOfInstrument = 200;

    /// <summary>Bucket bounds for all durations, in seconds: fine around an embedded store's commit time, coarse up to a hung store.</summary>
    private static readonly double[] DurationBuckets = [.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10];

    public static IServiceCollection AddNodeMetrics(this IServiceCollection services)
    {
        services.AddSingleton<ReadyGauge>();
        services.AddSingleton<RegionGauges>();
        services.AddSingleton<ReplicationGauges>();
        services.AddSingleton<LossGauges>();
        services.AddSingleton<RecentFailedChecks>();
        services.AddOpenTelemetry().WithMetrics(metrics => metrics
            .AddMeter("OrleansPim*")
            .AddMeter("Microsoft.Orleans")
            .AddMeter("System.Runtime")
            .AddView(Stream)
            .AddPrometheusExporter(exporter =>
            {
                // Labels come only from small fixed sets; the scope's name would be one more on every series.
                exporter.ScopeInfoEnabled = false;
                exporter.TargetInfoEnabled = false;
            }));
        return services;
    }

    private static MetricStreamConfiguration Stream(Instrument instrument) => instrument is Histogram<double> { Unit: "s" }
        ? new ExplicitBucketHistogramConfiguration { Boundaries = DurationBuckets, CardinalityLimit = MaximumSeriesOfInstrument }
        : new MetricStreamConfiguration { CardinalityLimit = MaximumSeriesOfInstrument };
}
