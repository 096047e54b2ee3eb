namespace OrleansPim.Grains.History;

/// <summary>Parses a set of ledger entries that a caller specifies as ranges (runs) of sequences.</summary>
internal static class EntryRuns
{
    /// <summary>The maximum number of ranges. An import needs a new range whenever another writer commits between two of its entries.</summary>
    private const int MaximumRuns = 10_000;

    /// <summary>Expands the ranges into a set of sequences.</summary>
    /// <param name="runs">Pairs of first and last sequence, in ascending order.</param>
    /// <param name="newest">The ledger's newest sequence.</param>
    /// <exception cref="InvalidException">The ranges are malformed, out of bounds or too large.</exception>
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
