using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Adding;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim subscriber reissue-links</c>: new links for the subscribers of a list whose first ones expired, or were ended by a full restore.</summary>
internal sealed class ReissueLinksCommand(CliEnvironment environment)
{
    private readonly Option<string> _from = Required(
        "--from", "FILE", "A list in the format of `subscriber add`, or the restore-locked-out.txt of a full restore.");
    private readonly Option<string> _links = Required("--links", "FILE", "Write the links to this new file, which only you can read.");
    private readonly Option<string> _pages = Required("--pages-url", "URL", "The web portal's URL (the gateway's public address).");
    private readonly Option<int?> _days = new("--days")
    {
        Description = $"The number of days for which the links are valid. Default: {AddCommand.DefaultDays}.",
        HelpName = "N",
    };
    private readonly Option<string> _idColumn = new("--id-column") { Description = "The name of the column that contains the ids.", HelpName = "NAME" };
    private readonly Option<string> _encoding = new("--encoding")
    {
        Description = "The list's character encoding, such as windows-1252, if it is not UTF-8.",
        HelpName = "NAME",
    };

    public Command Create(CommandContext context)
    {
        var command = new Command("reissue-links", "Create a new one-time link for each subscriber in a list who has no device yet.")
        {
            _from, _links, _pages, _days, _idColumn, _encoding,
        };
        context.SetAction<ReissueReport>(
            command, ListRun<FirstSecret>.Timeout, RunAsync, Print, static report => report.Left + report.WrongLines == 0 ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    private static Option<string> Required(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value, Required = true };

    private async Task<ReissueReport> RunAsync(AdministrationClient client, ParseResult parsed, Printer? printer, CancellationToken cancellationToken)
    {
        var days = parsed.GetValue(_days) ?? AddCommand.DefaultDays;
        var (pages, _) = AddCommand.ReadLinks(parsed.GetRequiredValue(_pages), days);
        var text = ListText.Read(parsed.GetRequiredValue(_from), parsed.GetValue(_encoding), environment);
        var list = new CheckedList(ListTable.Find(text.Text, parsed.GetValue(_idColumn)));
        foreach (var mistake in list.Mistakes)
            await environment.Error.WriteLineAsync(mistake, CancellationToken.None).ConfigureAwait(false);
        if (list.Count == 0)
            throw new CliException(ExitCode.Usage, "The list contains no subscribers. Nothing was changed.");
        using var secrets = SecretsFile.Open(Path.GetFullPath(parsed.GetRequiredValue(_links), environment.Folder), pages);
        var run = new ListAddition(list, secrets, (part, stop) => client.ReissueLinksAsync([.. part.Select(one => one.Id)], days, stop));
        Task<AdditionReport> SendAsync(Action<long, long, string> show) => run.RunAsync(show, environment.Time, cancellationToken);
        var done = await (printer is null ? SendAsync((_, _, _) => { }) : printer.WatchAsync(text.Name, SendAsync)).ConfigureAwait(false);
        if (done.IsDone)
            secrets.Finish();
        return new ReissueReport(done.Added + done.AddedBefore, done.Existed, done.Left, done.WrongLines, done.Failures);
    }

    private static void Print(Printer printer, ReissueReport report)
    {
        foreach (var failure in report.Failures)
            printer.Line($"NOT DONE: {failure}");
        printer.Line(string.Create(
            CultureInfo.InvariantCulture,
            $"New links: {report.Reissued:N0}; in use or deleted: {report.Skipped:N0}; not done: {report.Left:N0}; invalid lines: {report.WrongLines:N0}."));
        if (report.Left + report.WrongLines > 0)
            printer.Hint("Run the same command again to continue: the links in the file stay valid.");
    }

    private sealed record ReissueReport(int Reissued, int Skipped, int Left, int WrongLines, IReadOnlyList<string> Failures);
}
