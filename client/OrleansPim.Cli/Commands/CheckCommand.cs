using System.CommandLine;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim check</c>: verifies the production checklist.</summary>
internal static class CheckCommand
{
    public static Command Create(CommandContext context)
    {
        var command = new Command("check", "Verify the production checklist on the running node or cluster. Exits with 1 if a line fails.");
        context.SetAction(
            command,
            static (client, _, cancellationToken) => ReadAsync(client, cancellationToken),
            Print,
            static report => report.HasFailed ? ExitCode.Failed : ExitCode.Ok);
        return command;
    }

    private static async Task<CheckReport> ReadAsync(AdministrationClient client, CancellationToken cancellationToken)
    {
        try
        {
            return await client.CheckAsync(cancellationToken);
        }
        catch (AdministrationException exception) when (exception.Error == AdministrationError.NotFound)
        {
            throw new CliException(
                ExitCode.Failed,
                "Nothing was verified: this address has no production check. "
                + "Use the admin port (8081 by default) of a single node or a silo, version 0.4.0 or later.");
        }
    }

    private static void Print(Printer printer, CheckReport report)
    {
        foreach (var line in report.Lines)
        {
            printer.Line($"{(line.Result == CheckLineReport.Fail ? "FAIL" : line.Result),-12}{line.Name}: {line.Requirement}");
            var prefix = line.Result switch
            {
                CheckLineReport.Unverified => "Cannot be verified from here. ",
                CheckLineReport.NotApplicable => "Not applicable. ",
                _ => "",
            };
            printer.Line($"{"",-12}{prefix}{line.Detail}".TrimEnd());
            if (line.Step is not null)
                printer.Line($"{"",-12}Next step: {line.Step}");
        }

        printer.Line("");
        FindingText.Print(printer, report.Findings ?? [], running: "pim check");
        printer.Line(
            $"{Count(CheckLineReport.Pass)} passed, {Count(CheckLineReport.Fail)} failed, and {Count(CheckLineReport.Unverified)} must be verified by hand. "
            + "See docs/deploy/production-checklist.md.");

        int Count(string result) => report.Lines.Count(line => line.Result == result);
    }
}
