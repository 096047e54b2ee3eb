using OrleansPim.Client.Administration;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Injects a fault into regions through the silos' admin API.</summary>
/// <param name="injection">The fault's parameters.</param>
/// <param name="regions">The affected regions.</param>
/// <param name="silos">The cluster's silos.</param>
/// <param name="watch">Provides the regions' current health.</param>
/// <param name="time">The clock.</param>
internal sealed class RegionInjection(DrillInjection injection, IReadOnlyList<string> regions, SiloGroup silos, RegionWatch watch, TimeProvider time)
    : IInjection
{
    /// <summary>How much longer than planned a fault may last before it heals by itself, should this program die.</summary>
    private const int GraceSeconds = 15;

    private const int MaximumSealLooks = 150;

    private static readonly TimeSpan SealPause = TimeSpan.FromMilliseconds(200);

    private IReadOnlyDictionary<string, string?> _lives = new Dictionary<string, string?>();
    private long _damaged;
    private long _repaired;

    public IReadOnlyList<string> Targets => regions;

    public InjectionFindings Findings => new(_damaged, _repaired, HasNewIncarnation(), []);

    // A fault that destroys a store's contents is injected once. A fault on the path between a silo and the store is injected on each silo.
    private IEnumerable<AdministrationClient> Victims => injection.Fault is "wipe" or "rollback"
        ? [silos.All[0].Administration] : silos.All.Select(silo => silo.Administration);

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        _lives = watch.Last?.Regions.ToDictionary(region => region.Name, region => region.Incarnation) ?? [];
        if (injection.Fault == "forgery")
            await SealAsync(cancellationToken).ConfigureAwait(false);
        var request = new FaultRequest(
            injection.Fault, injection.Seconds + GraceSeconds, injection.LatencyMilliseconds, injection.Blobs, injection.AgeSeconds);
        foreach (var region in regions)
        {
            // Every silo reads the same damaged blobs, so the largest number is that of the store.
            var faults = await Task.WhenAll(Victims.Select(victim => victim.InjectFaultAsync(region, request, cancellationToken))).ConfigureAwait(false);
            _damaged += faults.Max(fault => fault.DamagedBlobs);
        }

        if (injection.DamagesBlobs)
            await silos.TellAllAsync(silo => silo.BeginScrubAsync(cancellationToken)).ConfigureAwait(false);
    }

    public async Task<bool> IsOverAsync(CancellationToken cancellationToken)
    {
        if (!injection.EndsWithRepair)
            return false;
        return injection.DamagesBlobs
            ? await CountDamagedAsync(cancellationToken).ConfigureAwait(false) == 0
            : HasNewIncarnation() && watch.Last is { Healthy: true };
    }

    public async Task InspectAsync(CancellationToken cancellationToken) =>
        _repaired = _damaged - await CountDamagedAsync(cancellationToken).ConfigureAwait(false);

    public Task HealAsync(Action<string> say) => HealAsync(silos, regions, say);

    /// <summary>Removes the faults of these regions on every silo.</summary>
    public static async Task HealAsync(SiloGroup silos, IReadOnlyList<string> regions, Action<string> say)
    {
        foreach (var silo in silos.All)
        {
            foreach (var region in regions)
            {
                try
                {
                    await silo.Administration.HealAsync(region, CancellationToken.None).ConfigureAwait(false);
                }
                catch (AdministrationException exception)
                {
                    say($"could not remove the fault in region {region} on {silo.Name}; it will expire automatically: {exception.Message}");
                }
            }
        }
    }

    // Only authenticated (sealed) records resist forgery, so the drill seals the regions first. If that is impossible, the request fails at once.
    private async Task SealAsync(CancellationToken cancellationToken)
    {
        var first = silos.All[0].Administration;
        if ((await first.GetRegionsAsync(cancellationToken).ConfigureAwait(false)).Seals is not { Stage: SealReport.Sealed })
            await first.SealAsync(cancellationToken).ConfigureAwait(false);
        foreach (var silo in silos.All)
        {
            // The other silos notice the seal when they next poll the regions. A silo that never does refuses the fault.
            for (var attempt = 0; attempt < MaximumSealLooks; attempt++)
            {
                var report = await silo.Administration.GetRegionsAsync(cancellationToken).ConfigureAwait(false);
                if (report.Seals is null or { Stage: SealReport.Sealed } or { Failure: not null })
                    break;
                await Task.Delay(SealPause, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<long> CountDamagedAsync(CancellationToken cancellationToken)
    {
        var faults = await silos.GetFaultsAsync(cancellationToken).ConfigureAwait(false);
        return faults.Faults.Select(fault => fault.RemainingBlobs).DefaultIfEmpty().Max();
    }

    private bool HasNewIncarnation() => watch.Last is { } report && regions.All(name => report.Regions.Any(
        region => region.Name == name && region.HasVote && region.Incarnation is not null && region.Incarnation != _lives.GetValueOrDefault(name)));
}
