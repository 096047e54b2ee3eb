using OrleansPim.Ci.Jobs;
using OrleansPim.Ci.Results;

namespace OrleansPim.Ci.Planning;

/// <summary>Selects the slow classes that the gate runs for one commit, so that an outdated test fails near its cause.</summary>
internal static class Rotation
{
    /// <summary>The most that a slice may take, in recorded seconds.</summary>
    public const double Budget = 150;

    /// <summary>Returns the slice of a commit. Heavy classes, and those that exceed the budget alone, are in no slice.</summary>
    public static IReadOnlyList<TestClass> Select(IEnumerable<TestClass> classes, RecordedTimes times, int commitCount)
    {
        var candidates = classes
            .Where(one => one.Selection == Selection.Slow && !one.IsHeavy)
            .Where(one => Seconds(one) <= Budget)
            .OrderBy(one => one.Name, StringComparer.Ordinal);

        List<List<TestClass>> slices = [[]];
        foreach (var candidate in candidates)
        {
            if (slices[^1].Sum(Seconds) + Seconds(candidate) > Budget)
                slices.Add([]);
            slices[^1].Add(candidate);
        }

        return slices[commitCount % slices.Count];

        double Seconds(TestClass one)
        {
            var cost = times.Expect(one.Name);

            // The elapsed time of a background class is mostly its wait for a processor.
            return one.IsBackground ? cost.Cpu : Math.Max(cost.Elapsed, cost.Cpu);
        }
    }
}
