using System.Globalization;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Rolls a simulated version out to the last silo, once for each defect. After a stop, it repairs the damage as the runbook says.</summary>
internal sealed class RolloutInjection(
    IReadOnlyList<string> defects, string region, DrillTarget target, RolloutCrowd crowd, SiloReturn back, Action<string> say, TimeProvider time)
    : IInjection, IDisposable
{
    private const string Good = "good";
    private const int StopWithinSeconds = 120;

    /// <summary>In percent of the subscribers: the first step's cohort, and the largest size that its random selection plausibly gives.</summary>
    private const double FirstStep = 1, LargestFirstCohort = 2.5;

    private static readonly TimeSpan StepLength = TimeSpan.FromSeconds(20), PollInterval = TimeSpan.FromSeconds(1);

    private readonly List<DrillCheck> _checks = [];
    private CancellationTokenSource? _stop;
    private Task _phones = Task.CompletedTask;
    private Task _watching = Task.CompletedTask;
    private string _defect = "";
    private DateTimeOffset _startedAt, _joinedAt;
    private DateTimeOffset? _stoppedAt;

    public IReadOnlyList<string> Targets => [Canary];

    public InjectionFindings Findings => new(0, 0, false, _checks);

    private string Canary => target.Silos.All[^1].Name;

    private string Version => $"drill+{_defect}";

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        (_defect, _startedAt, _stoppedAt) = (defects[pulse], time.GetUtcNow(), null);
        var deleter = _defect == Good ? await AddDeleterAsync(pulse, cancellationToken).ConfigureAwait(false) : null;
        var request = new RolloutRequest(Version) { Subscribers = deleter is null ? crowd.Listed : [.. crowd.Listed, deleter.Subscriber] };
        await target.Silos.AskAsync(silo => silo.StartRolloutAsync(request, cancellationToken)).ConfigureAwait(false);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _phones = crowd.RunAsync(_stop.Token);
        await RestartAsync($"--Pim:Faults:Release={_defect}").ConfigureAwait(false);
        _joinedAt = time.GetUtcNow();
        _watching = deleter is null ? AwaitStopAsync(_stop.Token) : AdvanceAsync(deleter, _stop.Token);
    }

    public async Task<bool> IsOverAsync(CancellationToken cancellationToken)
    {
        if (_watching.IsCompleted)
            await _watching.ConfigureAwait(false);
        return _watching.IsCompleted;
    }

    public Task InspectAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task HealAsync(Action<string> say)
    {
        if (_stop is not { } stop)
            return;
        var (hasEnded, isInterrupted) = (_watching.IsCompletedSuccessfully, stop.IsCancellationRequested);
        await stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_phones, _watching).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dispose();
        try
        {
            await RestartAsync().ConfigureAwait(false);
            var report = await target.Silos.AskAsync(silo => silo.GetRolloutAsync(CancellationToken.None)).ConfigureAwait(false);

            // The checks read every subscriber twice, which an interrupted drill has no time for.
            await (isInterrupted ? RevertAsync(report) : _defect == Good ? CheckGoodAsync(report, hasEnded) : CheckStopAsync(report)).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is AdministrationException or PhoneException)
        {
            Check("the result can be inspected", false, exception.Message);
        }

        try
        {
            await target.Silos.AskAsync(silo => silo.AbortRolloutAsync(forgets: true, CancellationToken.None)).ConfigureAwait(false);
        }
        catch (AdministrationException exception)
        {
            say($"the rollout could not be deleted; run pim rollout abort --forget: {exception.Message}");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _stop?.Dispose();
        _stop = null;
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private void Check(string criterion, bool passed, string measured, FailureKind kind = FailureKind.Other) =>
        _checks.Add(new DrillCheck($"{_defect}: {criterion}", passed, measured, kind));

    private async Task<PollingPhone> AddDeleterAsync(int pulse, CancellationToken cancellationToken)
    {
        try
        {
            return await crowd.AddAsync($"deleter-{pulse}", new SubscriberShape(Contacts: 100, Events: 1, Changes: 0), cancellationToken).ConfigureAwait(false);
        }
        catch (PhoneException failure)
        {
            throw new DrillRefusedException($"Could not create the drill's data: {failure.Message}");
        }
    }

    private async Task RestartAsync(params IReadOnlyList<string> arguments)
    {
        say($"{Canary} restarts with {(arguments.Count == 0 ? "the old version" : $"version {Version}")}");
        var former = target.Processes!.FindProcess(Canary);
        target.Processes.ChooseProgram(Canary, program: null, arguments);
        await target.Processes.SignalAsync(Canary, "TERM", CancellationToken.None).ConfigureAwait(false);
        await back.AwaitAsync(Canary, former, say).ConfigureAwait(false);
    }

    // The phones go on for one more step, so that damage after the stop would show.
    private async Task AwaitStopAsync(CancellationToken cancellationToken)
    {
        while ((await target.Silos.AskAsync(silo => silo.GetRolloutAsync(cancellationToken)).ConfigureAwait(false)).State == RolloutState.Running)
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        _stoppedAt = time.GetUtcNow();
        say("the rollout has stopped itself");
        await Task.Delay(StepLength, time, cancellationToken).ConfigureAwait(false);
    }

    private async Task AdvanceAsync(PollingPhone deleter, CancellationToken cancellationToken)
    {
        await AwaitStepAsync().ConfigureAwait(false);
        say($"a subscriber of the cohort deletes all contacts, and then region {region} becomes slow");
        var deletion = await PhoneTurn.RunAsync(() => deleter.DeleteContactsAsync(cancellationToken), time).ConfigureAwait(false);
        Check("a subscriber's own mass deletion is served", deletion.IsServed, deletion.Failure?.Message ?? "all contacts deleted");
        var (compared, report) = (0L, await AwaitEvidenceAsync().ConfigureAwait(false));
        var slow = new FaultRequest("latency", (int)(2 * StepLength.TotalSeconds), LatencyMilliseconds: 300);
        await target.Silos.TellAllAsync(silo => silo.InjectFaultAsync(region, slow, cancellationToken)).ConfigureAwait(false);
        while (report.State == RolloutState.Running)
        {
            try
            {
                var next = await target.Silos.AskAsync(silo => silo.AdvanceRolloutAsync(cancellationToken)).ConfigureAwait(false);
                compared += report.Evidence?.Checked ?? 0;
                say(next.Describe());
                report = next.State == RolloutState.Running ? await AwaitStepAsync().ConfigureAwait(false) : next;
            }
            catch (AdministrationException refusal) when (refusal.Error == AdministrationError.Refused)
            {
                // The rollout has begun to suspect the new version since its status was read, so wait for more evidence.
                say(refusal.Message);
                await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
                report = await AwaitEvidenceAsync().ConfigureAwait(false);
            }
        }

        Check("the old version checks the cohort's changes", compared > 0, Text($"{compared:N0} entries compared with their requests"));

        async Task<RolloutReport> AwaitStepAsync()
        {
            await Task.Delay(StepLength, time, cancellationToken).ConfigureAwait(false);
            return await AwaitEvidenceAsync().ConfigureAwait(false);
        }

        async Task<RolloutReport> AwaitEvidenceAsync()
        {
            while (true)
            {
                var step = await target.Silos.AskAsync(silo => silo.GetRolloutAsync(cancellationToken)).ConfigureAwait(false);
                if (step.MissingEvidence.Count == 0)
                    return step;
                await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task CheckGoodAsync(RolloutReport report, bool hasEnded)
    {
        Check("the rollout passes every step without a stop", hasEnded && report.State == RolloutState.None, report.Describe());
        Check(
            "no request of the crowd fails",
            crowd.Failures.Count == 0,
            Text($"{crowd.Failures.Count} of {crowd.Turns:N0} turns failed. {crowd.Failures.FirstOrDefault()}").TrimEnd());
        var changed = await crowd.TakeChangedAsync().ConfigureAwait(false);
        Check("no other item changes", changed.Count == 0, $"{changed.Count} subscribers with other changes", FailureKind.LostData);
    }

    private async Task CheckStopAsync(RolloutReport report)
    {
        var touched = await ListTouchedAsync().ConfigureAwait(false);
        Check(
            Text($"the version writes only to the cohort of {FirstStep} % and the listed subscribers"),
            touched.Count > 0 && touched.Except(crowd.Listed).Count() <= Math.Max(5, crowd.Count * LargestFirstCohort / 100),
            Text($"{touched.Except(crowd.Listed).Count()} of {crowd.Count:N0} subscribers, and {touched.Intersect(crowd.Listed).Count()} listed ones"));
        var commands = report.RevertCommands.Select(command => command.Split(' ')).ToList();
        var isRare = _defect == "rare" && commands.Count > 0;
        var seconds = (_stoppedAt - (isRare ? DateTimeOffset.Parse(commands[0][5], CultureInfo.InvariantCulture) : _joinedAt))?.TotalSeconds;
        Check(
            $"the rollout stops itself within {StopWithinSeconds} s of {(isRare ? "the first damaged entry" : "the silo's start")}",
            report.State == RolloutState.Stopped && seconds <= StopWithinSeconds,
            seconds is null ? "never" : Text($"{seconds:0} s. {report.Reason}"),
            FailureKind.MissedDeadline);
        var damaged = await crowd.TakeChangedAsync().ConfigureAwait(false);
        var items = await crowd.CountDamagedItemsAsync(damaged).ConfigureAwait(false);
        Check(
            "the printed command names exactly the subscribers whose phones saw damage",
            damaged.SetEquals(report.Damaged) && (damaged.Count > 0 || _defect is "fail" or "slow"),
            $"{report.Damaged.Count} named, {damaged.Count} damaged, with {items} items");
        await RevertAsync(report).ConfigureAwait(false);
        var changed = await crowd.TakeChangedAsync().ConfigureAwait(false);
        var (left, outside) = (await crowd.CountDamagedItemsAsync(damaged).ConfigureAwait(false), changed.Union(damaged).Except(touched).Count());
        Check(
            "after that command, all damaged items are back and nobody outside the cohort has changed",
            left == 0 && outside == 0,
            $"{items - left} of {items} items are back, {outside} other subscribers have changed",
            FailureKind.LostData);
    }

    private async Task RevertAsync(RolloutReport report)
    {
        foreach (var command in report.RevertCommands)
        {
            if (command.Split(' ') is ["pim", "release", "revert", var version, "--since", var since, "--until", var until, .. var ids])
                await target.Silos.AskAsync(silo => silo.RevertAsync(ids, version, since, until, CancellationToken.None)).ConfigureAwait(false);
        }
    }

    private async Task<List<string>> ListTouchedAsync()
    {
        var since = _startedAt.ToString("O", CultureInfo.InvariantCulture);
        return await Paging.ReadAsync(
                (string? after) => target.Silos.AskAsync(silo => silo.GetReleasesAsync(since, after, SubscriberList.DefaultLimit, CancellationToken.None)),
                page => page.After)
            .SelectMany(page => page.Subscribers).Where(one => one.Releases.Any(release => release.Release == Version))
            .Select(one => one.Id).Where(crowd.Contains).ToListAsync(CancellationToken.None);
    }
}
