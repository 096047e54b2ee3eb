using System.Globalization;

namespace OrleansPim.Ci.Results;

/// <summary>The cost of each class and check in an earlier run. It orders the queue, sizes the rotation, and shows what has become slower.</summary>
internal sealed class RecordedTimes(IReadOnlyDictionary<string, Cost> costs)
{
    private const string Heading = "elapsed s\tCPU s\tname";

    /// <summary>The assumed cost of a class that has no record yet.</summary>
    private static readonly Cost Assumed = new(30, 30);

    /// <summary>Reads the text that <see cref="Format"/> wrote.</summary>
    /// <exception cref="FormatException">A line is malformed.</exception>
    public static RecordedTimes Parse(IEnumerable<string> lines)
    {
        var costs = new Dictionary<string, Cost>();
        foreach (var line in lines.Where(line => line is not ("" or Heading)))
        {
            if (line.Split('\t') is not [var elapsed, var cpu, var name])
                throw new FormatException($"A line of the recorded times needs three columns, separated by tabs: {line}");
            costs[name] = new Cost(double.Parse(elapsed, CultureInfo.InvariantCulture), double.Parse(cpu, CultureInfo.InvariantCulture));
        }

        return new RecordedTimes(costs);
    }

    /// <summary>The recorded cost; <see langword="null"/> if there is none.</summary>
    public Cost? Find(string name) => costs.TryGetValue(name, out var cost) ? cost : null;

    /// <summary>The recorded cost, or an assumed one.</summary>
    public Cost Expect(string name) => Find(name) ?? Assumed;

    /// <summary>Takes over the costs of the results that passed, and drops the names that no longer exist.</summary>
    public RecordedTimes Update(IEnumerable<Result> results, IReadOnlySet<string> existing)
    {
        var updated = costs.Where(entry => existing.Contains(entry.Key)).ToDictionary();
        foreach (var result in results.Where(result => result.HasPassed))
            updated[result.Name] = result.Cost;
        return new RecordedTimes(updated);
    }

    /// <summary>The lines of the file, sorted by name so that a diff is readable.</summary>
    public IEnumerable<string> Format() => costs
        .OrderBy(entry => entry.Key, StringComparer.Ordinal)
        .Select(entry => string.Create(CultureInfo.InvariantCulture, $"{entry.Value.Elapsed:0}\t{entry.Value.Cpu:0}\t{entry.Key}"))
        .Prepend(Heading);
}
