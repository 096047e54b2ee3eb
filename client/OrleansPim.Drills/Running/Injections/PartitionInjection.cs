using OrleansPim.Client.Administration;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Cuts a silo off from the other silos, while gateways and regions still reach it.</summary>
/// <remarks>If that lasts long enough, the others declare it dead. It then exits, and the cluster's supervisor restarts it without the fault.</remarks>
internal sealed class PartitionInjection(DrillInjection injection, DrillSilo silo, SiloReturn back) : IInjection
{
    private const int GraceSeconds = 15;

    private bool _isInjected;
    private bool _answers;

    public IReadOnlyList<string> Targets => [silo.Name];

    public InjectionFindings Findings => new(0, 0, false,
    [
        // It reports no time, because a silo that was declared dead still answers for a moment.
        new DrillCheck("the partitioned silo or its replacement answers", _answers, _answers ? "it answers" : "no response"),
    ]);

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        _isInjected = true;
        await silo.Administration.PartitionAsync(injection.Seconds + GraceSeconds, cancellationToken).ConfigureAwait(false);
    }

    public Task<bool> IsOverAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    public Task InspectAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task HealAsync(Action<string> say)
    {
        if (!Interlocked.Exchange(ref _isInjected, false))
            return;
        try
        {
            await silo.Administration.HealPartitionAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (AdministrationException exception)
        {
            say($"could not end the partition of {silo.Name}; it ends when the silo restarts, or expires automatically: {exception.Message}");
        }

        _answers = await back.AwaitAsync(silo.Name, former: null, say).ConfigureAwait(false) is not null;
    }
}
