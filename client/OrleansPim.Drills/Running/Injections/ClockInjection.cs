using System.Globalization;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Skews one silo's clock, by another offset in each pulse (repetition), and tests grain activation after each jump back.</summary>
internal sealed class ClockInjection(DrillInjection injection, DrillSilo silo, ActivationProbe probe) : IInjection
{
    private const int GraceSeconds = 15;

    private readonly List<double> _offsets = [];
    private bool _isAhead;

    public IReadOnlyList<string> Targets => [silo.Name];

    public InjectionFindings Findings => new(0, 0, false,
    [
        new DrillCheck(
            "the clock was offset while the workload ran",
            _offsets.Count == injection.Pulses && !_offsets.Contains(0),
            string.Join(", ", _offsets.Select(offset => offset.ToString("+0;-0", CultureInfo.InvariantCulture) + " s"))),
        .. probe.Checks("after the clock jumps back"),
    ]);

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        await probe.PrepareAsync(cancellationToken).ConfigureAwait(false);
        var request = new ClockRequest(injection.OffsetsSeconds![pulse], injection.Seconds + GraceSeconds);
        await silo.Administration.ShiftClockAsync(request, cancellationToken).ConfigureAwait(false);
    }

    public Task<bool> IsOverAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    public async Task InspectAsync(CancellationToken cancellationToken)
    {
        var offset = (await silo.Administration.GetFaultsAsync(cancellationToken).ConfigureAwait(false)).ClockOffsetSeconds;
        _offsets.Add(offset);

        // A clock that is ahead jumps back when it is corrected.
        _isAhead = offset > 0;
        if (offset < 0)
            await probe.ProbeAsync(cancellationToken).ConfigureAwait(false);
    }

    public async Task HealAsync(Action<string> say)
    {
        try
        {
            await silo.Administration.HealClockAsync(CancellationToken.None).ConfigureAwait(false);
            if (Interlocked.Exchange(ref _isAhead, false))
                await probe.ProbeAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (AdministrationException exception)
        {
            say($"could not reset the clock of {silo.Name}; the offset will expire automatically: {exception.Message}");
        }
    }
}
