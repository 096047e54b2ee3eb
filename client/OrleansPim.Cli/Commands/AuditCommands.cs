using System.CommandLine;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim audit list|verify</c>.</summary>
internal static class AuditCommands
{
    private const int DefaultLimit = 50;

    public static Command Create(CommandContext context)
    {
        var command = new Command("audit", "Show and verify the audit log of admin actions.");
        command.Subcommands.Add(List(context));
        command.Subcommands.Add(Verify(context));
        return command;
    }

    private static Command List(CommandContext context)
    {
        var who = new Option<string>("--by") { Description = "Show only actions by this operator.", HelpName = "NAME" };
        var whom = new Option<string>("--for") { Description = "Show only actions that affect this subscriber.", HelpName = "ID" };
        var limit = new Option<int>("--limit")
        {
            Description = "The maximum number of entries to show, newest first.",
            HelpName = "N",
            DefaultValueFactory = _ => DefaultLimit,
        };
        var command = new Command("list", "List admin actions, newest first.") { who, whom, limit };
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var (by, subscriber) = (parsed.GetValue(who), parsed.GetValue(whom));
                return await FindAsync(
                    client,
                    order => (by is null || order.By == by) && (subscriber is null || order.For.Contains(subscriber)),
                    parsed.GetValue(limit),
                    cancellationToken).ConfigureAwait(false);
            },
            OrderTables.Print);
        return command;
    }

    private static async Task<IReadOnlyList<OrderFigures>> FindAsync(
        AdministrationClient client, Func<OrderFigures, bool> isWanted, int limit, CancellationToken cancellationToken) =>
        await client.Trust.ListAllOrdersAsync(cancellationToken).Where(isWanted).Take(limit).ToListAsync(cancellationToken);

    private static Command Verify(CommandContext context)
    {
        var known = new Option<string>("--known")
        {
            Description = "The number and hash that an earlier verification printed and that you stored elsewhere.",
            HelpName = "NUMBER:HASH",
        };
        var command = new Command("verify", "Read the whole audit log and check that no entry was changed or removed.") { known };
        context.SetAction(
            command,
            (client, parsed, cancellationToken) => client.Trust.VerifyOrdersAsync(parsed.GetValue(known), cancellationToken),
            OrderTables.Print,
            static report => report.IsIntact ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }
}
