using OrleansPim.Client.Administration;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Drills.Running;

/// <summary>Polls and records the regions' health while a drill runs.</summary>
/// <param name="silos">The silos to poll.</param>
/// <param name="now">Seconds since the workload began.</param>
/// <param name="time">The clock.</param>
internal sealed class RegionWatch(SiloGroup silos, Func<double> now, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(300);

    private readonly Lock _lock = new();
    private readonly List<RegionSpan> _spans = [];
    private readonly HashSet<string> _noticed = [];
    private readonly HashSet<string> _telling = [];
    private double _since = double.MaxValue;

    /// <summary>The latest report; <see langword="null"/> if no silo responded.</summary>
    public RegionsReport? Last { get; private set; }

    /// <summary>When the cluster first reported the injected fault, in seconds since the workload began.</summary>
    public double? NoticedAt { get; private set; }

    /// <summary>The periods that each region has spent in each state so far.</summary>
    public IReadOnlyList<RegionSpan> Spans
    {
        get
        {
            lock (_lock)
                return [.. _spans];
        }
    }

    /// <summary>Attributes later problems of these regions to the drill's fault.</summary>
    /// <param name="regions">The affected regions.</param>
    /// <param name="states">The states that count as detection. A store that is merely down while its contents are swapped has not been detected.</param>
    public void Expect(IReadOnlyList<string> regions, IReadOnlyList<string> states)
    {
        lock (_lock)
        {
            _noticed.UnionWith(regions);
            _telling.UnionWith(states);
            _since = Math.Min(_since, now());
        }
    }

    /// <summary>Polls until canceled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await LookAsync(stop).ConfigureAwait(false);
            await Task.Delay(Interval, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task LookAsync(CancellationToken stop)
    {
        try
        {
            Last = await silos.GetRegionsAsync(needsAll: true, stop).ConfigureAwait(false);
            foreach (var region in Last.Regions)
                See(region.Name, StateOf(region));
        }
        catch (AdministrationException)
        {
            Last = null;
            foreach (var region in Spans.Select(span => span.Region).Distinct())
                See(region, "unknown");
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The drill has ended, so this poll is no longer needed.
        }
    }

    private void See(string region, string state)
    {
        lock (_lock)
        {
            var at = now();
            if (_telling.Contains(state) && _noticed.Contains(region) && at >= _since)
                NoticedAt ??= at;
            var last = _spans.FindLastIndex(span => span.Region == region);
            if (last >= 0)
                _spans[last] = _spans[last] with { To = at };
            if (last < 0 || _spans[last].State != state)
                _spans.Add(new RegionSpan(region, state, at, at));
        }
    }

    private static string StateOf(RegionReport region) => region switch
    {
        { Available: false } => "down",
        { HasVote: false } => "quarantined",
        { Complete: false } or { Rebuild: not null } => "repairing",
        _ => "healthy",
    };
}
