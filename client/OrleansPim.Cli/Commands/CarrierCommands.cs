using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim subscriber plan|number|recycle|drop-outbox</c> and <c>pim operator grant|undo</c>.</summary>
internal static class CarrierCommands
{
    private static readonly string[] Units = ["MiB", "GiB", "TiB"];

    // One call may reinstate hundreds of deleted accounts.
    private static readonly TimeSpan UndoTimeout = TimeSpan.FromMinutes(30);

    public static Command CreatePlan(CommandContext context)
    {
        var (id, name) = (Id(), new Option<string>("--name") { Description = "The plan's label.", HelpName = "NAME" });
        var (quota, largest) = (Size("--quota", "The storage quota"), Size("--largest-file", "The largest photo or video"));
        var reset = new Option<bool>("--reset") { Description = "Begin with the deployment's defaults instead of the present plan." };
        var command = new Command("plan", "Show an account's plan, or change the given values.") { id, name, quota, largest, reset };
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var carrier = new CarrierClient(client);
                var account = await carrier.GetAsync(parsed.GetRequiredValue(id), cancellationToken).ConfigureAwait(false);
                var old = parsed.GetValue(reset) ? AccountPlan.Default : account.Plan;
                var plan = new AccountPlan
                {
                    Name = parsed.GetValue(name) ?? old.Name,
                    Quota = parsed.GetValue(quota) ?? old.Quota,
                    LargestFile = parsed.GetValue(largest) ?? old.LargestFile,
                };
                return plan == account.Plan ? account : await carrier.SetPlanAsync(account.Id, plan, cancellationToken).ConfigureAwait(false);
            },
            static (printer, account) =>
            {
                printer.Line($"Plan of {account.Id}: {PlanText.Describe(account.Plan)}. {RoomReport.Describe(account.UsedBytes)} are used.");
                if (account.UsedBytes > account.Plan.Quota)
                    printer.Hint("The account is above its quota. It keeps its data, and can add more only after deleting some.");
            });
        return command;
    }

    public static Command CreateNumber(CommandContext context)
    {
        var id = Id();
        var number = new Argument<string?>("number") { Description = "The new phone number.", Arity = ArgumentArity.ZeroOrOne };
        var remove = new Option<bool>("--remove") { Description = "Take the number from the account, so that another one can get it." };
        var command = new Command("number", "Show or change an account's phone number. Its id, devices and shares stay.") { id, number, remove };
        command.Validators.Add(result =>
        {
            if (result.GetValue(remove) && result.GetValue(number) is not null)
                result.AddError("Specify a number or --remove, not both.");
        });
        context.SetAction(
            command,
            async (client, parsed, cancellationToken) =>
            {
                var carrier = new CarrierClient(client);
                var before = await carrier.GetAsync(parsed.GetRequiredValue(id), cancellationToken).ConfigureAwait(false);
                var after = (parsed.GetValue(remove), parsed.GetValue(number)) switch
                {
                    (true, _) => await carrier.RemoveNumberAsync(before.Id, cancellationToken).ConfigureAwait(false),
                    (_, { } digits) => await carrier.SetNumberAsync(before.Id, digits, cancellationToken).ConfigureAwait(false),
                    _ => before,
                };
                if (before.OtherNumber is { } other && after.OtherNumber is null)
                    context.NewPrinter().Hint($"Before this change, the profile had another phone: {other}");
                return after;
            },
            static (printer, account) =>
            {
                var hasNumber = account is { IsRecycled: false, Number.Length: > 0 } && account.Number.All(char.IsAsciiDigit);
                printer.Line(hasNumber ? $"The account {account.Id} has the number {account.Number}." : $"The account {account.Id} has no number.");
                if (account.OtherNumber is not null)
                    printer.Line(CheckNumbersCommand.Describe(account));
            });
        return command;
    }

    public static Command CreateRecycle(CommandContext context)
    {
        var id = Id();
        var days = new Option<int>("--days") { Description = "The lifetime of the setup link, in days.", DefaultValueFactory = static _ => 7, HelpName = "N" };
        var command = new Command("recycle", "Give the number of a deleted account to a new, empty account with another id.") { id, days };
        context.SetAction(
            command,
            (client, parsed, cancellationToken) =>
                new CarrierClient(client).RecycleAsync(parsed.GetRequiredValue(id), new NewAccount { LinkDays = parsed.GetValue(days) }, cancellationToken),
            static (printer, result) =>
            {
                printer.Line($"The number {result.Account.Number} {(result.IsCreated ? "now" : "already")} belongs to the account {result.Account.Id}.");
                if (result.Link is { } link)
                    printer.Line($"Setup link, after the gateway's URL: {link.Path}");
            });
        return command;
    }

    public static Command CreateDropOutbox(CommandContext context)
    {
        var id = Id();
        var command = new Command("drop-outbox", "Discard a subscriber's waiting invitations, for example those of a suspended spammer.") { id };
        context.SetAction(
            command,
            (client, parsed, cancellationToken) => client.DropOutboxAsync(parsed.GetRequiredValue(id), cancellationToken),
            static (printer, dropped) => printer.Line($"Waiting messages of {dropped.Id} that were discarded: {dropped.Messages}."));
        return command;
    }

    public static Command CreateGrant(CommandContext context)
    {
        var name = new Argument<string>("name") { Description = "The program's name." };
        var accounts = new Option<int>("--accounts") { Description = $"0 to {ProgramShare.Maximum}.", Required = true, HelpName = "N" };
        var command = new Command("grant", "Set how many accounts a program may suspend, delete or downgrade within 24 hours.") { name, accounts };
        context.SetAction(
            command,
            (client, parsed, cancellationToken) => client.GrantShareAsync(parsed.GetRequiredValue(name), parsed.GetValue(accounts), cancellationToken),
            static (printer, share) => printer.Line(
                $"The program may now suspend, delete or downgrade {share.Accounts} accounts within 24 hours. It has used {share.Used}."));
        return command;
    }

    public static Command CreateUndo(CommandContext context)
    {
        var name = new Argument<string>("name") { Description = "The name of the operator or program." };
        var since = new MomentOption("--since", context.Environment) { Description = "The start of the period.", Required = true };
        var until = new MomentOption("--until", context.Environment) { Description = "The end of the period. By default, now." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only list the steps." };
        var command = new Command("undo", "Reverse what an operator or a program did to the status, plan, number, devices and profile of accounts.")
        {
            name, since, until, dryRun,
        };
        context.SetAction(
            command,
            UndoTimeout,
            async (client, parsed, _, stop) => new UndoReport(
                parsed.GetValue(dryRun),
                await client.UndoActionsAsync(parsed.GetRequiredValue(name), since.Read(parsed)!, until.Read(parsed), parsed.GetValue(dryRun), stop)
                    .ToListAsync(stop).ConfigureAwait(false)),
            Print,
            static report => report.Accounts.Any(one => one.Failure is not null) ? ExitCode.Unavailable : ExitCode.Ok);
        return command;
    }

    private static void Print(Printer printer, UndoReport report)
    {
        foreach (var account in report.Accounts)
        {
            foreach (var line in account.Undone.Concat(account.Left.Select(text => $"not undone: {text}")))
                printer.Line($"{account.Id}: {line}");
            if (account.Failure is { } failure)
                printer.Line($"{account.Id}: failed: {failure}");
        }

        var (changed, failed) = (report.Accounts.Count(one => one.Undone.Count > 0), report.Accounts.Count(one => one.Failure is not null));
        printer.Line($"Accounts {(report.IsDryRun ? "to change" : "changed")}: {changed}. "
            + $"With actions that stay: {report.Accounts.Count(one => one.Left.Count > 0)}. Failed: {failed}.");
        if (failed > 0)
            printer.Hint("Run the same command again to finish the failed accounts.");
    }

    private static Argument<string> Id() => new("id") { Description = "The subscriber's id." };

    private static Option<long?> Size(string name, string what) =>
        new(name) { Description = $"{what}, in bytes or as 500MiB, 5GiB or 1TiB.", HelpName = "SIZE", CustomParser = ReadSize };

    private static long? ReadSize(ArgumentResult argument)
    {
        var text = argument.Tokens[0].Value;
        var unit = Array.FindIndex(Units, name => text.EndsWith(name, StringComparison.OrdinalIgnoreCase));
        var shift = unit < 0 ? 0 : 20 + (10 * unit);
        if (long.TryParse(unit < 0 ? text : text[..^Units[unit].Length], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number <= long.MaxValue >> shift)
        {
            return number << shift;
        }

        argument.AddError($"'{text}' is not a size. Give a number of bytes, or a size such as 500MiB, 5GiB or 1TiB.");
        return null;
    }

    private sealed record UndoReport(bool IsDryRun, IReadOnlyList<UndoneAccount> Accounts);
}
