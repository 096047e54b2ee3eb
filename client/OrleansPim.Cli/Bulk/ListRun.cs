using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Bulk;

/// <summary>What one command did to many subscribers. Doing it again goes on where it broke off.</summary>
/// <typeparam name="T">What is told of each for whom something was done.</typeparam>
/// <param name="IsDryRun">Whether it was only told what would be done.</param>
/// <param name="Done">For whom something was done.</param>
/// <param name="Unneeded">For how many nothing had to be done.</param>
/// <param name="Failures">Who could not be helped, and why.</param>
/// <param name="Seconds">How long it took.</param>
internal sealed record ListRun<T>(bool IsDryRun, IReadOnlyList<T> Done, long Unneeded, IReadOnlyList<string> Failures, double Seconds)
    where T : class
{
    /// <summary>How many subscribers the node is asked to treat in one call.</summary>
    public const int BatchSize = 500;

    /// <summary>How long one such call may take.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    /// <summary>Treats all of them; one who cannot be helped does not stop the others.</summary>
    /// <param name="client">The node.</param>
    /// <param name="ids">For whom.</param>
    /// <param name="isDryRun">Whether it is only told what would be done.</param>
    /// <param name="treat">Treats one batch, and tells of each in it.</param>
    /// <param name="printer">Shows how far it is; <see langword="null"/> where nobody watches.</param>
    /// <param name="cancellationToken">Stops it; what was done until then is told.</param>
    public static Task<ListRun<T>> RunAsync(
        AdministrationClient client,
        IReadOnlyList<string> ids,
        bool isDryRun,
        Func<AdministrationClient, IReadOnlyList<string>, CancellationToken, Task<IReadOnlyList<SubscriberOutcome<T>>>> treat,
        Printer? printer,
        CancellationToken cancellationToken)
    {
        return printer is null ? TreatAsync((_, _, _) => { }) : printer.WatchAsync($"{ids.Count} subscribers", TreatAsync);

        async Task<ListRun<T>> TreatAsync(Action<long, long, string> show)
        {
            var began = TimeProvider.System.GetTimestamp();
            var (done, unneeded, failures, left) = (new List<T>(), 0L, new List<string>(), ids.ToHashSet(StringComparer.Ordinal));
            try
            {
                await ListOrder.GiveAsync(client, ids, BatchSize, async (node, some) =>
                {
                    var outcomes = await treat(node, some, cancellationToken).ConfigureAwait(false);
                    left.ExceptWith(some);
                    done.AddRange(outcomes.Select(outcome => outcome.Report).OfType<T>());
                    failures.AddRange(outcomes.Where(outcome => outcome.Failure is not null).Select(outcome => $"{outcome.Id}: {outcome.Failure}"));
                    unneeded += outcomes.Count(outcome => outcome is { Report: null, Failure: null });
                    show(done.Count + unneeded + failures.Count, ids.Count, Describe(done.Count, failures.Count));
                }).ConfigureAwait(false);
            }
            catch (Exception exception) when (exception is AdministrationException or OperationCanceledException)
            {
                // Nobody else would fare better, and what was done so far has to be told.
                var why = exception is AdministrationException ? exception.Message : "Canceled.";
                failures.Add($"{ListOrder.Name(left)}: {why} Run the same command again to continue.");
            }

            return new ListRun<T>(isDryRun, done, unneeded, failures, TimeProvider.System.GetElapsedTime(began).TotalSeconds);
        }
    }

    /// <summary>Prints it for people.</summary>
    /// <param name="printer">Where.</param>
    /// <param name="describe">Says in a line what was done for one; gets whether it was only told.</param>
    public void Print(Printer printer, Func<T, bool, string> describe)
    {
        foreach (var report in Done)
            printer.Line(describe(report, IsDryRun));
        foreach (var failure in Failures)
            printer.Line($"NOT DONE: {failure}");
        printer.Line(string.Create(
            CultureInfo.InvariantCulture,
            $"{(IsDryRun ? "Nothing was changed. To be done: " : "Done: ")}{Done.Count:N0}; nothing to do: {Unneeded:N0}; not done: {Failures.Count:N0}; {Seconds:N1} s."));
    }

    private static string Describe(int done, int failures) =>
        string.Create(CultureInfo.InvariantCulture, $"{done:N0} done, {failures:N0} not done");
}
