using System.CommandLine;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim subscriber add|show|list|find|restore|undelete|mass-deletions|accept-loss|resync</c>.</summary>
internal static class SubscriberCommands
{
    public static Command Create(CommandContext context)
    {
        var command = new Command("subscriber", "Manage subscribers: add, find, show, list, restore.");
        command.Subcommands.Add(new AddCommand(context.Environment).Create(context));
        command.Subcommands.Add(new ReissueLinksCommand(context.Environment).Create(context));
        command.Subcommands.Add(Show(context));
        command.Subcommands.Add(List(context));
        command.Subcommands.Add(FindCommand.Create(context));
        command.Subcommands.Add(Restore(context));
        command.Subcommands.Add(Undelete(context));
        command.Subcommands.Add(MassDeletionsCommand.Create(context));
        command.Subcommands.Add(AcceptLoss(context));
        command.Subcommands.Add(ResumeListingsCommand.Create(context));
        command.Subcommands.Add(ResyncCommand.Create(context));
        AccountCommands.AddTo(command, context);
        return command;
    }

    private static Command Show(CommandContext context)
    {
        var id = new Argument<string>("id") { Description = "The subscriber's id." };
        var command = new Command("show", "Show a subscriber's profile and statistics, and why its devices are refused, without item contents.") { id };
        context.SetAction(
            command,
            (client, parsed, cancellationToken) => client.GetSubscriberAsync(parsed.GetRequiredValue(id), cancellationToken),
            SubscriberTables.PrintFigures);
        return command;
    }

    private static Command Restore(CommandContext context)
    {
        var wanted = new RestoreOptions(context.Environment);
        var command = new Command(
            "restore", "Restore all or part of a subscriber's data to an earlier point. Devices sync the result as normal changes. A restore can be undone.");
        wanted.AddTo(command);
        SubscriberListAction.Set<RestoreReport>(
            context,
            command,
            (client, parsed, id, cancellationToken) =>
                client.RestoreAsync(id, wanted.Read(parsed), cancellationToken),
            (client, parsed, ids, isDryRun, cancellationToken) => isDryRun && ids is [var id]
                ? LookAsync(client, id, wanted.Read(parsed), cancellationToken)
                : client.RestoreAsync(ids, wanted.Read(parsed), isDryRun, cancellationToken),
            SubscriberTables.PrintRestored,
            SubscriberTables.Describe,
            RestoreWatch.RunAsync);
        return command;
    }

    // The dry run for one subscriber has its own route, because a role that may restore one subscriber may lack the right to act on lists.
    private static async Task<IReadOnlyList<SubscriberOutcome<RestoreReport>>> LookAsync(
        AdministrationClient client, string id, RestoreOrder order, CancellationToken cancellationToken)
    {
        var report = await client.PreviewRestoreAsync(id, order, cancellationToken).ConfigureAwait(false);
        return [new SubscriberOutcome<RestoreReport>(id, report.Sequence == report.Before ? null : report, Failure: null)];
    }

    private static Command Undelete(CommandContext context)
    {
        var id = new Argument<string>("id") { Description = "The subscriber's id." };
        var since = new MomentOption("--since", context.Environment) { Description = "Undo all mass deletions since this time, not only the most recent one." };
        var command = new Command(
            "undelete", "Undo the most recent mass deletion, across all collections. Devices sync the result as normal changes.") { id, since };
        context.SetAction(
            command,
            ListRun<RestoreReport>.Timeout,
            (client, parsed, printer, cancellationToken) =>
            {
                var restore = client.UndeleteAsync(parsed.GetRequiredValue(id), since.Read(parsed), cancellationToken);
                return printer is null ? restore : RestoreWatch.RunAsync(client, parsed.GetRequiredValue(id), printer, restore, cancellationToken);
            },
            SubscriberTables.PrintRestored);
        return command;
    }

    private static Command AcceptLoss(CommandContext context)
    {
        var history = new Option<string>("--history")
        {
            Description = "The history to continue from, if the regions hold several for one subscriber. Run the command without this option to list them. "
                + "If nothing is left of the subscriber, 'none' creates the account again, on hold.",
            HelpName = "NAME",
        };
        var command = new Command(
            "accept-loss", "Lift the hold and serve subscribers from their remaining data, when their newest changes are permanently lost.") { history };
        SubscriberListAction.Set<AcceptedLoss>(
            context,
            command,
            (client, parsed, id, cancellationToken) => parsed.GetValue(history) is { } name
                ? client.AcceptLossAsync(id, name, cancellationToken)
                : client.AcceptLossAsync(id, cancellationToken),
            (client, parsed, ids, isDryRun, cancellationToken) => parsed.GetValue(history) is null
                ? client.AcceptLossAsync(ids, isDryRun, cancellationToken)
                : throw new CliException(ExitCode.Usage, "--history requires exactly one subscriber id and cannot be combined with --dry-run."),
            SubscriberTables.PrintAccepted,
            SubscriberTables.Describe);
        return command;
    }

    private static Command List(CommandContext context)
    {
        var after = new Option<string>("--after") { Description = "List only ids that sort after this one.", HelpName = "ID" };
        var limit = new Option<int>("--limit")
        {
            Description = $"The maximum number of results, 1 to {SubscriberList.MaximumLimit}.",
            HelpName = "N",
            DefaultValueFactory = _ => SubscriberList.DefaultLimit,
        };
        var command = new Command("list", "List subscribers, sorted by id.") { after, limit };
        context.SetAction(
            command,
            (client, parsed, cancellationToken) =>
                client.ListSubscribersAsync(parsed.GetValue(after), parsed.GetValue(limit), cancellationToken),
            SubscriberTables.PrintList);
        return command;
    }
}
