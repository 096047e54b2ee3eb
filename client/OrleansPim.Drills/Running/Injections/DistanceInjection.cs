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

    private IEnumerable<(string Region, int Delay)> Delayed =>
        regions.Select((region, index) => (Region: region, Delay: _delays[2 * index / (regions.Count - 1)])).Where(one => one.Delay > 0);

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        _delays = injection.DelaysMilliseconds![pulse];
        foreach (var (region, delay) in Delayed)
        {
            var request = new FaultRequest(injection.Fault, Math.Min(600, injection.Seconds + MeasurementSeconds), delay);
            await silos.TellAllAsync(silo => silo.InjectFaultAsync(region, request, cancellationToken)).ConfigureAwait(false);
        }
    }

    public Task<bool> IsOverAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    public async Task InspectAsync(CancellationToken cancellationToken)
    {
        var measured = await phones.MeasureAsync(TimeSpan.FromMilliseconds(_delays[^1]), cancellationToken).ConfigureAwait(false);
        var faults = (await silos.GetFaultsAsync(cancellationToken).ConfigureAwait(false)).Faults;
        var undelayed = Delayed.Select(one => one.Region)
            .Where(region => faults.Count(fault => fault.Region == region && fault.Kind == injection.Fault) < silos.All.Count);
        _checks.AddRange(DistanceJudge.Judge(_delays, measured, phones.Undelayed, [.. undelayed]));
    }

    public Task HealAsync(Action<string> say) => RegionInjection.HealAsync(silos, regions, say);
}
