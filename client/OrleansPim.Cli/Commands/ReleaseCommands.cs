using System.CommandLine;
using OrleansPim.Cli.Bulk;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim release list|show|revert</c>: shows what each software version wrote, and reverts the changes of a faulty one.</summary>
internal static class ReleaseCommands
{
    // One call covers a page of subscribers, each of which may have a long history.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    public static Command Create(CommandContext context)
    {
        var command = new Command("release", "Show what each software version (release) wrote, and revert the changes of a faulty one.");
        command.Subcommands.Add(List(context));
        command.Subcommands.Add(Show(context));
        command.Subcommands.Add(Revert(context));
        return command;
    }

    private static Command List(CommandContext context)
    {
        var since = Since(context);
        var command = new Command("list", "List the versions that wrote to any subscriber. Exits with 1 if a subscriber's history cannot be read.") { since };
        context.SetAction(
            command,
            Timeout,
            (client, parsed, _, cancellationToken) => ReleaseOverview.CollectAsync(client, since.Read(parsed), context.NewProgress(client), cancellationToken),
            ReleaseTables.PrintOverview,
            static overview => overview.Unknown.Count == 0 ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    private static Command Show(CommandContext context)
    {
        var (release, since) = (Release(), Since(context));
        var command = new Command(
            "show", "List the subscribers that a version wrote to. Exits with 1 if a subscriber's history cannot be read.") { release, since };
        context.SetAction(
            command,
            Timeout,
            (client, parsed, _, cancellationToken) =>
                ReleaseReach.CollectAsync(client, parsed.GetRequiredValue(release), since.Read(parsed), context.NewProgress(client), cancellationToken),
            ReleaseTables.PrintReach,
            static reach => reach.Unknown.Count == 0 ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    private static Command Revert(CommandContext context)
    {
        var (release, since) = (Release(), Since(context));
        var until = new MomentOption("--until", context.Environment) { Description = "Include only changes written before this time." };
        var ids = new Argument<string[]>("id") { Description = "The subscribers' ids.", Arity = ArgumentArity.ZeroOrMore };
        var all = new Option<bool>("--all") { Description = "Revert every subscriber that the version wrote to." };
        var command = new Command(
            "revert",
            "Restore the items that were overwritten or deleted through silos of a version, including by the subscribers' own edits. "
            + "Devices sync the result as normal changes. Added items and later changes are kept.")
        {
            release, ids, all, since, until,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(all) == (result.GetValue(ids) is { Length: > 0 }))
                result.AddError("Specify subscriber ids or --all, but not both.");
        });
        context.SetAction(
            command,
            Timeout,
            (client, parsed, printer, cancellationToken) =>
                RevertRun.RunAsync(
                    client, parsed.GetRequiredValue(release), since.Read(parsed), until.Read(parsed), parsed.GetValue(ids) ?? [], context.NewProgress(client),
                    printer, cancellationToken),
            ReleaseTables.PrintRun,
            static run => run.Failures.Count == 0 ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    private static Argument<string> Release() => new("release") { Description = "The version, as shown by `pim release list`." };

    private static MomentOption Since(CommandContext context) => new("--since", context.Environment)
    {
        Description = "Include only changes written at or after this time, such as \"2026-12-01 08:00\".",
    };
}
