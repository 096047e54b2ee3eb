using System.CommandLine;
using OrleansPim.Cli.Bulk;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim recover</c>: shows and controls a forced recovery after data loss, and lifts the subscribers' holds.</summary>
internal static class RecoverCommand
{
    // One call covers a page of subscribers, each of which may be slow while regions are failing.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    public static Command Create(CommandContext context)
    {
        var all = new Option<bool>("--all") { Description = "Lift the hold for all subscribers, serve them from the remaining data, and end the recovery." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only show the affected subscribers and what may be missing." };
        var command = new Command(
            "recover",
            "Recover from data loss, when pim doctor advises it. Without arguments, show the recovery state, the number of subscribers on hold, "
            + "what each may have lost, and the next step; exits with 1 if action is needed. "
            + "With arguments, lift the hold for subscribers whose missing changes are permanently lost.")
        {
            all, dryRun,
        };
        var subscribers = new SubscriberIds(command, context.Environment, isRequired: false);
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(all) && subscribers.IsGiven(parsed))
                parsed.AddError("Specify subscriber ids or --all.");
        });
        command.Subcommands.Add(Begin(context));
        command.Subcommands.Add(End(context));
        context.SetAction(
            command,
            Timeout,
            async (client, parsed, printer, cancellationToken) =>
            {
                var named = subscribers.Read(parsed);
                if (named.Count == 0 && subscribers.IsGiven(parsed.CommandResult))
                    throw new CliException(ExitCode.Usage, "The list contains no subscribers.");
                var releases = (named.Count > 0 || parsed.GetValue(all)) && !parsed.GetValue(dryRun);
                return await RecoverRun.RunAsync(client, named, releases, TimeProvider.System, printer, cancellationToken).ConfigureAwait(false);
            },
            RecoveryTable.Print,
            static run => run.IsDone ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    private static Command End(CommandContext context)
    {
        var command = new Command(
            "end",
            "Cancel a recovery that was declared by mistake. All subscribers are served as before, and no data is discarded. "
            + "After a total loss: stop creating accounts on hold.");
        context.SetAction(
            command,
            static async (client, _, cancellationToken) =>
            {
                var report = await client.GetRecoveryAsync(cancellationToken).ConfigureAwait(false);
                if (report.AfterTotalLoss)
                    return await client.EndTotalLossAsync(cancellationToken).ConfigureAwait(false);
                if (report is not { State: RecoveryReport.Recovering, Id: { } id })
                    throw new CliException(ExitCode.Failed, "No recovery is in progress.");
                return report.Declared
                    ? await client.EndRecoveryAsync(id, cancellationToken).ConfigureAwait(false)
                    : throw new CliException(
                        ExitCode.Failed, $"The recovery cannot be canceled. {report.Cause} Devices would receive data with changes missing. See pim recover.");
            },
            RecoveryTable.Print);
        return command;
    }

    private static Command Begin(CommandContext context)
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "Only show the data that the recovery would start from." };
        var command = new Command(
            "begin",
            "Start or resume a forced recovery. If too few regions remain, continue from their data. "
            + "If the regions have a quorum but changes are missing, put all subscribers on hold until you lift it.")
        {
            dryRun,
        };
        context.SetAction(
            command,
            Timeout,
            async (client, parsed, printer, cancellationToken) =>
            {
                if (parsed.GetValue(dryRun))
                    return await client.GetRecoveryAsync(cancellationToken).ConfigureAwait(false);
                var first = await client.BeginRecoveryAsync(cancellationToken).ConfigureAwait(false);
                return await Watch.UntilAsync(
                    printer, first, client.GetRecoveryAsync,
                    static report => report.State != RecoveryReport.Uniting,
                    static report => (0, 1, $"{report.Done:N0} blobs merged"),
                    cancellationToken).ConfigureAwait(false);
            },
            RecoveryTable.Print,
            static report => report.State is RecoveryReport.Recovering or RecoveryReport.None ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }
}
