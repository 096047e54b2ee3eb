using System.CommandLine;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary>Makes a command do one thing to one subscriber, or to each of a list.</summary>
internal static class SubscriberListAction
{
    /// <summary>Adds whom it is for, <c>--dry-run</c>, and the action.</summary>
    /// <param name="context">What every command shares.</param>
    /// <param name="command">The command.</param>
    /// <param name="one">Treats the only subscriber on the command line.</param>
    /// <param name="many">Treats a batch of a list, or only tells what would be done.</param>
    /// <param name="print">Prints what was done to one.</param>
    /// <param name="describe">The same as one line of a list; gets whether it was only told.</param>
    /// <param name="watch">Shows how far the treatment of the only subscriber is; <see langword="null"/> for what takes no time.</param>
    public static void Set<T>(
        CommandContext context,
        Command command,
        Func<AdministrationClient, ParseResult, string, CancellationToken, Task<T>> one,
        Func<AdministrationClient, ParseResult, IReadOnlyList<string>, bool, CancellationToken, Task<IReadOnlyList<SubscriberOutcome<T>>>> many,
        Action<Printer, T> print,
        Func<T, bool, string> describe,
        Func<AdministrationClient, string, Printer, Task<T>, CancellationToken, Task<T>>? watch = null)
        where T : class
    {
        var subscribers = new SubscriberIds(command, context.Environment);
        var dryRun = new Option<bool>("--dry-run") { Description = "Only show what would be done." };
        command.Options.Add(dryRun);
        context.SetAction<object>(
            command,
            ListRun<T>.Timeout,
            async (client, parsed, printer, cancellationToken) =>
            {
                var isDryRun = parsed.GetValue(dryRun);
                if (!isDryRun && subscribers.FindSingle(parsed) is { } id)
                {
                    var treatment = one(client, parsed, id, cancellationToken);
                    return await (printer is null || watch is null ? treatment : watch(client, id, printer, treatment, cancellationToken)).ConfigureAwait(false);
                }

                return await ListRun<T>.RunAsync(
                    client, subscribers.Read(parsed), isDryRun, (node, ids, stop) => many(node, parsed, ids, isDryRun, stop), printer, cancellationToken).ConfigureAwait(false);
            },
            (printer, result) =>
            {
                if (result is ListRun<T> run)
                    run.Print(printer, describe);
                else
                    print(printer, (T)result);
            },
            static result => result is ListRun<T> { Failures.Count: > 0 } ? ExitCode.Failed : ExitCode.Ok);
    }
}
