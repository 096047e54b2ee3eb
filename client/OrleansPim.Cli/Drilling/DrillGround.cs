using System.Net;
using OrleansPim.Cli.Connecting;
using OrleansPim.Cli.Processes;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Cli.Drilling;

/// <summary>The deployment that drills run against. It owns the processes and HTTP clients that were started for them.</summary>
internal sealed class DrillGround : IAsyncDisposable
{
    /// <summary>The timeout for polling a silo's state.</summary>
    private static readonly TimeSpan LookTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The timeout for other admin calls, long enough to compare all replicas.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly List<HttpClient> _clients = [];
    private readonly List<IAsyncDisposable> _started = [];

    private string? _authority;

    private DrillGround()
    {
    }

    /// <summary>What is drilled.</summary>
    public DrillTarget Target { get; private set; } = null!;

    /// <summary>The processes that a Prometheus scrapes.</summary>
    public IReadOnlyList<ScrapeTarget> Scraped { get; private set; } = [];

    /// <summary>Targets silos that already run, by the URLs of their admin APIs.</summary>
    public static DrillGround OfAddresses(
        IReadOnlyList<Uri> silos, string token, IReadOnlyList<Uri> gateways, IReadOnlyList<IPEndPoint> grains, string cluster, string? authority = null)
    {
        var ground = new DrillGround
        {
            Scraped = [.. silos.Select(silo => new ScrapeTarget(silo, ScrapeTarget.NodeJob, silo.Authority, cluster))],
            _authority = authority,
        };
        ground.Target = new DrillTarget(
            new SiloGroup([.. silos.Select((silo, index) => ground.NewSilo(silos.Count == 1 ? "node" : $"silo-{index}", silo, token))]), gateways,
            grains.Count > 0 ? new ListedSilos(grains) : null, cluster, null);
        return ground;
    }

    /// <summary>A cluster that runs on this machine.</summary>
    /// <exception cref="CliException">No cluster is running, or its files cannot be read.</exception>
    /// <param name="file">The cluster's state file.</param>
    /// <param name="program">The node's program, for a second cluster.</param>
    /// <param name="givenToken">The administration's token where the cluster's folder has none.</param>
    /// <param name="environment">Consoles and variables.</param>
    public static DrillGround OfCluster(ClusterStateFile file, string program, Func<string> givenToken, CliEnvironment environment)
    {
        var state = file.Read() ?? throw new CliException(
            ExitCode.Unavailable, $"No cluster is running in that folder: {file.Path} does not exist. Start one with pim cluster up --restart.");
        var token = Token(state) ?? givenToken();
        var silos = state.Processes.Where(process => process.Kind == MemberKind.Silo).ToList();
        var ground = new DrillGround { Scraped = ScrapeTarget.Of(state) };
        ground.Target = new DrillTarget(
            new SiloGroup([.. silos.Select(silo => ground.NewSilo(silo.Name, silo.Address, token))]),
            [.. state.Processes.Select(process => process.Phones).OfType<Uri>()],
            new RegionSilos(state.Data, LocalRegions.Of(state)),
            state.Cluster,
            new ClusterProcesses(file, state, program, environment));
        return ground;
    }

    /// <summary>A cluster that is started for the drills and ends with them.</summary>
    /// <exception cref="CliException">It could not be started.</exception>
    public static async Task<DrillGround> StartAsync(
        ClusterPlan plan, Func<string> givenToken, CliEnvironment environment, CancellationToken cancellationToken)
    {
        var cluster = await StartedCluster.StartAsync(plan, environment, cancellationToken).ConfigureAwait(false);
        try
        {
            var ground = OfCluster(cluster.File, plan.Program, givenToken, environment);
            ground._started.Add(cluster);
            return ground;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>A cluster that is started for one drill, which may destroy its providers.</summary>
    /// <exception cref="CliException">It could not be started.</exception>
    public static async Task<DrillGround> StartProvidersAsync(
        ClusterPlan plan, Func<string> givenToken, CliEnvironment environment, CancellationToken cancellationToken)
    {
        var ground = await StartAsync(plan, givenToken, environment, cancellationToken).ConfigureAwait(false);
        ground.Target = ground.Target with { Providers = ground._started.OfType<StartedCluster>().Single().Providers };
        return ground;
    }

    /// <summary>A node with a vault that is started for the drills and ends with them.</summary>
    /// <exception cref="CliException">It could not be started.</exception>
    public static async Task<DrillGround> StartNodeAsync(
        string program, string folder, IEnumerable<(string Name, string Value)> settings, CliEnvironment environment, CancellationToken cancellationToken)
    {
        var node = await StartedNode.StartAsync(program, folder, settings, environment, cancellationToken).ConfigureAwait(false);
        var ground = OfAddresses([node.Administration], node.Token, [node.Gateway], [], "default");
        ground._started.Add(node);
        ground.Target = ground.Target with { Node = node };
        return ground;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var started in _started)
            await started.DisposeAsync().ConfigureAwait(false);
        foreach (var client in _clients)
            client.Dispose();
    }

    private DrillSilo NewSilo(string name, Uri address, string token) => new(name, NewClient(address, token, Timeout), NewClient(address, token, LookTimeout));

    private AdministrationClient NewClient(Uri address, string token, TimeSpan timeout)
    {
        var http = NodeConnection.Open(new Uri(address, "/"), timeout, _authority);
        _clients.Add(http);
        return new AdministrationClient(http, token);
    }

    // Null if the cluster has no token file, as when its token comes from the settings.
    private static string? Token(ClusterState state)
    {
        var path = Path.Combine(state.Data, "admin.token");
        try
        {
            return File.Exists(path) ? File.ReadAllText(path).Trim() : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Denied, $"Cannot read the cluster's token: {exception.Message}");
        }
    }
}
