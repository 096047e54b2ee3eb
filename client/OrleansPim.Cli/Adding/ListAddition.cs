using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Adding;

/// <summary>One run that adds the subscribers of a list, or reissues their links. A repeated run resumes an interrupted one.</summary>
/// <param name="list">The subscribers.</param>
/// <param name="secrets">Stores their passwords or links, and thus records which subscribers are done.</param>
/// <param name="send">Sends one batch to the node.</param>
internal sealed class ListAddition(
    CheckedList list, SecretsFile secrets, Func<IReadOnlyList<NewSubscriber>, CancellationToken, Task<IReadOnlyList<SubscriberOutcome<FirstSecret>>>> send)
{
    /// <summary>The number of subscribers in one call to the node.</summary>
    public const int PartLength = 500;

    /// <summary>Two batches overlap, so that the node works on one while the secrets of the other are written.</summary>
    private const int PartsAtOnce = 2;

    private readonly Lock _gate = new();
    private readonly List<string> _existing = [];
    private readonly List<string> _failures = [];
    private volatile string? _break;
    private int _added, _addedBefore, _existed, _failed;

    /// <summary>Adds all subscribers that are not done yet. The failure of one does not stop the others.</summary>
    /// <param name="show">Receives the progress: the number processed, the total, and a description.</param>
    /// <param name="time">The clock that measures the duration.</param>
    /// <param name="cancellationToken">Stops the run, which still reports its results so far.</param>
    public async Task<AdditionReport> RunAsync(Action<long, long, string> show, TimeProvider time, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var parts = FindUndone().Chunk(PartLength).TakeWhile(_ => _break is null);
        await Parallel.ForEachAsync(parts, new ParallelOptions { MaxDegreeOfParallelism = PartsAtOnce }, async (part, _) =>
        {
            await AddAsync(part, cancellationToken).ConfigureAwait(false);
            show(_added + _addedBefore + _existed + _failed, list.Count, string.Create(CultureInfo.InvariantCulture, $"{_added + _addedBefore:N0} added, {_failed:N0} not done"));
        }).ConfigureAwait(false);
        return new AdditionReport(
            _added, _addedBefore, _existed, list.Count - _added - _addedBefore - _existed, list.Wrong, _existing, [.. _failures, .. new[] { _break }.OfType<string>()],
            time.GetElapsedTime(began).TotalSeconds);
    }

    private IEnumerable<NewSubscriber> FindUndone()
    {
        // Adjacent ids share the pages of a store's index, so adding them in order halves the bytes written.
        foreach (var subscriber in list.Subscribers.OrderBy(one => one.Id, StringComparer.Ordinal))
        {
            if (secrets.Has(subscriber.Id))
                _addedBefore++;
            else
                yield return subscriber;
        }
    }

    private async Task AddAsync(NewSubscriber[] part, CancellationToken cancellationToken)
    {
        try
        {
            var outcomes = await send(part, cancellationToken).ConfigureAwait(false);
            secrets.Add(outcomes.Where(outcome => outcome.Report is not null).Select(outcome => (outcome.Id, outcome.Report!)));
            lock (_gate)
            {
                foreach (var outcome in outcomes)
                    Count(outcome);
            }

            if (outcomes.Count == PartLength && outcomes.All(outcome => outcome.Failure is not null))
                _break = "Stopped because every subscriber in one batch failed.";
        }
        catch (Exception exception) when (exception is AdministrationException or IOException or OperationCanceledException)
        {
            // The other batches would fail too, so the run stops, but it still has to report its results so far.
            _break ??= exception is OperationCanceledException ? "Canceled." : exception.Message;
        }
    }

    private void Count(SubscriberOutcome<FirstSecret> outcome)
    {
        if (outcome.Report is not null)
            _added++;
        else if (outcome.Failure is null && ++_existed <= CheckedList.MaximumTold)
            _existing.Add(string.Create(CultureInfo.InvariantCulture, $"{outcome.Id} (line {list.LineOf(outcome.Id)})"));
        else if (outcome.Failure is not null && ++_failed <= CheckedList.MaximumTold)
            _failures.Add($"{outcome.Id}: {outcome.Failure}");
    }
}

/// <summary>The result of one run over a subscriber list.</summary>
/// <param name="Added">The number of subscribers that this run added.</param>
/// <param name="AddedBefore">The number that earlier runs had added.</param>
/// <param name="Existed">How many ids were taken; these subscribers are left as they are.</param>
/// <param name="Left">The number that are not done, or whose response was lost.</param>
/// <param name="WrongLines">How many lines were skipped.</param>
/// <param name="Existing">The first of the ids that already existed.</param>
/// <param name="Failures">The messages of the first failures.</param>
/// <param name="Seconds">The duration of the run.</param>
internal sealed record AdditionReport(
    int Added, int AddedBefore, int Existed, int Left, int WrongLines, IReadOnlyList<string> Existing, IReadOnlyList<string> Failures, double Seconds)
{
    /// <summary>Whether all subscribers are done and no line is invalid.</summary>
    public bool IsDone => Left + WrongLines == 0;

    /// <summary>Prints the report in human-readable form.</summary>
    public void Print(Printer printer)
    {
        if (Existed > 0)
            printer.Line($"Already existed, left unchanged: {string.Join(", ", Existing)}{(Existed > Existing.Count ? ", ..." : ".")}");
        foreach (var failure in Failures)
            printer.Line($"NOT DONE: {failure}");
        printer.Line(string.Create(
            CultureInfo.InvariantCulture,
            $"Added: {Added:N0}; added earlier: {AddedBefore:N0}; already existed: {Existed:N0}; not done: {Left:N0}; invalid lines: {WrongLines:N0}; "
            + $"{Seconds:N1} s."));
        if (!IsDone)
            printer.Hint(
                $"{(Left == 0 ? "Fix the invalid lines and run" : "Run")} the same command again to continue. "
                + $"No subscriber is added twice, and no password is lost.");
    }
}
