using System.CommandLine;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim subscriber delete|return|unlink</c>.</summary>
internal static class AccountCommands
{
    /// <summary>Adds these commands and the carrier's account commands to <c>pim subscriber</c>.</summary>
    public static void AddTo(Command subscriber, CommandContext context)
    {
        subscriber.Subcommands.Add(Delete(context));
        subscriber.Subcommands.Add(Return(context));
        subscriber.Subcommands.Add(Unlink(context));
        subscriber.Subcommands.Add(CarrierCommands.CreatePlan(context));
        subscriber.Subcommands.Add(CarrierCommands.CreateRecycle(context));
        subscriber.Subcommands.Add(CarrierCommands.CreateDropOutbox(context));
    }

    private static Command Unlink(CommandContext context)
    {
        var id = Id();
        var command = new Command("unlink", "Unlink an account from its single sign-on identity. Verify the person first.") { id };
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                await client.UnlinkAsync(parsed.GetRequiredValue(id), cancellationToken).ConfigureAwait(false);
                return new AccountUnlinked(parsed.GetRequiredValue(id));
            },
            static (printer, unlinked) => printer.Line($"Subscriber {unlinked.Id} is unlinked. The next sign-in through the provider links the account."));
        return command;
    }

    private static Command Delete(CommandContext context)
    {
        var id = Id();
        var command = new Command("delete", "Delete an account and lock out all its devices. It can be recovered for 30 days; the id stays reserved.") { id };
        context.SetAction(command, (client, parsed, cancellationToken) => client.DeleteAccountAsync(parsed.GetRequiredValue(id), cancellationToken), Print);
        return command;

        static void Print(Printer printer, AccountDeleted deleted)
        {
            printer.Line($"Deleted account {deleted.Id}. The deletion becomes permanent after {deleted.GoneAt.UtcDateTime:u}.");
            printer.Hint($"To undo it before then: pim subscriber return {deleted.Id}");
        }
    }

    private static Command Return(CommandContext context)
    {
        var id = Id();
        var command = new Command("return", "Reinstate a deleted account with all its data and device passwords.") { id };
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var returned = new AccountReturned(parsed.GetRequiredValue(id));
                await client.ReturnAccountAsync(returned.Id, cancellationToken).ConfigureAwait(false);
                return returned;
            },
            static (printer, returned) => printer.Line($"Reinstated account {returned.Id}."));
        return command;
    }

    private static Argument<string> Id() => new("id") { Description = "The subscriber's id." };

    private sealed record AccountReturned(string Id);

    private sealed record AccountUnlinked(string Id);
}
