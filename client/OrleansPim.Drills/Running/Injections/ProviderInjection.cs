using OrleansPim.Client.Administration;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Destroys one region's provider for good, and then follows the operator's steps to rebuild the region at another provider.</summary>
/// <remarks>
/// The quarantine comes first. It blocks the rebuild until no silo knows the old location, so a provider that did come back could never vote beside its
/// successor. The steps run before the fault counts as removed, so the criteria for the fault also cover the restarts and the rebuild.
/// </remarks>
internal sealed class ProviderInjection(
    string region, IRegionProviders providers, IClusterProcesses processes, SiloGroup silos, RegionWatch watch, Action<string> say, TimeProvider time)
    : IInjection
{
    private static readonly TimeSpan RebuildLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private string? _lostIncarnation;
    private string? _failure = "the move was not started";
    private double _seconds;

    public IReadOnlyList<string> Targets => [region];

    public InjectionFindings Findings => new(0, 0, _failure is null,
    [
        new DrillCheck(
            "the region is rebuilt at another provider and votes under a new incarnation",
            _failure is null,
            _failure ?? $"{_seconds:0.0} s after the quarantine, including a restart of every silo"),
    ]);

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        _lostIncarnation = Find(await silos.GetRegionsAsync(needsAll: true, cancellationToken).ConfigureAwait(false)).Incarnation;
        await providers.DestroyAsync(region, cancellationToken).ConfigureAwait(false);
    }

    public Task<bool> IsOverAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    public async Task InspectAsync(CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        try
        {
            say($"quarantining {region}, and creating an empty bucket at another provider");
            await silos.AskAsync(silo => silo.QuarantineAsync(region, cancellationToken)).ConfigureAwait(false);
            _failure = await providers.MoveAsync(region, cancellationToken).ConfigureAwait(false)
                ?? await RestartSilosAsync(cancellationToken).ConfigureAwait(false)
                ?? await RebuildAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (AdministrationException exception) when (exception.Error != AdministrationError.Unreachable)
        {
            _failure = $"a step was refused: {exception.Message}";
        }

        _seconds = time.GetElapsedTime(begin).TotalSeconds;
    }

    // The provider never returns, and the cluster ends with the drill.
    public Task HealAsync(Action<string> say) => Task.CompletedTask;

    private async Task<string?> RestartSilosAsync(CancellationToken cancellationToken)
    {
        var back = new SiloReturn(silos, processes, time);
        foreach (var silo in silos.All)
        {
            cancellationToken.ThrowIfCancellationRequested();
            say($"restarting {silo.Name} with the new location");
            var former = processes.FindProcess(silo.Name);
            await processes.SignalAsync(silo.Name, "TERM", cancellationToken).ConfigureAwait(false);
            if (await back.AwaitAsync(silo.Name, former, say).WaitAsync(cancellationToken).ConfigureAwait(false) is null)
                return $"{silo.Name} did not restart";
        }

        return Find(await silos.GetRegionsAsync(needsAll: true, cancellationToken).ConfigureAwait(false)) is { HasVote: false, Rebuild: null }
            ? null
            : "the quarantine did not block the rebuild";
    }

    private async Task<string?> RebuildAsync(CancellationToken cancellationToken)
    {
        say($"rebuilding {region}");
        await silos.AskAsync(silo => silo.RebuildAsync(region, admits: true, cancellationToken)).ConfigureAwait(false);
        var begin = time.GetTimestamp();
        while (time.GetElapsedTime(begin) < RebuildLimit)
        {
            if (watch.Last is { } report && Find(report) is { Available: true, HasVote: true, Incarnation: { } now } && now != _lostIncarnation)
                return null;
            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
        }

        return $"no vote {RebuildLimit.TotalSeconds:0} s after the rebuild was requested";
    }

    private RegionReport Find(RegionsReport report) => report.Regions.First(known => known.Name == region);
}
