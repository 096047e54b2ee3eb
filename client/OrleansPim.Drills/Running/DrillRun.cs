using OrleansPim.Client.Administration;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running.Alerts;
using OrleansPim.Drills.Running.Injections;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running;

/// <summary>One drill from its steady state to its verdict.</summary>
internal sealed class DrillRun
{
    /// <summary>How long the workload continues after the last fault is removed.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(4);

    /// <summary>The longer period for drills that must show that the cluster serves as before.</summary>
    private static readonly TimeSpan LongAftermath = TimeSpan.FromSeconds(8);

    /// <summary>How long a drill waits for its steady state. Regions briefly count as unhealthy while their replicas are compared.</summary>
    private static readonly TimeSpan SteadyLimit = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a missing page is awaited after the fault's removal: a burn-rate alert can fire minutes after a short outage.</summary>
    public static readonly TimeSpan PageLimit = TimeSpan.FromMinutes(3);

    private readonly DrillDefinition _drill;
    private readonly IInjection _injection;
    private readonly SiloGroup _silos;
    private readonly DrillWorkload _workload;
    private readonly Action<string> _progress;
    private readonly TimeProvider _time;
    private readonly RegionWatch _watch;
    private readonly AlertWatch? _alerts;
    private readonly List<DrillMark> _marks = [];
    private readonly List<(double From, double To)> _faults = [];
    private IReadOnlyList<string> _differences = [];
    private double? _repairSeconds;
    private double _healingFrom;
    private double? _injectingFrom;
    private double _watchedUntil;
    private string? _aborted;
    private DrillEnding _ending;

    public DrillRun(
        DrillDefinition drill, Func<RegionWatch, IInjection> newInjection, SiloGroup silos, AlertWatch? alerts, DrillWorkload workload, Action<string> progress, TimeProvider time)
    {
        _drill = drill;
        _silos = silos;
        _workload = workload;
        _progress = progress;
        _time = time;
        _watch = new RegionWatch(silos, () => workload.History.Now / 1000, time);
        _alerts = alerts;
        _injection = newInjection(_watch);
    }

    private double Now => _workload.History.Now;

    /// <summary>Runs the drill, removes its fault in any case, and returns the report.</summary>
    public async Task<DrillReport> ExecuteAsync(DateTimeOffset started, string history, CancellationToken cancellationToken)
    {
        using var stop = new CancellationTokenSource();
        var watching = Task.WhenAll(_watch.RunAsync(stop.Token), _alerts?.RunAsync(() => Now / 1000, stop.Token) ?? Task.CompletedTask);
        string? obstacle;
        try
        {
            obstacle = await RunAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            (obstacle, _ending) = ("The drill was interrupted; all faults were removed.", DrillEnding.Interrupted);
        }
        catch (AdministrationException exception)
        {
            obstacle = $"The cluster stopped responding, so the result is unknown: {exception.Message}";
        }
        catch (DrillRefusedException exception)
        {
            obstacle = exception.Message;
        }
        finally
        {
            try
            {
                await _injection.HealAsync(Say).ConfigureAwait(false);
                await _workload.StopAsync().ConfigureAwait(false);
                _watchedUntil = Now;
            }
            finally
            {
                await stop.CancelAsync().ConfigureAwait(false);
                await watching.ConfigureAwait(false);
            }
        }

        return await ConcludeAsync(started, history, obstacle, cancellationToken).ConfigureAwait(false);
    }

    private async Task<string?> RunAsync(CancellationToken cancellationToken)
    {
        Say($"steady state for {_drill.SteadyState.Seconds} s");
        await Task.Delay(TimeSpan.FromSeconds(_drill.SteadyState.Seconds), _time, cancellationToken).ConfigureAwait(false);
        var until = Now + SteadyLimit.TotalMilliseconds;
        while (Unsteady() is { } unsteady)
        {
            if (Now > until)
                return $"No steady state: {unsteady}. No fault was injected.";
            await Task.Delay(Step, _time, cancellationToken).ConfigureAwait(false);
        }

        for (var pulse = 0; pulse < _drill.Injection.Pulses && _aborted is null; pulse++)
        {
            if (pulse > 0)
                await Task.Delay(TimeSpan.FromSeconds(_drill.Injection.PauseSeconds), _time, cancellationToken).ConfigureAwait(false);
            await BreakAsync(pulse, cancellationToken).ConfigureAwait(false);
        }

        Say("fault removed; the workload continues for a while");
        await Task.Delay(_drill.Criteria.ServedAgainWithinSeconds is null ? Aftermath : LongAftermath, _time, cancellationToken).ConfigureAwait(false);
        await _workload.StopAsync().ConfigureAwait(false);
        await AwaitEqualAsync(cancellationToken).ConfigureAwait(false);
        await AwaitPageAsync(cancellationToken).ConfigureAwait(false);
        return null;
    }

    private async Task AwaitPageAsync(CancellationToken cancellationToken)
    {
        var outage = OutageSeconds();
        bool IsMissing() => MonitoringJudge.Judge(_drill, ObserveAlerts(Now), outage).Figures is { ReachedPhones: true, FirstPage: null };
        if (IsMissing())
            Say($"the fault reached phones; waiting up to {PageLimit.TotalMinutes:0} minutes for a page");
        while (IsMissing() && Now < _faults[^1].To + PageLimit.TotalMilliseconds)
            await Task.Delay(Step, _time, cancellationToken).ConfigureAwait(false);
    }

    private double OutageSeconds() => PhoneOutage.Seconds(PhoneOutage.OfGateways(_workload.History.Requests).Concat(_injection.PhoneRequests));

    private ObservedAlerts? ObserveAlerts(double until) => _alerts?.History.Summarize(_injectingFrom!.Value / 1000, _faults[0].From / 1000, until / 1000);

    private string? Unsteady()
    {
        var rate = _workload.History.Requests.Count(request => request.IsAcknowledged) / (Now / 1000);
        if (rate < _drill.SteadyState.MinimumAcknowledgedPerSecond)
            return $"{rate:0.0} acknowledged writes per second, {_drill.SteadyState.MinimumAcknowledgedPerSecond:0.0} required";
        return _watch.Last is { Healthy: true } ? null : "the cluster is not healthy under the workload";
    }

    private async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        if (_drill.Injection.IsOfRegions)
            _watch.Expect(_injection.Targets, _drill.Criteria.BeginsNewLife ? ["quarantined"] : ["down", "quarantined"]);
        Say($"injecting {_drill.Injection.Fault} into {string.Join(" and ", _injection.Targets)}");
        _injectingFrom ??= Now;
        await _injection.BreakAsync(pulse, cancellationToken).ConfigureAwait(false);
        Mark("injected");
        var from = Now;
        await HoldAsync(cancellationToken).ConfigureAwait(false);
        await _injection.InspectAsync(cancellationToken).ConfigureAwait(false);
        await _injection.PrepareHealingAsync(Say).ConfigureAwait(false);
        Say("healing");
        _healingFrom = Now;
        await _injection.HealAsync(Say).ConfigureAwait(false);

        // Regions are healed one after the other, and the first of them may bring the quorum back.
        _faults.Add((from, _drill.Injection.IsOfRegions ? _healingFrom : Now));
        Mark("healed");
    }

    private async Task HoldAsync(CancellationToken cancellationToken)
    {
        var begin = Now;
        while (Now - begin < _drill.Injection.Seconds * 1000)
        {
            await Task.Delay(Step, _time, cancellationToken).ConfigureAwait(false);
            if (await _injection.IsOverAsync(cancellationToken).ConfigureAwait(false) || HasEvidence(begin))
                return;
            if (_drill.Abort.WithoutAcknowledgementSeconds is { } limit && Now - begin > limit * 1000
                && !_workload.History.Requests.Any(request => request.IsAcknowledged && request.End > Now - (limit * 1000)))
            {
                _aborted = $"Aborted and fault removed: no write was acknowledged for {limit} s.";
                return;
            }
        }
    }

    private bool HasEvidence(double since)
    {
        if (_drill.Injection.EnoughWrites is null)
            return false;
        var alerts = _alerts?.History.Summarize(_injectingFrom!.Value / 1000, since / 1000, Now / 1000);
        return FaultEvidence.IsComplete(_drill, _workload.History.Requests, (since, Now), _watch.NoticedAt is not null, alerts);
    }

    private async Task AwaitEqualAsync(CancellationToken cancellationToken)
    {
        // Where only a repair heals, the time runs from the injection; otherwise from the last healing.
        var since = _marks.FindLast(mark => mark.Name == (_drill.Injection.EndsWithRepair ? "injected" : "healed"))!.At;
        Say("waiting until all replicas are equal");
        while ((Now / 1000) - since <= _drill.Criteria.EqualWithinSeconds)
        {
            if (await AreEqualAsync(cancellationToken).ConfigureAwait(false))
            {
                Mark("equal");
                _repairSeconds = Math.Round((Now / 1000) - since, 1);
                return;
            }

            await Task.Delay(Step, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<bool> AreEqualAsync(CancellationToken cancellationToken)
    {
        if (_watch.Last is not { Healthy: true })
            return false;
        try
        {
            var report = await _silos.AskAsync(silo => silo.GetReplicasAsync(cancellationToken)).ConfigureAwait(false);
            _differences = report.Differences;
            if (report.Different > 0)
                Say($"{report.Different} of {report.Blobs} blobs still differ");
            return report.Different == 0;
        }
        catch (AdministrationException exception) when (exception.Error == AdministrationError.Unavailable)
        {
            return false;
        }
    }

    private async Task<DrillReport> ConcludeAsync(DateTimeOffset started, string history, string? obstacle, CancellationToken cancellationToken)
    {
        var requests = _workload.History.Requests;
        var report = new DrillReport(
            _drill, _injection.Targets, started, DrillOutcome.Inconclusive, obstacle ?? string.Empty, null, [], [], [], [], Timeline.Of(requests), _watch.Spans, history);
        if (_watch.NoticedAt is { } noticed)
            _marks.Add(new DrillMark(Math.Round(noticed, 1), "noticed"));
        report = report with { Marks = [.. _marks.OrderBy(mark => mark.At)], Ending = _ending };
        if (obstacle is not null)
            return report;

        Say("reading everything back");
        try
        {
            var verdict = await _workload.JudgeAsync(cancellationToken).ConfigureAwait(false);
            report = Judged(report, verdict, requests);
            if (verdict.Unread.Count > 0 && (await _silos.FindAbsentAsync(cancellationToken).ConfigureAwait(false)).Count == _silos.All.Count)
            {
                return report with
                {
                    Outcome = DrillOutcome.Inconclusive,
                    Reason = $"No silo is responding, so the drill is inconclusive. Contacts that could not be read back: {verdict.Unread.Count}.",
                };
            }

            if (report.Outcome == DrillOutcome.Passed)
                await _workload.CleanUpAsync(cancellationToken).ConfigureAwait(false);
            return report;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return report.Figures is not null ? report : report with
            {
                Reason = "The drill was interrupted before everything was read back; all faults were removed.",
                Ending = DrillEnding.Interrupted,
            };
        }
    }

    private DrillReport Judged(DrillReport report, WorkloadVerdict verdict, IReadOnlyList<RequestRecord> requests)
    {
        var monitoring = MonitoringJudge.Judge(_drill, ObserveAlerts(_watchedUntil), OutageSeconds());
        var figures = Measure(verdict, requests, monitoring.Figures);
        List<DrillCheck> checks = [.. new DrillJudge(_drill).Judge(
            figures, verdict, requests, _faults, _injection.Findings, Timeline.ServedAgain(requests, _healingFrom, requests.Max(request => request.At)))];
        if (_aborted is not null)
            checks.Insert(0, new DrillCheck("no abort condition is met", false, _aborted));
        if (monitoring.Figures?.FirstAlert is { } alert)
            _marks.Add(new DrillMark(Math.Round((_faults[0].From / 1000) + alert.Seconds, 1), "alert"));
        var (outcome, reason) = monitoring.Conclude(checks);
        return report with
        {
            Outcome = outcome,
            Reason = reason,
            Figures = figures,
            Checks = [.. checks, .. monitoring.Checks],
            Marks = [.. _marks.OrderBy(mark => mark.At)],
            Lost = verdict.Lost,
            Findings = [.. verdict.Violations, .. verdict.Deleted.Select(item => $"{item} is missing"), .. verdict.Unread.Select(item => $"{item} cannot be read"), .. Remaining()],
        };
    }

    // The report lists the remaining differences between replicas, so that diagnosing them needs no second run.
    private IEnumerable<string> Remaining() => _repairSeconds is null ? _differences.Select(difference => $"still different at the end: {difference}") : [];

    private DrillFigures Measure(WorkloadVerdict verdict, IReadOnlyList<RequestRecord> requests, MonitoringFigures? monitoring)
    {
        var (first, last) = (_faults[0].From, _faults[^1].To);
        var failures = requests.Where(request => !request.IsAnswered && request.End > last).ToList();
        var injected = _marks.Find(mark => mark.Name == "injected")!.At;
        var disturbed = requests.Where(request => request.End > first).ToList();
        return new DrillFigures(
            verdict.Requests,
            verdict.Acknowledged,
            verdict.Unknown,
            verdict.Lost.Count,
            verdict.Violations.Count,
            verdict.Deleted.Count,
            Timeline.Quantile(requests.Where(request => request.End < first), 0.99),
            Timeline.Quantile(requests.Where(request => _faults.Exists(fault => request.End > fault.From && request.End <= fault.To)), 0.99),
            requests.Any(request => request.IsAcknowledged && request.At > last)
                ? failures.Count == 0 ? 0 : Math.Round((failures.Max(request => request.End) - last) / 1000, 1)
                : null,
            _drill.Criteria.ServedAgainWithinSeconds is null ? null : Timeline.ServedAgain(requests, first, _healingFrom),
            _repairSeconds,
            _watch.NoticedAt is { } noticed ? Math.Round(Math.Max(0, noticed - injected), 1) : null,
            _injection.Findings.DamagedBlobs,
            _injection.Findings.RepairedBlobs,
            verdict.Replayed,
            requests.Where(request => request.IsAcknowledged).CountBy(request => request.Door).OrderBy(door => door.Key, StringComparer.Ordinal).ToDictionary(),
            [.. (monitoring?.Fired ?? []).Select(alert => alert.Name).Order(StringComparer.Ordinal)],
            monitoring)
        {
            LongestWaitSeconds = disturbed.Max(request => (double?)Math.Round(request.Milliseconds / 1000, 2)),
            Failed = disturbed.Count(request => !request.IsAnswered),
        };
    }

    private void Mark(string name) => _marks.Add(new DrillMark(Math.Round(Now / 1000, 1), name));

    private void Say(string what) => _progress($"{_drill.Name}: {what}");
}
