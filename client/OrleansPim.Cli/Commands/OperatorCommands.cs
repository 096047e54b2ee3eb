using System.CommandLine;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim operator add|list|revoke|devices|new-node-token</c>.</summary>
internal static class OperatorCommands
{
    public static Command Create(CommandContext context)
    {
        var command = new Command("operator", "Manage operators, their roles and their tokens for the admin API.");
        command.Subcommands.Add(Add(context));
        command.Subcommands.Add(List(context));
        command.Subcommands.Add(Revoke(context));
        command.Subcommands.Add(Devices(context));
        command.Subcommands.Add(CarrierCommands.CreateGrant(context));
        command.Subcommands.Add(CarrierCommands.CreateUndo(context));
        command.Subcommands.Add(NewNodeToken(context));
        return command;
    }

    private static Command Add(CommandContext context)
    {
        var name = Name();
        var role = new Option<string>("--role")
        {
            Description = "viewer, support, operator or owner. Each includes those before it. Or program, for the carrier API only.",
            HelpName = "ROLE",
        };
        var days = new Option<int?>("--days") { Description = "The number of days for which the token is valid. Default: 90.", HelpName = "N" };
        var spare = new Option<bool>("--spare")
        {
            Description = "Instead of a role: create a break-glass token, kept in an envelope, "
                + "that approves one owner's action when the other owners are unavailable.",
        };
        var command = new Command("add", "Create a token for an operator and print it once.") { name, role, days, spare };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(spare) == (parsed.GetValue(role) is not null))
                parsed.AddError("Specify either --role ROLE, or --spare for a break-glass token.");
            else if (parsed.GetValue(spare) && parsed.GetValue(days) is not null)
                parsed.AddError("--days cannot be combined with --spare: a break-glass token is valid until it is revoked.");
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
        var command = new Command("list", "List all operators who were issued a token.");
        context.SetAction(command, static (client, _, cancellationToken) => client.Trust.ListOperatorsAsync(cancellationToken), OperatorTables.Print);
        return command;
    }

    private static Command Revoke(CommandContext context)
    {
        var name = Name();
        var command = new Command(
            "revoke",
            "Revoke an operator's token, or block an owner who signs in through SSO. Takes effect on all silos and gateways within seconds.") { name };
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var person = parsed.GetRequiredValue(name);
                var failure = await TryRevokeAsync(client, person, cancellationToken).ConfigureAwait(false);
                try
                {
                    var progress = context.NewProgress(client);
                    var known = await KnownPasswords.FindAsync(client, person, progress.ShowCheckedAsync, cancellationToken).ConfigureAwait(false);
                    return new OperatorRevoked(person, known, failure);
                }
                catch (AdministrationException)
                {
                    // The revocation does not depend on it. The lookup also fails for an owner who has just revoked their own token.
                    return new OperatorRevoked(person, Passwords: null, failure);
                }
            },
            static (printer, revoked) =>
            {
                if (revoked.Failure is { } failure)
                    printer.Hint($"INCOMPLETE: {failure}");
                else
                    printer.Line($"Revoked the access of {revoked.Name}.");
                if (revoked.Passwords is { } passwords)
                    OperatorTables.PrintPasswords(printer, passwords);
                else
                    printer.Hint($"Cannot determine right now which device passwords {revoked.Name} created. Check later: pim operator devices {revoked.Name}");
                printer.Hint($"If {revoked.Name} could read the node token, rotate it: pim operator new-node-token");
            },
            static revoked => revoked.Failure is null ? ExitCode.Ok : ExitCode.Unavailable);
        return command;
    }

    // One account on hold makes the request fail after the token has ended. The remaining steps of an offboarding must be shown all the same.
    private static async Task<string?> TryRevokeAsync(AdministrationClient client, string name, CancellationToken cancellationToken)
    {
        try
        {
            await client.Trust.RevokeOperatorAsync(name, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (AdministrationException exception) when (exception.Error == AdministrationError.Unavailable)
        {
            return exception.Message;
        }
    }

    private static Command Devices(CommandContext context)
    {
        var name = Name();
        var revoke = new Option<bool>("--revoke")
        {
            Description = "Revoke the devices that were added to existing accounts. They stop syncing until they get a new password.",
        };
        var first = new Option<bool>("--first-too")
        {
            Description = "With --revoke: also revoke each account's first device, which may leave the subscriber without a device.",
        };
        var command = new Command("devices", "List the devices whose passwords an operator created and may therefore know.") { name, revoke, first };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(first) && !parsed.GetValue(revoke))
                parsed.AddError("--first-too requires --revoke.");
        });
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var progress = context.NewProgress(client);
                var known = await KnownPasswords.FindAsync(client, parsed.GetRequiredValue(name), progress.ShowCheckedAsync, cancellationToken)
                    .ConfigureAwait(false);
                var ending = known.Devices.Where(one => parsed.GetValue(revoke) && (!one.IsFirst || parsed.GetValue(first))).ToList();
                foreach (var one in ending)
                {
                    await RevokeDeviceAsync(client, one, cancellationToken).ConfigureAwait(false);
                    context.NewPrinter().Hint($"Revoked. {DeviceCommands.DescribeUndo(one.Id, one.Device)}");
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
            // The device was already revoked together with the device that had added it.
        }
    }

    private static Command NewNodeToken(CommandContext context)
    {
        var command = new Command("new-node-token", "Rotate the node token in admin.token without interrupting service.");
        context.SetAction(
            command,
            static async (client, _, cancellationToken) =>
            {
                await client.Trust.RenewNodeTokenAsync(cancellationToken).ConfigureAwait(false);
                return new TokenRenewed("admin.token");
            },
            static (printer, renewed) => printer.Line($"The previous node token is revoked. The new token is in {renewed.File} in the node's data folder."));
        return command;
    }

    private static Argument<string> Name() => new("name") { Description = "The operator's name." };

    private sealed record OperatorRevoked(string Name, KnownPasswords? Passwords, string? Failure);

    private sealed record TokenRenewed(string File);
}
