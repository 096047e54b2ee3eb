using System.CommandLine;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim approve</c>.</summary>
internal static class ApproveCommand
{
    public static Command Create(CommandContext context)
    {
        var id = new Argument<string?>("id")
        {
            Description = "The id of the admin action. Omit it to list the pending actions.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var list = new Option<bool>("--list") { Description = "Only list the subscribers that the action applies to, one id per line." };
        var command = new Command(
            "approve", "Approve a high-impact or irreversible admin action as the second owner. The requester then runs the command again.") { id, list };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(list) && parsed.GetValue(id) is null)
                parsed.AddError("--list requires the id of an admin action.");
        });
        context.SetAction<object>(
            command,
            async (client, parsed, cancellationToken) => (parsed.GetValue(id), parsed.GetValue(list)) switch
            {
                ({ } one, true) => await client.Trust.ListApprovalSubscribersAsync(one, cancellationToken).ConfigureAwait(false),
                ({ } one, false) => new[] { await client.Trust.ApproveAsync(one, cancellationToken).ConfigureAwait(false) },
                _ => await client.Trust.ListApprovalsAsync(cancellationToken).ConfigureAwait(false),
            },
            static (printer, result) =>
            {
                if (result is ApprovalSubscribers subscribers)
                    OrderTables.Print(printer, subscribers);
                else
                    OrderTables.Print(printer, (IReadOnlyList<ApprovalFigures>)result);
            });
        return command;
    }
}
