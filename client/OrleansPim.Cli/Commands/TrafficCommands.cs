using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using Spectre.Console;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim top</c> and <c>pim suspension add|remove|list</c>.</summary>
internal static class TrafficCommands
{
    // The first list after a node's start reads every subscriber.
    private static readonly TimeSpan ListTimeout = TimeSpan.FromHours(1);

    public static Command CreateTop(CommandContext context)
    {
        var limit = new Option<int>("--limit")
        {
            Description = $"The number of subscribers, at most {TopReport.MaximumLimit}.",
            DefaultValueFactory = static _ => TopReport.DefaultLimit,
        };
        var command = new Command("top", "List the subscribers and devices with the most requests in the last minute, across all gateways.") { limit };
        context.SetAction(command, (client, parsed, cancellationToken) => client.GetTopAsync(parsed.GetValue(limit), cancellationToken), PrintTop);
        return command;
    }

    public static Command CreateSuspension(CommandContext context)
    {
        var list = new Command("list", "List the suspended devices and subscribers.");
        context.SetAction(
            list,
            ListTimeout,
            (client, _, _, cancellationToken) =>
                context.NewProgress(client).FollowIndexAsync(client.GetSuspensionsAsync(cancellationToken), cancellationToken),
            PrintSuspensions);
        return new Command("suspension", "Suspend an account, or a device that sends too many requests. Phones get status 429 and keep their data.")
        {
            Change(context, "add", "Suspend a subscriber, or one of its devices.", "Suspended", TrafficCalls.SuspendAsync),
            Change(context, "remove", "End the suspension that was added with the same arguments.", "Still suspended", TrafficCalls.ResumeAsync),
            list,
        };
    }

    private static Command Change(
        CommandContext context, string name, string description, string heading,
        Func<AdministrationClient, string, string?, CancellationToken, Task<IReadOnlyList<SuspensionEntry>>> call)
    {
        var id = new Argument<string>("id") { Description = "The subscriber's id." };
        var device = new Argument<string?>("device") { Description = "The device's label. By default, all devices.", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command(name, description) { id, device };
        context.SetAction(
            command,
            (client, parsed, cancellationToken) => call(client, parsed.GetRequiredValue(id), parsed.GetValue(device), cancellationToken),
            (printer, own) =>
            {
                foreach (var one in own)
                {
                    printer.Line($"{heading}: {(one.Device is null ? "all devices" : $"device {one.Device}")} of subscriber {one.Subscriber}.");
                    printer.Hint($"To end it: pim suspension remove {one.Subscriber} {one.Device}".TrimEnd());
                }

                if (own.Count == 0)
                    printer.Line("This subscriber now has no suspension.");
                printer.Hint("A change applies within 5 seconds; that of a device in another cluster within 70 seconds.");
            });
        return command;
    }

    private static void PrintTop(Printer printer, TopReport top)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("Subscriber", "Device")
            .AddColumns(new TableColumn("Requests").RightAligned(), new TableColumn("Refused").RightAligned());
        foreach (var one in top.Devices)
            table.AddRow(new Text(one.Subscriber), new Text(one.Device), Number(one.Requests), Number(one.Refused));
        printer.Show(table);
        printer.Line($"Requests in the last minute. Gateways that reported: {top.Gateways}.");
        printer.Hint("To stop a device: pim suspension add ID DEVICE");

        static Text Number(long count) => new(count.ToString("N0", CultureInfo.InvariantCulture));
    }

    private static void PrintSuspensions(Printer printer, IReadOnlyList<SuspensionEntry> suspensions)
    {
        if (suspensions.Count == 0)
        {
            printer.Line("No device or subscriber is suspended.");
            return;
        }

        var table = new Table().Border(TableBorder.Rounded).AddColumns("Subscriber", "Device", "Since", "By");
        foreach (var one in suspensions)
            table.AddRow(new Text(one.Subscriber), new Text(one.Device ?? "(all)"), new Text($"{one.Since.UtcDateTime:u}"), new Text(one.By));
        printer.Show(table);
    }
}
