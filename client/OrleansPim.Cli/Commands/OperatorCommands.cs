using System.CommandLine;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim operator add|list|revoke|devices|new-node-token</c>.</summary>
internal static class OperatorCommands
{
    public static Command Create(CommandContext context)
    {
        var command = new Command("operator", "Says who may use the administration, and what each may do.");
        command.Subcommands.Add(Add(context));
        command.Subcommands.Add(List(context));
        command.Subcommands.Add(Revoke(context));
        command.Subcommands.Add(Devices(context));
        command.Subcommands.Add(NewNodeToken(context));
        return command;
    }

    private static Command Add(CommandContext context)
    {
        var name = Name();
        var role = new Option<string>("--role") { Description = "viewer, support, operator or owner; each may do what those before it may.", HelpName = "ROLE" };
        var days = new Option<int?>("--days") { Description = "How long the token works; 90.", HelpName = "N" };
        var spare = new Option<bool>("--spare") { Description = "Instead of a role: a token for an envelope, which approves what one owner orders while the others are out of reach." };
        var command = new Command("add", "Makes a token for a person, and shows it this once.") { name, role, days, spare };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(spare) == (parsed.GetValue(role) is not null))
                parsed.AddError("Say what the person may do with --role ROLE, or --spare for a token that belongs to nobody.");
            else if (parsed.GetValue(spare) && parsed.GetValue(days) is not null)
                parsed.AddError("--days is not for --spare: that token works until it is revoked.");
        });
        context.SetAction(
            command,
            (client, parsed, cancellationToken) => parsed.GetValue(spare)
                ? client.Trust.AddSpareAsync(parsed.GetRequiredValue(name), cancellationToken)
                : client.Trust.AddOperatorAsync(parsed.GetRequiredValue(name), parsed.GetValue(role)!, parsed.GetValue(days), cancellationToken),
            OperatorTables.PrintAdded);
        return command;
    }

    private static Command List(CommandContext context)
    {
        var command = new Command("list", "Lists everybody who was given a token.");
        context.SetAction(command, static (client, _, cancellationToken) => client.Trust.ListOperatorsAsync(cancellationToken), OperatorTables.Print);
        return command;
    }

    private static Command Revoke(CommandContext context)
    {
        var name = Name();
        var command = new Command("revoke", "Makes a person's token worthless, and keeps an owner out who signs in by the company, at every silo and gateway within seconds.") { name };
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var person = parsed.GetRequiredValue(name);
                await client.Trust.RevokeOperatorAsync(person, cancellationToken).ConfigureAwait(false);
                try
                {
                    return new OperatorRevoked(person, await KnownPasswords.FindAsync(client, person, cancellationToken).ConfigureAwait(false));
                }
                catch (AdministrationException)
                {
                    // The token is revoked all the same, and an owner who revoked their own is let in no more.
                    return new OperatorRevoked(person, Passwords: null);
                }
            },
            static (printer, revoked) =>
            {
                printer.Line($"{revoked.Name} is let in no more.");
                if (revoked.Passwords is { } passwords)
                    OperatorTables.PrintPasswords(printer, passwords);
                else
                    printer.Hint($"Which passwords of devices {revoked.Name} made cannot be told now: pim operator devices {revoked.Name}");
                printer.Hint($"If {revoked.Name} could read the node's own token: pim operator new-node-token");
            });
        return command;
    }

    private static Command Devices(CommandContext context)
    {
        var name = Name();
        var revoke = new Option<bool>("--revoke") { Description = "Revoke those that were added to existing accounts; their phones stop until they get a new password." };
        var first = new Option<bool>("--first-too") { Description = "With --revoke: also those that came with an account, whose owner may then have none." };
        var command = new Command("devices", "Lists the devices whose passwords a person made, and so may know.") { name, revoke, first };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(first) && !parsed.GetValue(revoke))
                parsed.AddError("--first-too is only for --revoke.");
        });
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var known = await KnownPasswords.FindAsync(client, parsed.GetRequiredValue(name), cancellationToken).ConfigureAwait(false);
                var ending = known.Devices.Where(one => parsed.GetValue(revoke) && (!one.IsFirst || parsed.GetValue(first))).ToList();
                foreach (var one in ending)
                {
                    await RevokeDeviceAsync(client, one, cancellationToken).ConfigureAwait(false);
                    context.NewPrinter().Hint($"Revoked. To undo it: pim device return {one.Id} {one.Device}");
                }

                return known with { Devices = [.. known.Devices.Except(ending)] };
            },
            OperatorTables.PrintPasswords,
            static known => known.Unknown.Count == 0 ? ExitCode.Ok : ExitCode.Unavailable);
        return command;
    }

    private static async Task RevokeDeviceAsync(AdministrationClient client, KnownPassword password, CancellationToken cancellationToken)
    {
        try
        {
            await client.RevokeDeviceAsync(password.Id, password.Device, cancellationToken).ConfigureAwait(false);
        }
        catch (AdministrationException exception) when (exception.Error == AdministrationError.NotFound)
        {
            // It was revoked with the device through which it had been added.
        }
    }

    private static Command NewNodeToken(CommandContext context)
    {
        var command = new Command("new-node-token", "Has the node put a new token of its own into admin.token, while everything is served.");
        context.SetAction(
            command,
            static async (client, _, cancellationToken) =>
            {
                await client.Trust.RenewNodeTokenAsync(cancellationToken).ConfigureAwait(false);
                return new TokenRenewed("admin.token");
            },
            static (printer, renewed) => printer.Line($"The node's former token is worthless. The new one is in {renewed.File} in its data folder."));
        return command;
    }

    private static Argument<string> Name() => new("name") { Description = "The person's name." };

    private sealed record OperatorRevoked(string Name, KnownPasswords? Passwords);

    private sealed record TokenRenewed(string File);
}
