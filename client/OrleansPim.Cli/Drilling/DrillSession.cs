using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running;

namespace OrleansPim.Cli.Drilling;

/// <summary>Runs each drill of one command on its target, with the Prometheus that sees that target.</summary>
/// <param name="grounds">The targets.</param>
/// <param name="settings">The settings. Their Prometheus is the operator's own, which does not scrape a dedicated drill node.</param>
/// <param name="prometheus">The executable to start for a drill that has no other Prometheus; <see langword="null"/> to start none.</param>
/// <param name="victim">The region or silo that the operator chose.</param>
/// <param name="time">The clock.</param>
internal sealed class DrillSession(DrillGrounds grounds, DrillSettings settings, string? prometheus, DrillVictim victim, TimeProvider time)
{
    /// <summary>Finds or starts the target of one drill.</summary>
    public Task<DrillGround> OpenAsync(DrillDefinition drill, CancellationToken cancellationToken) => grounds.OpenAsync(drill, cancellationToken);

    /// <summary>Runs one drill.</summary>
    public async Task<DrillReport> RunAsync(DrillDefinition drill, Action<string> say, CancellationToken cancellationToken)
    {
        var ground = await OpenAsync(drill, cancellationToken).ConfigureAwait(false);
        Task<DrillReport> RunWithAsync(Uri? address) =>
            new DrillRunner(ground.Target, settings with { Prometheus = address }, say, time).RunAsync(drill, victim, cancellationToken);

        var given = ground.Target is { Node: null, Providers: null } ? settings.Prometheus : null;
        if (given is not null || prometheus is null)
            return await RunWithAsync(given).ConfigureAwait(false);
        var folder = Path.Combine(settings.Folder, "prometheus", drill.Name);
        var started = await DrillPrometheus.StartAsync(prometheus, folder, ground.Scraped, time, cancellationToken).ConfigureAwait(false);
        await using (started.ConfigureAwait(false))
            return await RunWithAsync(started.Address).ConfigureAwait(false);
    }
}
