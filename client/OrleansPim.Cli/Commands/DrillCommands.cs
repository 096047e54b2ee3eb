using System.CommandLine;
using System.Runtime.ExceptionServices;
using System.Text.Json;
using OrleansPim.Cli.Drilling;
using OrleansPim.Cli.Output;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim drill list|show|run|report</c>.</summary>
internal static class DrillCommands
{
    /// <summary>How long a drill waits for the cluster to repair the damage of the previous drill.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromMinutes(2);

    public static Command Create(CommandContext context)
    {
        var command = new Command("drill", "Run chaos drills: inject a fault, observe the system, remove the fault and check the criteria.");
        command.Subcommands.Add(List(context));
        command.Subcommands.Add(Show(context));
        command.Subcommands.Add(Run(context));
        command.Subcommands.Add(Report(context));
        return command;
    }

    private static Command List(CommandContext context)
    {
        var command = new Command("list", "List the drills.");
        command.SetAction(parsed =>
        {
            if (context.IsJson(parsed))
                context.NewPrinter().Json(DrillCatalog.All);
            else
                DrillTables.PrintList(context.NewPrinter(), DrillCatalog.All);
            return (int)ExitCode.Ok;
        });
        return command;
    }

    private static Command Show(CommandContext context)
    {
        var name = new Argument<string>("name") { Description = "The drill's name." };
        var command = new Command("show", "Print a drill's definition.") { name };
        command.SetAction(parsed =>
        {
            context.NewPrinter().Line(DrillCatalog.Text(DrillRunOptions.Find(parsed.GetRequiredValue(name)).Name).TrimEnd());
            return (int)ExitCode.Ok;
        });
        return command;
    }

    private static Command Run(CommandContext context)
    {
        var options = new DrillRunOptions();
        var targets = new DrillTargetOptions();
        var command = new Command("run", "Run one or more drills. Faults are always removed. Exits with 1 if a drill failed, 7 if one was inconclusive.");
        options.AddTo(command);
        targets.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var environment = context.Environment;
            var drills = options.Drills(parsed, environment);
            var folder = options.Folder(parsed, environment);
            var settings = options.Settings(parsed, environment);
            if (drills.Count > 1)
                settings = settings with { HealthPatience = Aftermath };
            var prometheus = options.PrometheusProgram(parsed, drills.Count > 1 && targets.IsLocalCluster(parsed), environment);
            var grounds = new DrillGrounds(
                token => targets.OpenAsync(parsed, context, folder, token),
                (name, settings, token) => targets.StartNodeAsync(parsed, environment, Path.Combine(folder, name), settings, token),
                token => targets.StartProvidersAsync(parsed, context, Path.Combine(folder, "providers"), token));
            await using (grounds.ConfigureAwait(false))
            {
                var session = new DrillSession(grounds, settings, prometheus, options.Victim(parsed), TimeProvider.System);
                return (int)await RunAllAsync(context, parsed, session, drills, folder, cancellationToken).ConfigureAwait(false);
            }
        });
        return command;
    }

    private static Command Report(CommandContext context)
    {
        var file = new Argument<string>("file") { Description = "The JSON report of a run." };
        var command = new Command("report", "Print the verdicts of an earlier run and regenerate its HTML report.") { file };
        command.SetAction(parsed =>
        {
            var path = Path.GetFullPath(parsed.GetRequiredValue(file), context.Environment.Folder);
            try
            {
                var reports = ReportFile.Read(path);
                context.NewPrinter().Hint($"Report: {ReportFile.Write(Path.GetDirectoryName(path)!, Path.GetFileNameWithoutExtension(path), reports)}");
                Print(context, parsed, reports);
                return (int)CodeOf(reports);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
            {
                throw new CliException(ExitCode.Usage, $"{path} is not a valid drill report: {exception.Message}");
            }
        });
        return command;
    }

    private static async Task<ExitCode> RunAllAsync(
        CommandContext context, ParseResult parsed, DrillSession session, IReadOnlyList<DrillDefinition> drills, string folder,
        CancellationToken cancellationToken)
    {
        var name = DrillRunOptions.ReportName(drills);
        var isGameDay = drills.Count > 1;
        var day = new GameDay(drills, session.RunAsync, isGameDay ? reports => SaveProgress(context, folder, name, reports) : _ => { }, TimeProvider.System);
        void Publish()
        {
            Print(context, parsed, day.Reports);
            context.NewPrinter().Hint($"Report: {ReportFile.Write(folder, name, day.Reports)}");
        }

        try
        {
            await session.OpenAsync(drills[0], cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (isGameDay)
        {
            // A target that cannot be opened is an error of the command, with its own exit code.
            var cause = exception.Message.Split('\n')[0];
            day.SkipRemaining(cancellationToken.IsCancellationRequested ? "The run was interrupted." : $"The target could not be opened. {cause}");
            Publish();
            throw;
        }

        await DrillConsole.ShowAsync(context.Environment.Error, say => day.RunAsync(say, cancellationToken)).ConfigureAwait(false);

        // A single drill that injected no fault has nothing to report but the error.
        if (!isGameDay && day.Refusal is { } refusal)
            ExceptionDispatchInfo.Throw(refusal is DrillRefusedException ? new CliException(ExitCode.Unavailable, refusal.Message) : refusal);
        Publish();
        return CodeOf(day.Reports);
    }

    private static void SaveProgress(CommandContext context, string folder, string name, IReadOnlyList<DrillReport> reports)
    {
        try
        {
            ReportFile.Write(folder, name, reports);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            context.NewPrinter().Hint($"The interim report could not be written: {exception.Message}");
        }
    }

    private static void Print(CommandContext context, ParseResult parsed, IReadOnlyList<DrillReport> reports)
    {
        if (context.IsJson(parsed))
            context.NewPrinter().Json(reports);
        else
            DrillTables.PrintReports(context.NewPrinter(), reports);
    }

    private static ExitCode CodeOf(IReadOnlyList<DrillReport> reports) => reports.Min(report => Rank(report.Outcome)) switch
    {
        0 => ExitCode.Failed,
        1 => ExitCode.Inconclusive,
        _ => ExitCode.Ok,
    };

    private static int Rank(DrillOutcome outcome) => outcome switch { DrillOutcome.Failed => 0, DrillOutcome.Inconclusive => 1, _ => 2 };
}
