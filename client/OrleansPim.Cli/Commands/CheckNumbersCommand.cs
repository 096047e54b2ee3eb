using System.Collections.Concurrent;
using System.CommandLine;
using OrleansPim.Cli.Output;
using OrleansPim.Client;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim subscriber check-numbers</c>.</summary>
internal static class CheckNumbersCommand
{
    private const int ParallelReads = 16;

    // The command opens every account.
    private static readonly TimeSpan Timeout = TimeSpan.FromHours(12);

    public static Command Create(CommandContext context)
    {
        var command = new Command("check-numbers", "List the accounts whose profile has another phone than their number. Opens every account.");
        context.SetAction(
            command,
            Timeout,
            static (client, _, _, cancellationToken) => CheckAsync(new CarrierClient(client), cancellationToken),
            Print,
            static check => check.Unread.Count > 0 ? ExitCode.Unavailable : ExitCode.Ok);
        return command;
    }

    /// <summary>The line that reports an account's two numbers.</summary>
    public static string Describe(Account account) =>
        $"The account {account.Id} has the number {account.Number}, but its profile has {account.OtherNumber}.";

    private static async Task<NumberCheck> CheckAsync(CarrierClient carrier, CancellationToken cancellationToken)
    {
        var differing = new ConcurrentBag<Account>();
        var unread = new ConcurrentBag<string>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelReads, CancellationToken = cancellationToken };
        var pages = Paging.ReadAsync((string? after) => carrier.ListAsync(after, cancellationToken), page => page.After);
        await Parallel.ForEachAsync(pages.SelectMany(page => page.Subscribers), options, ReadAsync).ConfigureAwait(false);
        return new NumberCheck([.. differing.OrderBy(account => account.Id, StringComparer.Ordinal)], [.. unread.Order(StringComparer.Ordinal)]);

        async ValueTask ReadAsync(string id, CancellationToken stop)
        {
            try
            {
                if (await carrier.GetAsync(id, stop).ConfigureAwait(false) is { OtherNumber: not null } account)
                    differing.Add(account);
            }
            catch (AdministrationException exception) when (exception.Error == AdministrationError.NotFound)
            {
                // The creation of this account was interrupted.
            }
            catch (AdministrationException exception) when (exception.Error == AdministrationError.Unavailable)
            {
                unread.Add(id);
            }
        }
    }

    private static void Print(Printer printer, NumberCheck check)
    {
        foreach (var account in check.Differing)
            printer.Line(Describe(account));
        foreach (var id in check.Unread)
            printer.Line($"INCOMPLETE: the account {id} cannot be read now.");
        if (check.Differing.Count > 0)
            printer.Hint("Save the right number at the support desk, under the customer's profile.");
        else if (check.Unread.Count == 0)
            printer.Line("No account has two numbers.");
    }

    private sealed record NumberCheck(IReadOnlyList<Account> Differing, IReadOnlyList<string> Unread);
}
