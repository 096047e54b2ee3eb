using System.CommandLine;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Identity;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim device add|list|revoke|return</c>.</summary>
internal static class DeviceCommands
{
    public static Command Create(CommandContext context)
    {
        var command = new Command("device", "Manage a subscriber's devices: add, list, revoke. Each device has its own password.");
        command.Subcommands.Add(Add(context));
        command.Subcommands.Add(List(context));
        command.Subcommands.Add(Revoke(context));
        command.Subcommands.Add(Return(context));
        return command;
    }

    /// <summary>Says how a revoked device gets access again.</summary>
    public static string DescribeUndo(string id, string device) => device == DeviceId.Provider.Value
        ? "Its browsers get access again when they sign in through the identity provider."
        : $"To undo it: pim device return {id} {device}";

    private static Command Add(CommandContext context)
    {
        var (id, device) = Arguments();
        var command = new Command("add", "Create a password for an additional device and print it once.") { id, device };
        context.SetAction(
            command,
            (client, parsed, cancellationToken) =>
                client.AddDeviceAsync(parsed.GetRequiredValue(id), parsed.GetRequiredValue(device), cancellationToken),
            SubscriberTables.PrintAdded);
        return command;
    }

    private static Command List(CommandContext context)
    {
        var id = new Argument<string>("id") { Description = "The subscriber's id." };
        var command = new Command("list", "List a subscriber's devices and when each was last used.") { id };
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
                (await client.GetSubscriberAsync(parsed.GetRequiredValue(id), cancellationToken).ConfigureAwait(false)).Devices,
            SubscriberTables.PrintDevices);
        return command;
    }

    private static Command Revoke(CommandContext context)
    {
        var (id, device) = Arguments();
        var command = new Command("revoke", "Revoke a device's password. The other devices keep working.") { id, device };
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var (subscriber, label) = (parsed.GetRequiredValue(id), parsed.GetRequiredValue(device));
                return new DeviceRevoked(subscriber, label, await client.RevokeOrQueueAsync(subscriber, label, cancellationToken).ConfigureAwait(false));
            },
            static (printer, revoked) => Print(printer, revoked));
        return command;

        static void Print(Printer printer, DeviceRevoked revoked)
        {
            if (revoked.IsOnHold)
            {
                printer.Line($"Subscriber {revoked.Id} is on hold. Device {revoked.Device} will be revoked before the subscriber is served again.");
                printer.Hint($"The label cannot be checked if the subscriber's data is unreadable. After the hold, run: pim device list {revoked.Id}");
                return;
            }

            printer.Line($"Revoked device {revoked.Device} of subscriber {revoked.Id}.");
            printer.Line(
                "Also revoked: its recovery codes and one-time links and, if an operator created its password, the devices and secret links that it added.");
            printer.Hint(DescribeUndo(revoked.Id, revoked.Device));
        }
    }

    private static Command Return(CommandContext context)
    {
        var (id, device) = Arguments();
        var command = new Command("return", "Reinstate a revoked device with its existing password.") { id, device };
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var returned = new DeviceChanged(parsed.GetRequiredValue(id), parsed.GetRequiredValue(device));
                await client.ReturnDeviceAsync(returned.Id, returned.Device, cancellationToken).ConfigureAwait(false);
                return returned;
            },
            static (printer, returned) => printer.Line($"Reinstated device {returned.Device} of subscriber {returned.Id}."));
        return command;
    }

    private static (Argument<string> Id, Argument<string> Device) Arguments() => (
        new Argument<string>("id") { Description = "The subscriber's id." },
        new Argument<string>("device") { Description = "The device's label." });

    private sealed record DeviceChanged(string Id, string Device);

    private sealed record DeviceRevoked(string Id, string Device, bool IsOnHold);
}
