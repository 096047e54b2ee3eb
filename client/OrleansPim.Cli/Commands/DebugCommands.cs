using System.CommandLine;
using OrleansPim.Cli.Debugging;
using OrleansPim.Client.Administration;
using OrleansPim.Stores.Files;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim debug bundle|log-level</c>.</summary>
internal sealed class DebugCommands(CommandContext context)
{
    private const string Reset = "reset";

    private readonly Option<string> _process = new("--process")
    {
        Description = "Only this process, as pim debug log-level names it. Default: all processes.",
        HelpName = "NAME",
        Recursive = true,
    };

    private readonly Option<string[]> _include = new("--include")
    {
        Description = "Also ask this admin API directly, such as that of a silo that cannot join its cluster. Repeat for each process.",
        HelpName = "URL",
        Recursive = true,
    };

    public Command Create() => new("debug", "Collect diagnostics and change log levels. Exits with 1 if a process was not reached.")
    {
        _process, _include, Bundle(), LogLevel(),
    };

    private Command Bundle()
    {
        var output = new Option<string>("--output") { Description = "The zip file to write. Default: pim-debug-TIME.zip.", HelpName = "FILE" };
        var command = new Command(
            "bundle", "Write the status, versions, settings, metrics and recent logs of all processes to one file, without secrets or subscriber data.");
        command.Options.Add(output);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var now = context.Environment.Time.GetUtcNow();
            var path = Path.GetFullPath(parsed.GetValue(output) ?? $"pim-debug-{now:yyyyMMdd-HHmmss}.zip", context.Environment.Folder);
            if (Path.Exists(path))
                throw new CliException(ExitCode.Exists, $"{path} already exists.");
            if (!Directory.Exists(Path.GetDirectoryName(path)))
                throw new CliException(ExitCode.Usage, $"The folder of {path} does not exist.");
            var processes = await AskAsync(parsed, HttpMethod.Post, "admin/debug/bundle?", cancellationToken).ConfigureAwait(false);
            Save(path, processes, now);
            context.NewPrinter().Hint($"Bundle: {path}");
            return Print(parsed, processes);
        });
        return command;
    }

    private Command LogLevel()
    {
        var level = new Argument<string?>("level") { Description = "Omit it to show the current levels.", Arity = ArgumentArity.ZeroOrOne };
        level.AcceptOnlyFromAmong([.. LogLevelOverride.Levels, Reset]);
        var category = new Option<string>("--category")
        {
            Description = "The prefix of the log categories to change.",
            HelpName = "PREFIX",
            DefaultValueFactory = _ => LogLevelOverride.DefaultCategory,
        };
        var minutes = new Option<int>("--minutes")
        {
            Description = $"When the configured levels return: 1 to {LogLevelOverride.MaximumMinutes}.",
            DefaultValueFactory = _ => LogLevelOverride.DefaultMinutes,
        };
        var command = new Command("log-level", "Show or temporarily change log levels, without a restart.") { level, category, minutes };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var (method, query) = parsed.GetValue(level) switch
            {
                null => (HttpMethod.Get, ""),
                Reset => (HttpMethod.Delete, ""),
                var name => (HttpMethod.Put, $"level={name}&category={Uri.EscapeDataString(parsed.GetValue(category)!)}&minutes={parsed.GetValue(minutes)}&"),
            };
            return Print(parsed, await AskAsync(parsed, method, $"admin/debug/log-level?{query}", cancellationToken).ConfigureAwait(false));
        });
        return command;
    }

    private Task<IReadOnlyList<ProcessDiagnostics>> AskAsync(ParseResult parsed, HttpMethod method, string path, CancellationToken cancellationToken)
    {
        List<Uri> included = [.. (parsed.GetValue(_include) ?? []).Select(DrillTargetOptions.Address)];
        var survey = new DebugSurvey(context.Connection, parsed, context.NewPrinter(), context.Environment.Time);
        if (parsed.GetValue(_process) is not { } process)
            return survey.RunAsync(method, path.TrimEnd('?', '&'), [.. included, .. context.Connection.LocalPeers(parsed)], cancellationToken);
        return included.Count == 0
            ? survey.RunAsync(method, $"{path}process={Uri.EscapeDataString(process)}", [], cancellationToken)
            : throw new CliException(ExitCode.Usage, "--process and --include cannot be combined. Use --url to choose the process that is asked.");
    }

    private static void Save(string path, IReadOnlyList<ProcessDiagnostics> processes, DateTimeOffset now)
    {
        using var bundle = new MemoryStream();
        BundleArchive.Write(bundle, processes, now);
        try
        {
            AtomicFile.Replace(path, bundle.ToArray());
        }
        catch (UnauthorizedAccessException exception)
        {
            throw new CliException(ExitCode.Failed, $"Cannot write the bundle: {exception.Message}");
        }
    }

    private int Print(ParseResult parsed, IReadOnlyList<ProcessDiagnostics> processes)
    {
        var printer = context.NewPrinter();
        if (context.IsJson(parsed))
        {
            printer.Json(processes.Select(process => process with { Files = null }));
        }
        else
        {
            foreach (var process in processes)
                printer.Line($"{process.Name}: {BundleArchive.Describe(process)}");
        }

        return (int)(processes.All(process => process.Problem is null) ? ExitCode.Ok : ExitCode.Failed);
    }
}
