using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Bulk;

/// <summary>The result of one command for many subscribers. Repeating the command resumes it.</summary>
/// <typeparam name="T">The report for one subscriber.</typeparam>
/// <param name="IsDryRun">Whether the command only reported its plan.</param>
/// <param name="Done">The subscribers that the command changed.</param>
/// <param name="Unneeded">The number of subscribers that needed no change.</param>
/// <param name="Failures">The subscribers for whom the command failed, with the reasons.</param>
/// <param name="Seconds">The duration of the run.</param>
internal sealed record ListRun<T>(bool IsDryRun, IReadOnlyList<T> Done, long Unneeded, IReadOnlyList<string> Failures, double Seconds)
    where T : class
{
    /// <summary>The number of subscribers in one call.</summary>
    public const int BatchSize = 500;

    /// <summary>How long one such call may take.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    /// <summary>Processes all subscribers. A failure for one subscriber does not stop the others.</summary>
    /// <param name="client">The node.</param>
    /// <param name="ids">The subscriber ids.</param>
    /// <param name="isDryRun">Whether to only report the plan.</param>
    /// <param name="treat">Processes one batch, and returns an outcome for each subscriber.</param>
    /// <param name="printer">Shows the progress; <see langword="null"/> for no output.</param>
    /// <param name="cancellationToken">Stops the run. The result covers the completed batches.</param>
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
                // The remaining batches would fail too, and the completed ones must be reported.
                var why = exception is AdministrationException ? exception.Message : "Canceled.";
                failures.Add($"{ListOrder.Name(left)}: {why} Run the same command again to continue.");
            }

            return new ListRun<T>(isDryRun, done, unneeded, failures, TimeProvider.System.GetElapsedTime(began).TotalSeconds);
        }
    }

    /// <summary>Prints the result as text.</summary>
    /// <param name="printer">The output.</param>
    /// <param name="describe">Describes one subscriber's report in a line. It also receives whether this is a dry run.</param>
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
