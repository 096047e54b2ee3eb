using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>Diagnoses every region once a second, and logs when a diagnosis begins and ends.</summary>
/// <remarks>Thread-safe. Updates are serialized.</remarks>
internal sealed partial class DiagnosisWatch(SignReader signs, RegionSet regions, TimeProvider time, ILogger<DiagnosisWatch> logger) : IPeriodicJob
{
    private readonly Lock _gate = new();
    private volatile IReadOnlyList<RegionDiagnosis>? _diagnoses;

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public int FailureEvent => 5032;

    /// <summary>The diagnosis of each region, in the order of the configuration.</summary>
    public IReadOnlyList<RegionDiagnosis> Diagnoses => _diagnoses ?? Look();

    /// <summary>The diagnosis of one region.</summary>
    public RegionDiagnosis Of(RegionName region) => Diagnoses.Single(diagnosis => diagnosis.Region == region);

    /// <summary>Updates and returns the diagnoses.</summary>
    public IReadOnlyList<RegionDiagnosis> Look()
    {
        lock (_gate)
        {
            var before = _diagnoses;
            var now = Physician.Judge(signs.Read(), regions.Quorum.Size, time.GetUtcNow());
            return _diagnoses = [.. now.Select((diagnosis, index) => Compare(before?[index], diagnosis))];
        }
    }

    /// <inheritdoc/>
    public Task RunAsync(CancellationToken cancellationToken) => Task.FromResult(Look());

    private RegionDiagnosis Compare(RegionDiagnosis? before, RegionDiagnosis now)
    {
        if (before?.Kind == now.Kind)
            return now with { Since = before.Since };
        if (before is { Kind: not DiagnosisKind.Healthy })
            LogEnds(now.Region, before.Kind.Name(), now.Since - before.Since);
        if (now.Kind != DiagnosisKind.Healthy)
            LogBegins(now.Kind.NeedsPerson() ? LogLevel.Error : LogLevel.Warning, now.Region, now.Kind.Name(), now.Reason, now.Step);
        return now;
    }

    [LoggerMessage(EventId = 5030, Message = "Region {Region} is {Kind}: {Reason} Next step: {Step}")]
    private partial void LogBegins(LogLevel level, RegionName region, string kind, string reason, string step);

    [LoggerMessage(5031, LogLevel.Information, "Region {Region} is no longer {Kind}, after {Duration}.")]
    private partial void LogEnds(RegionName region, string kind, TimeSpan duration);
}
