using System.Diagnostics.Metrics;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Rollouts;

/// <summary>The metrics of rollouts. Every silo of a cluster reports the gauges.</summary>
internal sealed class RolloutInstruments : IHostedService
{
    private readonly Counter<long> _checked;

    public RolloutInstruments(RolloutWatch watch, IMeterFactory meters)
    {
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableGauge("pim.rollout.share.ratio", () => watch.Report().Share / 100, description: "The share of subscribers on the new version.");
        meter.CreateObservableGauge(
            "pim.rollout.stopped", () => watch.Known.State == RolloutState.Stopped ? 1 : 0, description: "1 from an automatic stop until pim rollout abort.");
        meter.CreateObservableGauge(
            "pim.rollout.unprotected", () => Math.Min(1, watch.Report().Problems.Count), description: "1 while the rollout's record or silos have a problem.");
        _checked = meter.CreateCounter<long>("pim.rollout.checked", description: "Changes of the cohort, by the result of the check of their ledger entries.");
    }

    /// <summary>Counts changes with the result <c>good</c>, <c>damaged</c> or <c>unknown</c>.</summary>
    public void Checked(string result, int count) => _checked.Add(count, new KeyValuePair<string, object?>("result", result));

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        // A rate does not see the first increase of a counter that starts with it.
        foreach (var result in (string[])["good", "damaged", "unknown"])
            Checked(result, 0);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
