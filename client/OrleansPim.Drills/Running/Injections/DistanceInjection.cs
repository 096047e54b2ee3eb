using OrleansPim.Client.Administration;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Delays every region as if it were far away, and times the requests of subscribers that are not in memory.</summary>
/// <param name="injection">The delays of each pulse.</param>
/// <param name="regions">All regions, nearest first. Of five, two each get the first and the second delay.</param>
/// <param name="silos">The silos, which inject the delays.</param>
/// <param name="phones">The subscribers to time.</param>
internal sealed class DistanceInjection(DrillInjection injection, IReadOnlyList<string> regions, SiloGroup silos, ColdPhones phones) : IInjection
{
    /// <summary>The time for the measurement. A delay ends by itself after it, should this program die.</summary>
    private const int MeasurementSeconds = 180;

    private readonly List<DrillCheck> _checks = [];
    private IReadOnlyList<int> _delays = [];

    public IReadOnlyList<string> Targets => [regions[^1]];

    public InjectionFindings Findings => InjectionFindings.None with { Checks = _checks };

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        _delays = injection.DelaysMilliseconds![pulse];
        for (var index = 0; index < regions.Count; index++)
        {
            var (region, delay) = (regions[index], _delays[2 * index / (regions.Count - 1)]);
            var request = new FaultRequest("latency", Math.Min(600, injection.Seconds + MeasurementSeconds), delay);
            if (delay > 0)
                await Task.WhenAll(silos.All.Select(silo => silo.Administration.InjectFaultAsync(region, request, cancellationToken))).ConfigureAwait(false);
        }
    }

    public Task<bool> IsOverAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    public async Task InspectAsync(CancellationToken cancellationToken)
    {
        var measured = await phones.MeasureAsync(TimeSpan.FromMilliseconds(_delays[^1]), cancellationToken).ConfigureAwait(false);
        foreach (var (cold, local) in measured.Zip(phones.Undelayed))
        {
            // One round trip to the slowest region, and for a poll less than a second one. Local work counts twice, because the workload runs beside it.
            var limit = _delays[^1] + ((cold.Method == "PROPFIND" ? 1 : 4) * _delays[1]) + (2 * local.Median);
            _checks.Add(new DrillCheck(
                $"with regions at {string.Join('/', _delays)} ms, a cold {cold.Method} waits for the slowest region at most once",
                cold.Failure is null && cold.Fastest <= limit,
                cold.Failure ?? FormattableString.Invariant(
                    $"median {cold.Median:0} ms; fastest {cold.Fastest:0} ms, limit {limit:0} ms; median {local.Median:0} ms without delays"),
                cold.Failure is null ? FailureKind.MissedDeadline : FailureKind.Other));
        }
    }

    public Task HealAsync(Action<string> say) => RegionInjection.HealAsync(silos, regions, say);
}
