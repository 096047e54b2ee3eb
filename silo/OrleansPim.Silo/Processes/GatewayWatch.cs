using System.Diagnostics.Metrics;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Processes;

/// <summary>Reports a gateway that is dead, hangs or reaches no silo: on the status page, in <c>pim status</c>, in the log and by a metric.</summary>
/// <remarks>The properties are thread-safe. Checks must not overlap.</remarks>
internal sealed partial class GatewayWatch : IPeriodicJob
{
    private readonly GatewayAttendance _attendance = new();
    private readonly IGrainFactory _grains;
    private readonly KnownProcesses _known;
    private readonly RestartHistory _restarts;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile IReadOnlyList<string> _failingChecks = [];
    private volatile GatewaysReport? _report;
    private volatile IReadOnlyList<string> _versions = [];

    public GatewayWatch(
        IGrainFactory grains, KnownProcesses known, RestartHistory restarts, IMeterFactory meters, TimeProvider time, ILogger<GatewayWatch> logger)
    {
        (_grains, _known, _restarts, _time, _logger) = (grains, known, restarts, time, logger);
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableGauge(
            "pim.gateways.serving", () => _report?.Serving ?? 0, description: "Gateways of the cluster that this silo knows to be serving.");
        meter.CreateObservableGauge(
            "pim.gateways.missing", () => _report?.Missing.Count ?? 0, description: "Expected gateways of the cluster that are not reporting.");
    }

    /// <summary>The result of the last check; <see langword="null"/> until a check has succeeded.</summary>
    public GatewaysReport? Report => _report;

    /// <summary>The version of each running silo and gateway, from the same check.</summary>
    public IReadOnlyList<string> Versions => _versions;

    /// <summary>The silos and gateways in which a response check has recently withheld a result, with their versions.</summary>
    public IReadOnlyList<string> FailingChecks => _failingChecks;

    /// <summary>The time between two checks, and also the timeout of one.</summary>
    public TimeSpan Period => TimeSpan.FromSeconds(2);

    public int FailureEvent => 5505;

    // Any failure is expected, because the silo that hosts the process list may be gone. The last report stays.
    public bool IsExpected(Exception failure) => true;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var processes = await _grains.GetGrain<IProcessListGrain>(0).GetAsync(cancellationToken).WaitOrAbandonAsync(Period, _time, cancellationToken);
        _known.Add(processes);
        _restarts.Add(processes);
        _versions = [.. processes.Where(seen => !seen.HasEnded).Select(seen => seen.Process.Release)];
        _failingChecks = [.. processes.Where(seen => seen.HasFailedCheck).Select(seen => $"{seen.Process.Role} {seen.Process.Host} ({seen.Process.Release})")];
        var report = _attendance.Hear(processes, _time.GetUtcNow());
        if (report.Missing.Count > (_report?.Missing.Count ?? 0))
            LogMissing(report.Describe());
        _report = report;
    }

    [LoggerMessage(5504, LogLevel.Warning, "{Found}")]
    private partial void LogMissing(string found);
}
