using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using OrleansPim.Cli.Drilling;
using OrleansPim.Cli.Processes;

namespace OrleansPim.Cli.Commands;

/// <summary>The options of <c>pim drill run</c> that select the target node or cluster.</summary>
internal sealed class DrillTargetOptions
{
    /// <summary>The default client URL of a node.</summary>
    private const string DefaultGateway = "http://127.0.0.1:8080";

    private const int SyncTokenKeyLength = 32;

    private readonly Option<string[]> _gateways = new("--gateway")
    {
        Description = $"A gateway's client URL; repeat for each gateway. Default: PIM_GATEWAY_URL, then {DefaultGateway}.",
        HelpName = "URL",
    };
    private readonly Option<string[]> _silos = new("--silo-url")
    {
        Description = "A silo's admin API URL; repeat for each silo of a cluster. Default: --url.",
        HelpName = "URL",
    };
    private readonly Option<string[]> _grains = new("--grains")
    {
        Description = "A silo's endpoint for the client library, as ADDRESS:PORT; repeat for each silo. If omitted, the client library is not used.",
        HelpName = "ADDRESS",
    };
    private readonly Option<string> _cluster = new("--cluster")
    {
        Description = "The folder of a cluster running on this machine (pim cluster up --restart).",
        HelpName = "FOLDER",
    };
    private readonly Option<string> _clusterName = new("--cluster-name") { Description = "The cluster's name.", HelpName = "NAME", DefaultValueFactory = _ => "pim" };
    private readonly Option<bool> _start = new("--start")
    {
        Description = "Start a temporary cluster of three silos and two gateways, with its data under --folder.",
    };
    private readonly LocalRegionOptions _regions = new();
    private readonly Option<string> _program = NodeProgramPath.NewOption();

    /// <summary>Adds the options to a command.</summary>
    public void AddTo(Command command)
    {
        foreach (var option in (Option[])[_gateways, _silos, _grains, _cluster, _clusterName, _start, .. _regions.All, _program])
            command.Options.Add(option);
    }

    /// <summary>Whether the target is a cluster on this machine, so that the addresses of all its processes are known.</summary>
    public bool IsLocalCluster(ParseResult parsed) => parsed.GetValue(_start) || parsed.GetValue(_cluster) is not null;

    /// <summary>Starts a dedicated node for a drill, such as one that destroys all regions.</summary>
    /// <exception cref="CliException">The node could not be started.</exception>
    public Task<DrillGround> StartNodeAsync(
        ParseResult parsed, CliEnvironment environment, string path, IEnumerable<(string Name, string Value)> settings, CancellationToken cancellationToken) =>
        DrillGround.StartNodeAsync(
            NodeProgramPath.Find(parsed.GetValue(_program), environment),
            $"{path}-{environment.Time.GetUtcNow():yyyyMMdd-HHmmss}",
            settings,
            environment,
            cancellationToken);

    /// <summary>Starts a mixed cluster for a drill that destroys one of its providers.</summary>
    /// <exception cref="CliException">The cluster could not be started.</exception>
    public Task<DrillGround> StartProvidersAsync(ParseResult parsed, CommandContext context, string path, CancellationToken cancellationToken)
    {
        // A gateway without regions needs no restart when a region moves, so the drill needs no load balancer in front of it.
        var plan = _regions.Mix(NewPlan(parsed, context.Environment, path), parsed, context.Environment) with
        {
            Gateways = 1,
            GatewaysHaveNoRegions = true,
            Settings = [.. StartedCluster.Broken, ("Pim__Gateway__SyncTokenKey", Convert.ToBase64String(RandomNumberGenerator.GetBytes(SyncTokenKeyLength)))],
        };
        return DrillGround.StartProvidersAsync(plan, () => context.Connection.Token(parsed), context.Environment, cancellationToken);
    }

    /// <summary>Connects to the target, or starts it.</summary>
    /// <exception cref="CliException">The target does not exist or could not be started, or an address is invalid.</exception>
    public async Task<DrillGround> OpenAsync(ParseResult parsed, CommandContext context, string folder, CancellationToken cancellationToken)
    {
        string GivenToken() => context.Connection.Token(parsed);
        var environment = context.Environment;
        if (parsed.GetValue(_start))
        {
            var plan = _regions.Apply(NewPlan(parsed, environment, Path.Combine(folder, "cluster")), parsed, environment);
            return await DrillGround.StartAsync(plan, GivenToken, environment, cancellationToken).ConfigureAwait(false);
        }

        if (parsed.GetValue(_cluster) is { } data)
        {
            var file = new ClusterStateFile(Path.GetFullPath(data, environment.Folder), parsed.GetValue(_clusterName)!);
            return DrillGround.OfCluster(file, NodeProgramPath.Find(parsed.GetValue(_program), environment), GivenToken, environment);
        }

        var silos = parsed.GetValue(_silos) is { Length: > 0 } named ? named.Select(Address) : [context.Connection.Address(parsed)];
        return DrillGround.OfAddresses(
            [.. silos], GivenToken(), Gateways(parsed, environment), [.. (parsed.GetValue(_grains) ?? []).Select(EndPoint)], parsed.GetValue(_clusterName)!,
            context.Connection.Authority(parsed));
    }

    /// <summary>Parses an HTTP or HTTPS URL, and drops its path.</summary>
    /// <exception cref="CliException">The URL is invalid.</exception>
    public static Uri Address(string text) => Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is ("http" or "https")
        ? new Uri(address!, "/")
        : throw new CliException(ExitCode.Usage, $"'{text}' is not a valid URL. Example: {DefaultGateway}.");

    private ClusterPlan NewPlan(ParseResult parsed, CliEnvironment environment, string path) => new(
        NodeProgramPath.Find(parsed.GetValue(_program), environment),
        $"{path}-{environment.Time.GetUtcNow():yyyyMMdd-HHmmss}",
        parsed.GetValue(_clusterName)!,
        Silos: 3,
        Gateways: 2,
        AnyPort: true,
        Restarts: true)
    {
        Settings = StartedCluster.Broken,
        IsUnfinalized = parsed.GetResult(DrillRunOptions.PreviousProgramName) is not null,
    };

    private List<Uri> Gateways(ParseResult parsed, CliEnvironment environment) => parsed.GetValue(_gateways) is { Length: > 0 } named
        ? [.. named.Select(Address)]
        : [Address(environment.Variable("PIM_GATEWAY_URL") ?? DefaultGateway)];

    private static IPEndPoint EndPoint(string text) => IPEndPoint.TryParse(text, out var address) && address.Port > 0
        ? address
        : throw new CliException(ExitCode.Usage, $"'{text}' is not a valid silo address. Example: 10.0.0.1:30000.");
}
