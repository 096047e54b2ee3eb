using System.CommandLine;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim subscriber delete|return|secure|unlink</c>.</summary>
internal static class AccountCommands
{
    /// <summary>Adds these commands and the carrier's account commands to <c>pim subscriber</c>.</summary>
    public static void AddTo(Command subscriber, CommandContext context)
    {
        subscriber.Subcommands.Add(Delete(context));
        subscriber.Subcommands.Add(Return(context));
        subscriber.Subcommands.Add(Secure(context));
        subscriber.Subcommands.Add(Unlink(context));
        subscriber.Subcommands.Add(CarrierCommands.CreatePlan(context));
        subscriber.Subcommands.Add(CarrierCommands.CreateNumber(context));
        subscriber.Subcommands.Add(CheckNumbersCommand.Create(context));
        subscriber.Subcommands.Add(CarrierCommands.CreateRecycle(context));
        subscriber.Subcommands.Add(CarrierCommands.CreateDropOutbox(context));
    }

    private static Command Secure(CommandContext context)
    {
        var id = Id();
        var command = new Command("secure", "After a theft or a SIM swap: sign all devices out, end all links and secret URLs, and pause all shares.") { id };
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var secured = new AccountSecured(parsed.GetRequiredValue(id));
                await client.SecureAsync(secured.Id, cancellationToken).ConfigureAwait(false);
                return secured;
            },
            Print);
        return command;

        static void Print(Printer printer, AccountSecured secured)
        {
            printer.Line($"Secured account {secured.Id}. Its devices are signed out and keep their data, and its shares are paused.");
            printer.Hint("The subscriber signs in through the identity provider again, or gets a link from the support desk.");
            printer.Hint($"Check the address and the single sign-on at the desk: /desk/{secured.Id}/security");
            printer.Hint($"To preview an undo of the changes since the theft: pim subscriber restore {secured.Id} --to TIME --dry-run");
        }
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

/// <summary>The result of <c>pim subscriber secure</c>.</summary>
internal sealed record AccountSecured(string Id);
