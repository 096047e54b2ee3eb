using System.Globalization;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Loses more regions for good than a quorum survives, and has the service go on from those that are left, as an operator does.</summary>
/// <param name="injection">What to do.</param>
/// <param name="regions">Which regions are lost.</param>
/// <param name="silos">Through whom.</param>
/// <param name="time">The clock.</param>
internal sealed class LossInjection(DrillInjection injection, IReadOnlyList<string> regions, SiloGroup silos, TimeProvider time) : IInjection
{
    private const int GraceSeconds = 15;

    /// <summary>How long everybody is left held, so that monitoring and phones see it.</summary>
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    /// <summary>How long the regions may take to be brought together.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private bool _isBroken;
    private bool _wasNeeded;
    private double? _unitedSeconds;
    private double _releaseSeconds;
    private long _released;
    private long _left = -1;

    public IReadOnlyList<string> Targets => regions;

    public InjectionFindings Findings => new(0, 0, true,
    [
        new DrillCheck(
            "no subscriber is served while too few regions remain",
            _wasNeeded,
            _wasNeeded ? "`pim recover` reported that a recovery is needed" : "`pim recover` reported no problem"),
        new DrillCheck(
            "forced recovery resumes from the remaining data",
            _unitedSeconds is not null,
            _unitedSeconds is { } seconds ? Text($"{seconds:0.0} s after the command") : "it did not resume"),
        new DrillCheck(
            "all subscribers are served once the hold is lifted",
            _left == 0,
            Text($"hold lifted for {_released} in {_releaseSeconds:0.0} s, {_left} remaining")),
    ]);

    private AdministrationClient Silo => silos.All[0].Administration;

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        _isBroken = true;
        var request = new FaultRequest(injection.Fault, injection.Seconds + GraceSeconds);
        await Task.WhenAll(regions.Select(region => Silo.InjectFaultAsync(region, request, cancellationToken))).ConfigureAwait(false);
    }

    public Task<bool> IsOverAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    public async Task InspectAsync(CancellationToken cancellationToken) =>
        _wasNeeded = await Silo.GetRecoveryAsync(cancellationToken).ConfigureAwait(false) is { State: RecoveryReport.Needed, Refusal: null };

    public async Task HealAsync(Action<string> say)
    {
        if (!_isBroken)
            return;
        _isBroken = false;
        try
        {
            foreach (var region in regions)
                await Silo.HealAsync(region, CancellationToken.None).ConfigureAwait(false);
            await RecoverAsync(say).ConfigureAwait(false);
        }
        catch (AdministrationException exception)
        {
            say($"the recovery was interrupted; resume it with pim recover: {exception.Message}");
        }
    }

    private async Task RecoverAsync(Action<string> say)
    {
        say("starting forced recovery");
        var begin = time.GetTimestamp();
        var report = await Silo.BeginRecoveryAsync(CancellationToken.None).ConfigureAwait(false);
        while (report.State != RecoveryReport.Recovering)
        {
            if (time.GetElapsedTime(begin) > Patience)
                return;
            await Task.Delay(Step, time, CancellationToken.None).ConfigureAwait(false);
            report = await Silo.GetRecoveryAsync(CancellationToken.None).ConfigureAwait(false);
        }

        _unitedSeconds = time.GetElapsedTime(begin).TotalSeconds;
        await Task.Delay(Look, time, CancellationToken.None).ConfigureAwait(false);
        say("lifting the hold for all subscribers");
        await ReleaseAsync().ConfigureAwait(false);
        if (_left == 0)
            await Silo.EndRecoveryAsync(report.Id!.Value, CancellationToken.None).ConfigureAwait(false);
    }

    private async Task ReleaseAsync()
    {
        var begin = time.GetTimestamp();
        _left = 0;
        await foreach (var page in Paging.ReadAsync(
            (string? after) => Silo.RecoverAsync(new RecoveryRequest { After = after, Release = true }, CancellationToken.None), page => page.After))
            (_released, _left) = (_released + page.Released, _left + page.Checked - page.Served);
        _releaseSeconds = time.GetElapsedTime(begin).TotalSeconds;
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
