using OrleansPim.Client.Administration;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running.Alerts;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running;

/// <summary>Runs drills one at a time against a cluster, and removes their faults.</summary>
/// <param name="target">The cluster under test.</param>
/// <param name="settings">The settings of the run.</param>
/// <param name="progress">Receives progress messages.</param>
/// <param name="time">The clock.</param>
internal sealed class DrillRunner(DrillTarget target, DrillSettings settings, Action<string> progress, TimeProvider time)
{
    /// <summary>The time allowed beyond a drill's planned duration, for provisioning and reading back.</summary>
    private static readonly TimeSpan Overhead = TimeSpan.FromMinutes(5);

    /// <summary>The longest drill announcement that a silo accepts. Most drills end long before their planned time.</summary>
    private const int MaximumNoticeSeconds = 900;

    private static readonly TimeSpan HealthPause = TimeSpan.FromMilliseconds(500);

    /// <summary>Runs one drill.</summary>
    /// <param name="drill">The drill's definition.</param>
    /// <param name="victim">The region or silo that gets the fault.</param>
    /// <param name="cancellationToken">Interrupts the drill, which still removes its fault and returns a report.</param>
    /// <returns>The report.</returns>
    /// <exception cref="DrillRefusedException">The drill was not started.</exception>
    /// <exception cref="AdministrationException">The cluster failed to respond before the drill started.</exception>
    public async Task<DrillReport> RunAsync(DrillDefinition drill, DrillVictim victim, CancellationToken cancellationToken)
    {
        if (target.Processes is not { Restarts: true } && drill.Fallback is { } name && DrillCatalog.Find(name) is { } fallback)
        {
            progress($"{drill.Name}: the silos of this target cannot be restarted, so {name} runs instead; pass --start for the whole drill");
            drill = fallback with { Name = drill.Name };
        }

        if (settings.Prometheus is not null)
            drill = drill.HeldForAlerts();
        var report = await ReadyAsync(cancellationToken).ConfigureAwait(false);
        using var injections = new InjectionFactory(drill, target, settings, time);
        var newInjection = injections.Choose(victim, report);
        await injections.PrepareAsync(progress, cancellationToken).ConfigureAwait(false);
        var told = new List<DrillSilo>();
        try
        {
            await AnnounceAsync(drill, told, cancellationToken).ConfigureAwait(false);
            return await RunAsync(drill, newInjection, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException exception)
        {
            throw new DrillRefusedException(exception.Message);
        }
        finally
        {
            await WithdrawAsync(drill, told).ConfigureAwait(false);
        }
    }

    private async Task<DrillReport> RunAsync(
        DrillDefinition drill, Func<DrillWorkload, RegionWatch, Action<string>, Injections.IInjection> newInjection, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(settings.Folder);
        var started = time.GetUtcNow();
        var history = Path.Combine(settings.Folder, $"{drill.Name}-{started:yyyyMMdd-HHmmss}.history.jsonl");
        if (drill.Injection.Blobs is { } blobs)
        {
            progress($"{drill.Name}: storing {blobs} blobs to damage (skipping existing ones)");
            await new BlobPile(target.Silos, target.Gateways[0], settings.Workload.Patience).PrepareAsync(blobs, cancellationToken).ConfigureAwait(false);
        }

        using var alerts = await WatchAlertsAsync(drill, cancellationToken).ConfigureAwait(false);
        progress($"{drill.Name}: provisioning {settings.Workload.Subscribers} subscribers");
        var options = settings.Workload with { HasRival = drill.Injection.Fault == "rival" };
        if (drill.SteadyState.PauseMilliseconds is { } pause)
            options = options with { Pause = TimeSpan.FromMilliseconds(pause) };
        var workload = await DrillWorkload.StartAsync(target, options, history, time, cancellationToken).ConfigureAwait(false);
        await using (workload.ConfigureAwait(false))
        {
            var run = new DrillRun(
                drill, watch => newInjection(workload, watch, text => progress($"{drill.Name}: {text}")), target.Silos, alerts, workload, progress, time);
            var report = await ExecuteAsync(run, drill, started, history, cancellationToken).ConfigureAwait(false);
            await TellAsync(report).ConfigureAwait(false);
            return report;
        }
    }

    // The fault may have been injected, so an exception must not reach the caller, which would report the drill as not run.
    private async Task<DrillReport> ExecuteAsync(
        DrillRun run, DrillDefinition drill, DateTimeOffset started, string history, CancellationToken cancellationToken)
    {
        try
        {
            return await run.ExecuteAsync(started, history, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            progress($"{drill.Name}: {exception}");
            var reason = $"The drill ended with {exception.GetType().Name}: {exception.Message.TrimEnd('.')}. Check pim status for remaining faults.";
            return DrillReport.Unfinished(drill, started, DrillEnding.Error, reason) with { History = history };
        }
    }

    private async Task<AlertWatch?> WatchAlertsAsync(DrillDefinition drill, CancellationToken cancellationToken)
    {
        if (settings.Prometheus is not { } prometheus)
            return null;
        progress($"{drill.Name}: waiting until Prometheus at {prometheus} scrapes the cluster");
        return await AlertWatch.OpenAsync(prometheus, drill.Name, time, cancellationToken).ConfigureAwait(false);
    }

    private async Task AnnounceAsync(DrillDefinition drill, List<DrillSilo> told, CancellationToken cancellationToken)
    {
        var notice = new DrillAnnouncement(drill.Name, (int)Math.Min((DrillDuration.Planned(drill) + Overhead).TotalSeconds, MaximumNoticeSeconds));
        try
        {
            // Announces in a fixed order: two concurrent drills both ask the first silo first, which refuses one of them.
            foreach (var silo in target.Silos.All)
            {
                await silo.Administration.BeginDrillAsync(notice, cancellationToken).ConfigureAwait(false);
                told.Add(silo);
            }
        }
        catch (AdministrationException exception) when (exception.Error == AdministrationError.Exists)
        {
            throw new DrillRefusedException(exception.Message);
        }
    }

    // A failure is harmless: a restarted silo has forgotten the announcement, and on an unreachable silo it expires.
    private async Task WithdrawAsync(DrillDefinition drill, IEnumerable<DrillSilo> told)
    {
        foreach (var silo in told)
        {
            try
            {
                await silo.Administration.EndDrillAsync(drill.Name, CancellationToken.None).ConfigureAwait(false);
            }
            catch (AdministrationException exception)
            {
                progress($"{silo.Name} will report {drill.Name} as running for a while longer: {exception.Message}");
            }
        }
    }

    // Sends the verdict to the silos' status pages. The report on disk is the lasting record, so a failure here does not change the verdict.
    private async Task TellAsync(DrillReport report)
    {
        var summary = report.Figures is { } figures
            ? $"{figures.Acknowledged} writes acknowledged, {figures.Unknown} unknown, {figures.Lost} lost; repaired after {figures.RepairSeconds:0.0} s"
            : "The drill ended before any results were measured.";
        var verdict = new DrillVerdictReport(report.Drill.Name, report.Outcome.ToString().ToLowerInvariant(), time.GetUtcNow(), summary);
        try
        {
            await target.Silos.TellAllAsync(silo => silo.TellDrillAsync(verdict, CancellationToken.None)).ConfigureAwait(false);
        }
        catch (AdministrationException exception)
        {
            progress($"A silo's status page does not show this drill: {exception.Message}");
        }
    }

    private async Task<RegionsReport> ReadyAsync(CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        await RefuseOthersAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var report = await target.Silos.GetRegionsAsync(needsAll: true, cancellationToken).ConfigureAwait(false);
            if (report.Healthy)
                return report;
            if (time.GetElapsedTime(begin) > settings.HealthPatience)
            {
                var ill = report.Regions.Where(known => !known.Available || !known.HasVote || !known.Complete).Select(known => known.Name)
                    .Concat(await target.Silos.FindAbsentAsync(cancellationToken).ConfigureAwait(false));
                throw new DrillRefusedException(
                    $"The cluster is unhealthy, and a drill would add a second failure. Check pim status for {string.Join(", ", ill)}.");
            }

            await Task.Delay(HealthPause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task RefuseOthersAsync(CancellationToken cancellationToken)
    {
        var faults = await target.Silos.GetFaultsAsync(cancellationToken).ConfigureAwait(false);
        if (!faults.Allowed)
            throw new DrillRefusedException("Fault injection is disabled on this node. To enable it, start the node with Pim:Faults:Allowed=true.");
        if (faults.Drill is { } running)
            throw new DrillRefusedException($"Another drill is running: {running}. Only one drill can run at a time.");
        if (faults.ClockOffsetSeconds != 0)
            throw new DrillRefusedException($"Another drill is running: a clock is off by {faults.ClockOffsetSeconds:0} s. Only one drill can run at a time.");
        if (faults.Faults.Count > 0)
        {
            var present = faults.Faults[0];
            throw new DrillRefusedException(
                $"Another drill is running: {present.Kind} in region {present.Region} until {present.EndsAt:u} at the latest. "
                + $"Only one drill can run at a time.");
        }
    }
}
