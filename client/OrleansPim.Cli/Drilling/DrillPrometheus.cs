using OrleansPim.Cli.Processes;
using OrleansPim.Clustering.Hosting;
using ClusterMember = OrleansPim.Cli.Processes.ClusterMember;

namespace OrleansPim.Cli.Drilling;

/// <summary>Starts an empty Prometheus for each drill, so that no alert or burn-rate window carries over from the previous drill.</summary>
internal static class DrillPrometheus
{
    /// <summary>Some faults last only seconds.</summary>
    private const int IntervalSeconds = 1;

    /// <summary>Starts it and waits until it responds.</summary>
    /// <param name="program">Its executable.</param>
    /// <param name="folder">The folder for its files; emptied first.</param>
    /// <param name="targets">The processes that it scrapes.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The process, which the caller disposes.</returns>
    /// <exception cref="CliException">It did not start; the message has the end of its log.</exception>
    public static async Task<ClusterMember> StartAsync(
        string program, string folder, IEnumerable<ScrapeTarget> targets, TimeProvider time, CancellationToken cancellationToken)
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        var prometheus = new LocalPrometheus(program, folder, Path.Combine(folder, "targets"), IntervalSeconds, FreePort.Take());
        prometheus.WriteFiles();
        ScrapeTarget.Write(Path.Combine(prometheus.Targets, "drill.json"), targets);
        var member = prometheus.NewMember(Path.Combine(folder, "prometheus.log"));
        try
        {
            member.Start();
            await member.AwaitReadyAsync(time, cancellationToken).ConfigureAwait(false);
            return member;
        }
        catch
        {
            await member.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
