namespace OrleansPim.Ci.Results;

/// <summary>Prints the end of a run: its failures, its totals, and the largest increases of CPU time.</summary>
internal sealed class Summary(TextWriter output, RecordedTimes recorded)
{
    private const int ListedCosts = 10;
    private const int ListedFailures = 40;
    private const int FailureLength = 1_500;

    /// <summary>Smaller differences, in CPU seconds, are noise.</summary>
    private const double Noise = 5;

    /// <summary>Prints the summary. Its last line has the counts.</summary>
    /// <param name="title">What ran, and on which commit.</param>
    /// <param name="stages">The cost of each stage, in order. It includes all other work of the machine.</param>
    /// <param name="results">All results.</param>
    public void Print(string title, IReadOnlyList<(string Name, Cost Cost)> stages, IReadOnlyList<Result> results)
    {
        PrintFailures(results);

        output.WriteLine($"\n== {title}");
        output.WriteLine("elapsed min  CPU min");
        foreach (var (name, cost) in stages)
            PrintMinutes(name, cost);
        PrintMinutes("total", stages.Aggregate(default(Cost), (sum, stage) => sum + stage.Cost));

        output.WriteLine("\nMost CPU time:");
        foreach (var result in results.OrderByDescending(result => result.Cost.Cpu).Take(ListedCosts))
            PrintMinutes(result.Name, result.Cost);

        PrintIncreases([.. results.Where(result => result.HasPassed)]);
        output.WriteLine($"\n{results.Sum(result => result.Passed)} passed, {results.Sum(result => result.Failures.Count)} failed");
    }

    private void PrintFailures(IReadOnlyList<Result> results)
    {
        var failures = results.SelectMany(result => result.Failures).ToList();
        foreach (var failure in failures.Take(ListedFailures))
            output.WriteLine($"\n{failure[..Math.Min(failure.Length, FailureLength)]}");
        if (failures.Count > ListedFailures)
            output.WriteLine($"\nThe logs have {failures.Count - ListedFailures} more failures.");
    }

    private void PrintMinutes(string name, Cost cost) => output.WriteLine($"{cost.Elapsed / 60,11:0.0} {cost.Cpu / 60,8:0.0}  {name}");

    private void PrintIncreases(IReadOnlyList<Result> passed)
    {
        var factor = MachineFactor(passed);
        var increases = passed
            .Select(result => (result.Name, Seconds: result.Cost.Cpu - (factor * RecordedCpu(result))))
            .Where(increase => increase.Seconds >= Noise)
            .OrderByDescending(increase => increase.Seconds)
            .Take(ListedCosts)
            .ToList();

        output.WriteLine($"\nThe median class took {factor:0.00} times its recorded CPU time. Largest increases beyond that:");
        if (increases.Count == 0)
            output.WriteLine("  none");
        foreach (var (name, seconds) in increases)
        {
            var note = recorded.Find(name) is null ? " (new)" : string.Empty;
            output.WriteLine($"{seconds,6:+0} s  {name}{note}");
        }
    }

    // A slower machine raises every time, which is not the fault of any class.
    private double MachineFactor(IReadOnlyList<Result> passed)
    {
        var ratios = passed.Where(result => RecordedCpu(result) >= Noise).Select(result => result.Cost.Cpu / RecordedCpu(result)).Order().ToList();
        return ratios.Count == 0 ? 1 : ratios[(ratios.Count - 1) / 2];
    }

    private double RecordedCpu(Result result) => recorded.Find(result.Name)?.Cpu ?? 0;
}
