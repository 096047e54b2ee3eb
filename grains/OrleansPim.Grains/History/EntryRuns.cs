namespace OrleansPim.Grains.History;

/// <summary>Entries of a history that a caller names by the first and the last of each run.</summary>
internal static class EntryRuns
{
    /// <summary>The most runs: between two entries of one import somebody else has written.</summary>
    private const int MaximumRuns = 10_000;

    /// <summary>Reads them.</summary>
    /// <param name="runs">First and last, first and last, in order.</param>
    /// <param name="newest">The newest entry that there is.</param>
    /// <exception cref="InvalidException">They are none.</exception>
    public static HashSet<long> Read(IReadOnlyList<long> runs, long newest)
    {
        if (runs.Count is 0 or > MaximumRuns * 2 || runs.Count % 2 != 0 || runs[0] < 1 || runs[^1] > newest || runs.Zip(runs.Skip(1)).Any(pair => pair.First > pair.Second)
            || Lengths(runs).Sum() > RestoreWork.MaximumEntries)
        {
            throw new InvalidException(InvalidReason.Argument, "Entries must be specified as ranges (first and last entry) in ascending order.");
        }

        var entries = new HashSet<long>();
        for (var index = 0; index < runs.Count; index += 2)
        {
            for (var entry = runs[index]; entry <= runs[index + 1]; entry++)
                entries.Add(entry);
        }

        return entries;
    }

    private static IEnumerable<long> Lengths(IReadOnlyList<long> runs) => Enumerable.Range(0, runs.Count / 2).Select(run => runs[(run * 2) + 1] - runs[run * 2] + 1);
}
