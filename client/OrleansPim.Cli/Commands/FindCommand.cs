using System.CommandLine;
using System.Globalization;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Connecting;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using Spectre.Console;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim subscriber find</c>.</summary>
internal static class FindCommand
{
    /// <summary>The most consecutive retries during which the node loads no further subscriber.</summary>
    private const int MaximumStalls = 10;

    /// <summary>The most further updates of the node's index that are awaited. With an unreadable subscriber, none of them is complete.</summary>
    private const int MaximumRestarts = 2;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    public static Command Create(CommandContext context)
    {
        var text = new Argument<string[]>("text") { Description = "An id, parts of a name, a phone number or an e-mail address.", Arity = ArgumentArity.OneOrMore };
        var limit = new Option<int>("--limit")
        {
            Description = $"The maximum number of results, 1 to {SearchResult.MaximumLimit}.",
            HelpName = "N",
            DefaultValueFactory = _ => SearchResult.DefaultLimit,
        };
        var command = new Command("find", "Find subscribers by id, name, phone number or e-mail address.") { text, limit };
        context.SetAction(
            command,
            ConnectionOptions.Timeout,
            (client, parsed, _, cancellationToken) => Watch.ExplainCancellationAsync(
                WaitAsync(
                    () => client.FindSubscribersAsync(string.Join(' ', parsed.GetRequiredValue(text)), parsed.GetValue(limit), cancellationToken),
                    context.NewProgress(client),
                    context.Environment.Time,
                    cancellationToken),
                "The node continues to update its list of subscribers, so a later search waits less.",
                cancellationToken),
            Print,
            static result => !result.IsComplete ? ExitCode.Unavailable : result.Subscribers.Count == 0 ? ExitCode.NotFound : ExitCode.Ok);
        return command;
    }

    // A node loads all subscribers at its first search, so this repeats the search until the result is complete.
    private static async Task<SearchResult> WaitAsync(
        Func<Task<SearchResult>> find, SubscriberProgress progress, TimeProvider time, CancellationToken cancellationToken)
    {
        var result = await progress.FollowIndexAsync(find(), cancellationToken).ConfigureAwait(false);
        var (mostSearched, lastRead, restarts) = (result.Searched, 0L, 0);
        for (var stalls = 0; !result.IsComplete && stalls < MaximumStalls;)
        {
            await progress.ShowMatchesAsync(result).ConfigureAwait(false);
            var read = await progress.ShowIndexAsync(cancellationToken).ConfigureAwait(false) ?? 0;
            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
            result = await find().ConfigureAwait(false);
            restarts += read < lastRead ? 1 : 0;
            var hasAdvanced = result.Searched > mostSearched || (read > lastRead && restarts <= MaximumRestarts);
            stalls = hasAdvanced ? 0 : stalls + 1;
            mostSearched = Math.Max(mostSearched, result.Searched);
            lastRead = read;
        }

        return result;
    }

    private static void Print(Printer printer, SearchResult result)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("Subscriber", "Name", "E-mail", "Phone", "State");
        foreach (var (id, profile, isDeleted, isHeld) in result.Subscribers)
            table.AddRow(new[] { id, profile.Name, profile.Email, profile.Phone, isHeld ? "unavailable" : isDeleted ? "deleted" : null }
                .Select(cell => new Text(cell ?? "-")));
        if (result.Subscribers.Count > 0)
            printer.Show(table);
        else if (result.IsComplete)
            printer.Line(string.Create(CultureInfo.InvariantCulture, $"No matches. Subscribers searched: {result.Searched:N0}."));
        if (result.HasMore)
            printer.Hint("There are more matches. Add a search word or raise --limit.");
        if (!result.IsComplete)
            printer.Line("INCOMPLETE: some subscribers could not be read, so there may be more matches. See pim status and pim impact.");
    }
}
