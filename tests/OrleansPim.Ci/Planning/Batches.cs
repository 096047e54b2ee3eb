using OrleansPim.Ci.Jobs;
using OrleansPim.Ci.Results;

namespace OrleansPim.Ci.Planning;

/// <summary>Groups test classes into processes.</summary>
internal static class Batches
{
    /// <summary>A batch is closed at this many recorded seconds. Smaller ones compile more code again, and larger ones leave a core idle at the end.</summary>
    private const double TargetSeconds = 120;

    /// <summary>Returns the batches, longest first. A namespace stays in one batch, because its classes may share an expensive fixture.</summary>
    public static IReadOnlyList<IReadOnlyList<TestClass>> Of(IEnumerable<TestClass> classes, RecordedTimes times)
    {
        var batches = new List<List<TestClass>>();
        var sorted = classes.OrderBy(one => one.Name, StringComparer.Ordinal);
        foreach (var ofProgram in sorted.GroupBy(one => (one.Assembly, one.Selection)))
        {
            batches.Add([]);
            foreach (var ofNamespace in ofProgram.GroupBy(one => one.Namespace))
            {
                if (Seconds(batches[^1]) >= TargetSeconds)
                    batches.Add([]);
                batches[^1].AddRange(ofNamespace);
            }
        }

        return [.. batches.OrderByDescending(Seconds)];

        double Seconds(List<TestClass> batch) => batch.Sum(one => times.Expect(one.Name).Elapsed);
    }
}
