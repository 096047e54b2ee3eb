using System.CommandLine;
using System.Text.Json;
using OrleansPim.Cli.Processes;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Running;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Cli.Commands;

/// <summary>The options of <c>pim drill run</c> that say what is run.</summary>
internal sealed class DrillRunOptions
{
    public const string PreviousProgramName = "--previous-program";

    private readonly Argument<string[]> _name = new("name") { Description = "The drill's name, or several names.", Arity = ArgumentArity.ZeroOrMore };
    private readonly Option<bool> _all = new("--all") { Description = "Run all drills and write one report. It lists each drill that could not run." };
    private readonly Option<string> _file = new("--file")
    {
        Description = "Run a custom drill from a file in the format that pim drill show prints.",
        HelpName = "PATH",
    };
    private readonly Option<string> _region = new("--region")
    {
        Description = "The region to inject the fault into. Default: the second region.",
        HelpName = "NAME",
    };
    private readonly Option<string> _silo = new("--silo") { Description = "The silo to inject the fault into. Default: the second silo.", HelpName = "NAME" };
    private readonly Option<string> _folder = new("--folder")
    {
        Description = "The output folder for reports and histories. Default: ./drills.",
        HelpName = "FOLDER",
    };
    private readonly Option<string> _previous = new(PreviousProgramName)
    {
        Description = "The previous version's OrleansPim.Silo.dll, for rolling-upgrade.",
        HelpName = "PATH",
    };
    private readonly Option<string> _prometheus = new("--prometheus")
    {
        Description = "Check alerts on this Prometheus server, which has the OrleansPim alert rules and scrapes the target.",
        HelpName = "URL",
    };
    private readonly Option<bool> _startPrometheus = new("--start-prometheus")
    {
        Description = "Check alerts on a temporary Prometheus server. Default for several drills with --start or --cluster, if prometheus is on the PATH; "
            + "--start-prometheus false turns it off.",
    };

    /// <summary>Adds the argument and the options to a command.</summary>
    public void AddTo(Command command)
    {
        command.Arguments.Add(_name);
        foreach (var option in (Option[])[_all, _file, _region, _silo, _folder, _previous, _prometheus, _startPrometheus])
            command.Options.Add(option);
    }

    /// <summary>The drills that the command line selects, in the order in which they run.</summary>
    /// <exception cref="CliException">Not exactly one of names, --all and --file is given, a name is unknown, or the file is invalid.</exception>
    public IReadOnlyList<DrillDefinition> Drills(ParseResult parsed, CliEnvironment environment) => (parsed.GetValue(_name), parsed.GetValue(_all), parsed.GetValue(_file)) switch
    {
        // Data accumulates across drills, so those that rebuild a store (0) or compare all blobs (1) run first. The forgery drill (3) runs late, because
        // it seals the regions, which an older version may be unable to serve. Drills that need their own node (4) or cluster (5) run last.
        (null or [], true, null) => [.. DrillCatalog.All.OrderBy(drill =>
            drill.Injection.NeedsProviders ? 5 : drill.Injection.NeedsVault || drill.Injection.NeedsSmallNode ? 4
            : drill.Criteria.BeginsNewLife ? 0 : drill.Injection.Fault == "forgery" ? 3 : drill.Injection.Blobs is not null ? 1 : 2)],
        ({ Length: > 0 } names, false, null) => [.. names.Distinct().Select(Find)],
        (null or [], false, { } file) => [Read(Path.GetFullPath(file, environment.Folder))],
        _ => throw new CliException(ExitCode.Usage, "Specify drill names, --all, or --file PATH."),
    };

    /// <summary>A drill that this program knows.</summary>
    /// <exception cref="CliException">There is none of that name.</exception>
    public static DrillDefinition Find(string name) => DrillCatalog.Find(name)
        ?? throw new CliException(
            ExitCode.NotFound, $"Unknown drill '{name}'. Available drills: {string.Join(", ", DrillCatalog.All.Select(drill => drill.Name))}.");

    /// <summary>The region and the silo that the operator chose for the fault.</summary>
    public DrillVictim Victim(ParseResult parsed) => new(parsed.GetValue(_region), parsed.GetValue(_silo));

    /// <summary>The Prometheus executable to start for each drill that no other Prometheus sees; <see langword="null"/> to start none.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="isLocalGameDay">Whether several drills run against a cluster on this machine.</param>
    /// <param name="environment">The PATH, and the console for a hint.</param>
    /// <exception cref="CliException">The option asks for Prometheus, and it is not installed.</exception>
    public string? PrometheusProgram(ParseResult parsed, bool isLocalGameDay, CliEnvironment environment)
    {
        var program = LocalPrometheus.Find(environment);
        if (parsed.GetResult(_startPrometheus) is { Implicit: false })
            return parsed.GetValue(_startPrometheus) ? program ?? throw new CliException(ExitCode.Failed, LocalPrometheus.Missing) : null;

        // The operator's own Prometheus does not scrape dedicated drill nodes.
        if (parsed.GetValue(_prometheus) is not null)
            return program;
        if (isLocalGameDay && program is null)
            environment.Error.WriteLine($"Alerts are not checked: {LocalPrometheus.Missing}");
        return isLocalGameDay ? program : null;
    }

    /// <summary>Where reports go.</summary>
    public string Folder(ParseResult parsed, CliEnvironment environment) => Path.GetFullPath(parsed.GetValue(_folder) ?? "drills", environment.Folder);

    /// <summary>How drills are run.</summary>
    /// <exception cref="CliException">The Prometheus URL is invalid, or the previous version's program does not exist.</exception>
    public DrillSettings Settings(ParseResult parsed, CliEnvironment environment) => new(
        Folder(parsed, environment),
        parsed.GetValue(_prometheus) is { } prometheus && !parsed.GetValue(_startPrometheus) ? DrillTargetOptions.Address(prometheus) : null,
        PreviousProgram(parsed, environment),
        new WorkloadOptions());

    /// <summary>The name of a run's report.</summary>
    public static string ReportName(IReadOnlyList<DrillDefinition> drills) =>
        $"{(drills.Count == 1 ? drills[0].Name : "game-day")}-{TimeProvider.System.GetUtcNow():yyyyMMdd-HHmmss}";

    private static DrillDefinition Read(string path)
    {
        try
        {
            return DrillCatalog.Parse(File.ReadAllText(path));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new CliException(ExitCode.Usage, $"{path} is not a valid drill definition: {exception.Message}");
        }
    }

    private string? PreviousProgram(ParseResult parsed, CliEnvironment environment)
    {
        if (parsed.GetValue(_previous) is not { } given)
            return null;
        var path = Path.GetFullPath(given, environment.Folder);
        return File.Exists(path) ? path : throw new CliException(ExitCode.Usage, $"Program not found: {path}.");
    }
}
