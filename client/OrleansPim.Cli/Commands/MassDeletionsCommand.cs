using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim subscriber mass-deletions</c>: lists the affected subscribers in the format that <c>--from</c> reads.</summary>
internal static class MassDeletionsCommand
{
    // For one page, in which many subscribers may time out.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    public static Command Create(CommandContext context)
    {
        var since = new MomentOption("--since", context.Environment) { Description = "List only deletions that began at or after this time." };
        var command = new Command(
            "mass-deletions",
            "List the subscribers with mass deletions that were not undone or marked as intentional. The output is a list for restore --from. "
            + "Exits with 1 if a subscriber cannot be read.") { since };
        context.SetAction(
            command,
            Timeout,
            (client, parsed, _, cancellationToken) => CollectAsync(client, since.Read(parsed), context.NewProgress(client), cancellationToken),
            Print,
            static list => list.Unknown.Count == 0 ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    /// <summary>Prints each id on a line of its own, and everything else as comments.</summary>
    public static void Print(Printer printer, MassDeletionList list)
    {
        foreach (var subscriber in list.Subscribers)
        {
            printer.Line(subscriber.Id);
            foreach (var deletion in subscriber.Deletions)
                Comment($"  {deletion.At.UtcDateTime:u}: {deletion.Device} deleted {deletion.Items:N0} items from {deletion.Kind} {deletion.Collection}");
        }

        foreach (var subscriber in list.Unknown)
            Comment($"NOT CHECKED: {subscriber.Id}: {subscriber.Detail}");
        Comment($"{list.Subscribers.Count:N0} of {list.Checked:N0} subscribers have mass deletions.");
        if (list.Unknown.Count > 0)
            printer.Hint($"The list may be incomplete: {list.Unknown.Count} subscribers could not be read. Run the command again.");

        // Devices choose the names of collections. A line break in one must not add an id to the list.
        void Comment(FormattableString text) =>
            printer.Line($"# {string.Concat(text.ToString(CultureInfo.InvariantCulture).Select(c => char.IsControl(c) ? ' ' : c))}");
    }

    private static async Task<MassDeletionList> CollectAsync(
        AdministrationClient client, string? since, SubscriberProgress progress, CancellationToken cancellationToken)
    {
        var (count, found) = (0L, new List<SubscriberMassDeletions>());
        await foreach (var page in progress.WalkAsync(
            after => client.GetMassDeletionsAsync(since, after, SubscriberList.DefaultLimit, cancellationToken),
            page => (page.Checked, page.After),
            cancellationToken))
        {
            found.AddRange(page.Subscribers);
            count += page.Checked;
        }

        return new MassDeletionList(count, [.. found.Where(one => one.Detail is null)], [.. found.Where(one => one.Detail is not null)]);
    }
}

/// <summary>The mass deletions of all subscribers.</summary>
/// <param name="Checked">The number of subscribers.</param>
/// <param name="Subscribers">Those with mass deletions.</param>
/// <param name="Unknown">Those that could not be read.</param>
internal sealed record MassDeletionList(long Checked, IReadOnlyList<SubscriberMassDeletions> Subscribers, IReadOnlyList<SubscriberMassDeletions> Unknown);
