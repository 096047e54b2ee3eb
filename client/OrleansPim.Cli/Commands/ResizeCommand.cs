using System.CommandLine;
using OrleansPim.Cli.Connecting;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim region resize NAME...</c>.</summary>
internal static class ResizeCommand
{
    public static Command Create(CommandContext context)
    {
        var names = new Argument<string[]>("regions")
        {
            Description = "The three or five regions that are to vote. The settings of every process must list all five.",
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new Command(
            "resize", "Go from three regions to five, or back, without interrupting service. To cancel, run it with the former regions.") { names };
        context.SetAction(
            command,
            ConnectionOptions.Timeout,
            async (client, parsed, printer, cancellationToken) =>
            {
                var target = parsed.GetRequiredValue(names);
                var first = await client.ResizeRegionsAsync(target, cancellationToken).ConfigureAwait(false);
                var last = await Watch.UntilAsync(
                    printer, first, client.GetRegionsAsync, report => report.Resize is not { Running: true }, Describe, cancellationToken)
                    .ConfigureAwait(false);
                return last.Resize is not null || HasReached(last, target) ? last : throw new CliException(
                    ExitCode.Failed, $"The regions did not become {string.Join(", ", target)}: another command has changed the target. See pim status.");
            },
            Print,
            report => report.Resize is null ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    private static bool HasReached(RegionsReport report, string[] target) =>
        report.Replicas == target.Length && report.Regions.All(region => !region.HasVote || target.Contains(region.Name, StringComparer.Ordinal));

    // Each resize has two steps, in each of which one region joins or leaves.
    private static (long Done, long Total, string Text) Describe(RegionsReport report) => report.Resize is { } resize
        ? (Math.Max(0, 2 - Math.Abs(resize.Target.Count - resize.Voters.Count)), 2, ResizeText.Progress(resize))
        : (2, 2, "finished");

    public static void Print(Printer printer, RegionsReport report)
    {
        StatusTable.Print(printer, report);
        if (report.Resize is null && report.Regions.Count > report.Replicas)
        {
            printer.Line($"The deployment has {report.Replicas} regions. Next steps:");
            printer.Line("1. Remove the other two from Pim:Regions of every process, and restart the processes one at a time.");
            printer.Line("2. When pim scrub finds no loss, delete the stores of those two.");
            printer.Line($"3. {ReplacementText.Rotation}");
        }
    }
}
