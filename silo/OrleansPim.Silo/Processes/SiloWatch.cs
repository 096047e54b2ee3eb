using System.Diagnostics.Metrics;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Membership;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Processes;

/// <summary>Reports missing silos on the status page, in <c>pim status</c>, in the log and as a metric.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed partial class SiloWatch : IPeriodicJob
{
    private readonly MembershipRegister _membership;
    private readonly ILogger _logger;
    private volatile SilosReport? _report;

    public SiloWatch(MembershipRegister membership, IMeterFactory meters, ILogger<SiloWatch> logger)
    {
        (_membership, _logger) = (membership, logger);
        meters.Create(SiloMeter.Name).CreateObservableGauge(
            "pim.silos.missing", () => _report is { } report ? Math.Max(0, report.Expected - report.Serving) : 0,
            description: "Expected silos of the cluster that are not serving.");
    }

    /// <summary>The latest report; <see langword="null"/> until the membership table has been read.</summary>
    public SilosReport? Report => _report;

    public TimeSpan Period => TimeSpan.FromSeconds(5);

    public int FailureEvent => 5503;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var (serving, expected, missing) = (await _membership.ReadTableAsync(cancellationToken)).Attendance;
        var report = new SilosReport(
            serving, expected, [.. missing.Select(silo => new MissingSilo(silo.HostName, silo.SiloAddress.Endpoint.ToString(), silo.IAmAliveTime))]);
        if (!report.IsComplete && report.Describe() is var found && found != _report?.Describe())
            LogMissing(found);
        _report = report;
    }

    [LoggerMessage(5502, LogLevel.Warning, "{Found}")]
    private partial void LogMissing(string found);
}
