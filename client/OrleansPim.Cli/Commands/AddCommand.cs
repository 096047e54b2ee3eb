using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using OrleansPim.Cli.Adding;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim subscriber add</c>: one subscriber, or those of a list.</summary>
internal sealed class AddCommand(CliEnvironment environment)
{
    /// <summary>The default lifetime of the one-time links that <c>--links</c> creates.</summary>
    public const int DefaultDays = 30;

    private const int ShownCount = 5;

    private readonly Argument<string> _id = new("id") { Description = "The new subscriber's id.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<string> _device = new("--device") { Description = "The first device's label.", HelpName = "LABEL" };
    private readonly Option<bool> _isNew = new("--new") { Description = "After a loss: they had no account before, so do not put them on hold." };
    private readonly Option<string> _from = new("--from")
    {
        Description = "A list with one id per line, or a table with id, name, e-mail, phone, language and time zone. Use - for standard input.",
        HelpName = "FILE",
    };
    private readonly Option<string> _passwords = new("--passwords")
    {
        Description = "Write the list's passwords to this new file, which only you can read.",
        HelpName = "FILE",
    };
    private readonly Option<string> _links = new("--links")
    {
        Description = "Instead of passwords, write a one-time link for each subscriber to this new file.",
        HelpName = "FILE",
    };
    private readonly Option<string> _pages = new("--pages-url")
    {
        Description = "The web portal's URL (the gateway's public address), used in the links.",
        HelpName = "URL",
    };
    private readonly Option<int?> _days = new("--days")
    {
        Description = $"The number of days for which the links are valid. Default: {DefaultDays}.",
        HelpName = "N",
    };
    private readonly Option<string> _idColumn = new("--id-column") { Description = "The name of the column that contains the ids.", HelpName = "NAME" };
    private readonly Option<string> _encoding = new("--encoding")
    {
        Description = "The list's character encoding, such as windows-1252, if it is not UTF-8.",
        HelpName = "NAME",
    };
    private readonly Option<bool> _skipsWrong = new("--skip-wrong") { Description = "Skip invalid lines and add the remaining subscribers." };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Only validate the list and show how it is parsed." };

    private Option[] ListOptions => [_passwords, _links, _pages, _days, _idColumn, _encoding, _skipsWrong, _dryRun];

    public Command Create(CommandContext context)
    {
        var command = new Command(
            "add", "Add a subscriber and print the first device's password once, or add all subscribers in a list.") { _id, _device, _isNew, _from };
        Array.ForEach(ListOptions, command.Options.Add);
        command.Validators.Add(result =>
        {
            if (FindMistake(result) is { } mistake)
                result.AddError(mistake);
        });
        context.SetAction<object>(
            command,
            ListRun<FirstSecret>.Timeout,
            async (client, parsed, printer, cancellationToken) => parsed.GetValue(_id) is { } id
                ? await AddOneAsync(client, id, parsed, cancellationToken).ConfigureAwait(false)
                : await AddListAsync(client, parsed, printer, cancellationToken).ConfigureAwait(false),
            Print,
            static result => result switch
            {
                AdditionReport { IsDone: false } => ExitCode.Failed,
                AdditionReport { Existed: > 0 } => ExitCode.Exists,
                _ => ExitCode.Ok,
            });
        return command;
    }

    private string? FindMistake(CommandResult parsed)
    {
        bool Has(Option option) => parsed.GetResult(option) is { Implicit: false };
        if (parsed.GetResult(_id) is { Tokens.Count: > 0 } == Has(_from))
            return "Specify one subscriber id, or a list with --from FILE.";
        if (!Has(_from))
            return Array.Find(ListOptions, Has) is { } option ? $"{option.Name} requires --from FILE." : null;
        if (Has(_passwords) == Has(_links) && (Has(_links) || !Has(_dryRun)))
            return "Specify either --passwords FILE to create passwords, or --links FILE to create one-time links.";
        if (Has(_links))
            return Has(_pages) && !Has(_device)
                ? null
                : "--links requires --pages-url and cannot be combined with --device: subscribers name their own devices.";
        return Has(_pages) || Has(_days) ? "--pages-url and --days require --links." : null;
    }

    private Task<SubscriberAdded> AddOneAsync(AdministrationClient client, string id, ParseResult parsed, CancellationToken cancellationToken) =>
        parsed.GetValue(_isNew)
            ? client.AddNewSubscriberAsync(id, parsed.GetValue(_device), cancellationToken)
            : client.AddSubscriberAsync(id, parsed.GetValue(_device), cancellationToken);

    private async Task<object> AddListAsync(AdministrationClient client, ParseResult parsed, Printer? printer, CancellationToken cancellationToken)
    {
        var (pages, days) = parsed.GetValue(_pages) is { } url ? ReadLinks(url, parsed.GetValue(_days) ?? DefaultDays) : default;
        var text = ListText.Read(parsed.GetRequiredValue(_from), parsed.GetValue(_encoding), environment);
        var list = Check(text, parsed);
        if (parsed.GetValue(_dryRun))
            return new ListPreview(list.Count, [.. list.Subscribers.Take(ShownCount)]);
        using var secrets = SecretsFile.Open(Path.GetFullPath(parsed.GetValue(_links) ?? parsed.GetRequiredValue(_passwords), environment.Folder), pages);
        var name = string.Create(CultureInfo.InvariantCulture, $"{text.Name}, {list.Count:N0} of them");
        var (device, areNew) = (parsed.GetValue(_device), parsed.GetValue(_isNew));
        var addition = new ListAddition(list, secrets, (part, stop) => client.AddSubscribersAsync(
            name, new NewSubscribers(secrets.Key, secrets.Run, part) { Device = device, LinkDays = days, AreNew = areNew }, stop));
        Task<AdditionReport> RunAsync(Action<long, long, string> show) => addition.RunAsync(show, environment.Time, cancellationToken);
        var report = await (printer is null ? RunAsync((_, _, _) => { }) : printer.WatchAsync(name, RunAsync)).ConfigureAwait(false);
        if (report.IsDone)
            secrets.Finish();
        return report;
    }

    /// <summary>Checks <c>--pages-url</c> and <c>--days</c>.</summary>
    public static (Uri? Pages, int? Days) ReadLinks(string url, int days)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var pages) || pages is not { Scheme: "https" or "http", Query: "", Fragment: "" })
            throw new CliException(ExitCode.Usage, "--pages-url must be the web portal's URL, such as https://pim.example.org.");
        return days >= 1 && days <= LinkRequest.MaximumLifetime.Days
            ? (pages, days)
            : throw new CliException(ExitCode.Usage, $"--days must be between 1 and {LinkRequest.MaximumLifetime.Days}.");
    }

    private CheckedList Check(ListText text, ParseResult parsed)
    {
        var list = new CheckedList(ListTable.Find(text.Text, parsed.GetValue(_idColumn)));
        foreach (var line in list.Notes().Concat(list.Mistakes))
            environment.Error.WriteLine(line);
        if (list.Wrong > 0 && !parsed.GetValue(_skipsWrong))
            throw new CliException(ExitCode.Usage, string.Create(
                CultureInfo.InvariantCulture,
                $"Invalid lines: {list.Wrong:N0}. Nothing was changed. Fix them, or add the other {list.Count:N0} with --skip-wrong."));
        return list.Count > 0 ? list : throw new CliException(ExitCode.Usage, "The list contains no subscribers. Nothing was changed.");
    }

    private static void Print(Printer printer, object result)
    {
        switch (result)
        {
            case AdditionReport report:
                report.Print(printer);
                break;
            case ListPreview preview:
                foreach (var (id, profile) in preview.First)
                    printer.Line(string.Join(" | ", new[] { id, profile?.Name, profile?.Email, profile?.Phone, profile?.Language, profile?.TimeZone }.Select(cell => cell ?? "-")));
                printer.Line(string.Create(CultureInfo.InvariantCulture, $"Nothing was changed. Subscribers in the list: {preview.Subscribers:N0}."));
                break;
            default:
                SubscriberTables.PrintAdded(printer, (SubscriberAdded)result);
                break;
        }
    }

    private sealed record ListPreview(int Subscribers, IReadOnlyList<NewSubscriber> First);
}
