using OrleansPim.Drills.Reports;

namespace OrleansPim.Drills.Running.Alerts;

/// <summary>The alerts that Prometheus listed during one drill.</summary>
/// <param name="earlier">The alerts that were active when the drill began. They count only if they resolve and become active again.</param>
/// <remarks>Times are seconds since the workload began. Thread-safe.</remarks>
internal sealed class AlertHistory(IReadOnlyList<ActiveAlert> earlier)
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _earlier = [.. earlier.Select(alert => alert.Identity)];
    private readonly HashSet<string> _active = [];
    private readonly Dictionary<string, (string Severity, double At)> _fired = [];
    private double? _lastPoll;
    private double _longestGap;

    /// <summary>Records that the polling begins.</summary>
    public void Begin(double at)
    {
        lock (_lock)
            _lastPoll = at;
    }

    /// <summary>Records one response of Prometheus.</summary>
    public void Add(double at, IEnumerable<ActiveAlert> alerts)
    {
        lock (_lock)
        {
            (_longestGap, _lastPoll) = (Gap(at), at);
            foreach (var alert in alerts.Where(alert => !_earlier.Contains(alert.Identity)))
            {
                _active.Add(alert.Name);
                if (alert.IsFiring)
                    _fired.TryAdd(alert.Name, (alert.Severity, at));
            }
        }
    }

    /// <summary>Summarizes the responses so far.</summary>
    /// <param name="injecting">When the injection began. An alert that fires before the injection is complete has a delay of 0.</param>
    /// <param name="injected">When the injection was complete.</param>
    /// <param name="end">When the polling ended, or the current time.</param>
    public ObservedAlerts Summarize(double injecting, double injected, double end)
    {
        double Delay(double at) => at < injecting ? Math.Floor(at - injected) : Math.Round(Math.Max(0, at - injected), 1);
        lock (_lock)
        {
            return new ObservedAlerts(
                [
                    .. _fired.Select(alert => new FiredAlert(alert.Key, alert.Value.Severity, Delay(alert.Value.At)))
                        .OrderBy(alert => alert.Seconds).ThenBy(alert => alert.Name, StringComparer.Ordinal),
                ],
                [.. _active.Except(_fired.Keys)],
                earlier,
                Gap(end));
        }
    }

    private double Gap(double at) => Math.Max(_longestGap, at - (_lastPoll ?? at));
}

/// <summary>A pending or firing alert, as Prometheus lists it.</summary>
/// <param name="Name">The rule's name with the cause; see <see cref="Catalog.AlertNames"/>.</param>
/// <param name="Severity"><c>page</c> or <c>ticket</c>.</param>
/// <param name="IsFiring">Whether it fires; otherwise it is pending.</param>
/// <param name="Identity">Its labels and the time when it became active. Comparing these needs no common clock with Prometheus.</param>
internal sealed record ActiveAlert(string Name, string Severity, bool IsFiring, string Identity);

/// <summary>The summary of an <see cref="AlertHistory"/>.</summary>
/// <param name="Fired">The alerts that began to fire, earliest first.</param>
/// <param name="Pending">The alerts that became pending and never fired.</param>
/// <param name="Earlier">The alerts that were active when the drill began.</param>
/// <param name="LongestGapSeconds">The longest time without a response from Prometheus.</param>
internal sealed record ObservedAlerts(
    IReadOnlyList<FiredAlert> Fired, IReadOnlyList<string> Pending, IReadOnlyList<ActiveAlert> Earlier, double LongestGapSeconds);
