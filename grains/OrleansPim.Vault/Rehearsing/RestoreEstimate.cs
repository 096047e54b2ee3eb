using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Sorted;

namespace OrleansPim.Vault.Rehearsing;

/// <summary>Estimates from the restore tests how long the first phase of a full restore would take. Not thread-safe.</summary>
/// <remarks>
/// The tests measure reading and replaying. They write to no region, so that cost is a constant from the benchmark <c>disaster</c>, as are the costs
/// that have not been measured since the start. The regions and the vault are assumed to keep up with the restoring processes.
/// </remarks>
internal sealed class RestoreEstimate
{
    /// <summary>The seconds of CPU for writing one subscriber to three regions.</summary>
    private const double WriteSeconds = 0.015;

    private const double DefaultSecondsPerPiece = 0.000_2;

    /// <summary>The weight of a new sample in each moving average.</summary>
    private const double Weight = 0.05;

    private double _fromBase = 0.01;
    private double _perPack = 0.02;
    private double? _fromPieces;

    /// <summary>Adds the time that one subscriber took.</summary>
    public void AddSubscriber(TimeSpan elapsed, bool isFromBase)
    {
        if (isFromBase)
            _fromBase = Average(_fromBase, elapsed);
        else
            _fromPieces = Average(_fromPieces ?? elapsed.TotalSeconds, elapsed);
    }

    /// <summary>Adds the time that sorting packs without a run took.</summary>
    public void AddPacks(TimeSpan elapsed, int packs) => _perPack += (1 - Math.Pow(1 - Weight, packs)) * ((elapsed.TotalSeconds / packs) - _perPack);

    /// <summary>The work of a restore of the vault as it is now.</summary>
    /// <param name="view">The vault's files.</param>
    /// <param name="added">The number of packs written since they were listed.</param>
    /// <param name="subscribers">The number of subscribers.</param>
    /// <param name="pieces">The number of their pieces.</param>
    public RestoreWork Of(VaultView view, int added, int subscribers, long pieces)
    {
        var based = (double)view.Bases.Newest.Files.Sum(file => file.Range.To - file.Range.From) / IdRange.Positions;
        var oldest = view.Bases.OldestIn(IdRange.All);
        var unsorted = added + view.Listing.Days.Where(day => !(day.End < oldest) && !view.Runs.CandidatesOf(day).Any()).Sum(day => day.Packs.Count);
        var replay = _fromPieces * subscribers ?? (DefaultSecondsPerPiece * pieces);
        return new RestoreWork(
            TimeSpan.FromSeconds(unsorted * _perPack), TimeSpan.FromSeconds((subscribers * (WriteSeconds + (based * _fromBase))) + ((1 - based) * replay)));
    }

    private static double Average(double before, TimeSpan sample) => before + (Weight * (sample.TotalSeconds - before));
}

/// <summary>The work of a full restore until all phones are served.</summary>
/// <param name="EachProcess">What every process has to do: sorting the packs that have no run.</param>
/// <param name="Shared">The CPU time that all cores share.</param>
internal sealed record RestoreWork(TimeSpan EachProcess, TimeSpan Shared)
{
    /// <summary>The duration on a number of cores in all.</summary>
    public TimeSpan On(int cores) => EachProcess + (Shared / cores);
}
