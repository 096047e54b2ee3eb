using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim vault missing|give-up</c>: lists the data that ledgers refer to but no region has, and accepts its loss.</summary>
internal static class VaultMissingCommands
{
    // One call reads the whole histories of a page of subscribers.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    public static Command List(CommandContext context)
    {
        var command = new Command("missing", "List the photos and history that no region has, such as after a full restore. Exits with 1 if there are any.");
        context.SetAction(
            command,
            Timeout,
            (client, _, _, cancellationToken) => FindAsync(client, context.NewProgress(client), cancellationToken),
            Print,
            static run => run.Subscribers.Count + run.NotRestored == 0 ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    public static Command GiveUp(CommandContext context)
    {
        var command = new Command(
            "give-up",
            "Accept the loss of all that pim vault missing lists, print that list, and end an unfinished full restore. "
            + "Use it only if no vault has the data: history that is given up cannot be repaired.");
        context.SetAction(
            command,
            Timeout,
            (client, _, _, cancellationToken) => GiveUpAsync(client, context.NewProgress(client), cancellationToken),
            Print,
            static _ => ExitCode.Ok);
        return command;
    }

    private static async Task<MissingRun> FindAsync(AdministrationClient client, SubscriberProgress progress, CancellationToken cancellationToken)
    {
        var restoring = (await client.GetRecoveryAsync(cancellationToken).ConfigureAwait(false)).Restoring;
        var (examined, found) = (0L, new List<MissingSubscriber>());
        await foreach (var page in progress.WalkAsync(
            after => client.FindMissingAsync(after, cancellationToken), page => (page.Checked, page.After), cancellationToken))
        {
            examined += page.Checked;
            found.AddRange(page.Subscribers);
        }

        var notRestored = restoring is { AreAllServed: false } ? Math.Max(1, restoring.Total - restoring.Back) : 0;
        return new MissingRun(examined, found, notRestored, IsRestoreUnfinished: restoring is not null);
    }

    private static async Task<MissingRun> GiveUpAsync(AdministrationClient client, SubscriberProgress progress, CancellationToken cancellationToken)
    {
        var run = await FindAsync(client, progress, cancellationToken).ConfigureAwait(false);
        if (run is { Subscribers.Count: 0, IsRestoreUnfinished: false })
            return run;
        if (run.Subscribers.Count == 0)
            await client.GiveUpMissingAsync(new GiveUpRequest([]) { EndsRestore = true }, cancellationToken).ConfigureAwait(false);

        // The restore ends with the last part, and only if all parts before it were accepted.
        var remaining = run.Subscribers.Count;
        await ListOrder.GiveAsync(client, run.Subscribers.Select(one => one.Id), GiveUpRequest.MaximumLimit, async (node, some) =>
        {
            await node.GiveUpMissingAsync(new GiveUpRequest(some) { EndsRestore = remaining == some.Count }, cancellationToken).ConfigureAwait(false);
            remaining -= some.Count;
        }).ConfigureAwait(false);
        return run with { IsGivenUp = true, IsRestoreUnfinished = false };
    }

    private static void Print(Printer printer, MissingRun run)
    {
        foreach (var one in run.Subscribers)
        {
            printer.Line(one.Detail);
            foreach (var item in one.Items)
                printer.Line($"  {item}");
            if (one.ItemCount > one.Items.Count)
                printer.Line(string.Create(CultureInfo.InvariantCulture, $"  and {one.ItemCount - one.Items.Count:N0} more"));
        }

        printer.Line(string.Create(CultureInfo.InvariantCulture, $"Subscribers checked: {run.Checked:N0}; with missing data: {run.Subscribers.Count:N0}."));
        if (run.NotRestored > 0)
            printer.Line(string.Create(CultureInfo.InvariantCulture, $"Subscribers that are not restored at all, and not listed: about {run.NotRestored:N0}."));
        if (run.IsGivenUp)
        {
            printer.Line("This data is given up, and no full restore is in progress. The items listed stay unreadable until they are replaced or repaired.");
            printer.Line("Ask their owners to upload them again. If the finding lost-everywhere stays for some minutes, run this again.");
        }
        else if (run.Subscribers.Count > 0 || run.IsRestoreUnfinished)
        {
            printer.Line("Next step: pim vault repair --all copies the data from a vault. Only if no vault has it, run pim vault give-up.");
        }
    }
}

/// <summary>The missing data of all subscribers.</summary>
/// <param name="Checked">The number of subscribers that were examined.</param>
/// <param name="Subscribers">Those that lack data.</param>
/// <param name="NotRestored">About how many subscribers the first phase of a full restore has not written.</param>
/// <param name="IsRestoreUnfinished">Whether a full restore is still unfinished.</param>
internal sealed record MissingRun(long Checked, IReadOnlyList<MissingSubscriber> Subscribers, long NotRestored, bool IsRestoreUnfinished)
{
    /// <summary>Whether this run accepted the loss.</summary>
    public bool IsGivenUp { get; init; }
}
