using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Sorted;

namespace OrleansPim.Vault.Rehearsing;

/// <summary>Estimates from the restore tests how long the first phase of a full restore would take. Not thread-safe.</summary>
/// <remarks>
/// The tests measure reading and replaying. They write to no region, so <see cref="RestoreWork"/> takes that cost from the benchmark <c>disaster</c>. The
/// same goes for the costs that have not been measured since the start.
/// </remarks>
internal sealed class RestoreEstimate
{
    private const double DefaultSecondsPerPiece = 0.000_2;

    /// <summary>The weight of a new sample in each moving average.</summary>
    private const double Weight = 0.05;

    // Moving averages, in seconds: for a subscriber with a base, for sorting one pack, and for a subscriber without a base (null until measured).
    private double _fromBase = 0.01;
    private double _perPack = 0.02;
    private double? _fromPieces;

    // The moving average of the tested subscribers' items; null until measured.
    private double? _items;

    // What the last listing showed: the share of ids with a base, the packs without a run, and the vault's size at that time.
    private (double Based, int Unsorted, VaultSize Size)? _observed;

    /// <summary>Adds the time that one subscriber took, and the number of that subscriber's items.</summary>
    public void AddSubscriber(TimeSpan elapsed, int items, bool isFromBase)
    {
        _items = _items is { } before ? before + (Weight * (items - before)) : items;
        if (isFromBase)
            _fromBase = Average(_fromBase, elapsed);
        else
            _fromPieces = Average(_fromPieces ?? elapsed.TotalSeconds, elapsed);
    }

    /// <summary>Adds the time that sorting packs without a run took.</summary>
    public void AddPacks(TimeSpan elapsed, int packs) => _perPack += (1 - Math.Pow(1 - Weight, packs)) * ((elapsed.TotalSeconds / packs) - _perPack);

    /// <summary>Records which bases and runs the vault has.</summary>
    /// <param name="view">The vault's files.</param>
    /// <param name="added">The number of packs written since they were listed.</param>
    /// <param name="size">The vault's size now.</param>
    public void Observe(VaultView view, int added, VaultSize size)
    {
        var based = (double)view.Bases.Newest.Files.Sum(file => file.Range.To - file.Range.From) / IdRange.Positions;
        var oldest = view.Bases.OldestIn(IdRange.All);
        var unsorted = added + view.Listing.Days.Where(day => !(day.End < oldest) && !view.Runs.CandidatesOf(day).Any()).Sum(day => day.Count);
        _observed = (based, unsorted, size);
    }

    /// <summary>The work of a restore of a vault that may have grown since the last <see cref="Observe"/>; <see langword="null"/> before the first.</summary>
    public RestoreWork? Of(VaultSize size)
    {
        if (_observed is not var (observedShare, observedPacks, earlier))
            return null;

        // New subscribers have no base, and new packs no run.
        var based = size.Subscribers > earlier.Subscribers ? observedShare * earlier.Subscribers / size.Subscribers : observedShare;
        var unsorted = observedPacks + Math.Max(0, size.Packs - earlier.Packs);
        var replay = _fromPieces * size.Subscribers ?? (DefaultSecondsPerPiece * size.Pieces);
        var seconds = (size.Subscribers * based * _fromBase) + ((1 - based) * replay);
        return new RestoreWork(TimeSpan.FromSeconds(unsorted * _perPack), TimeSpan.FromSeconds(seconds), size.Subscribers, based)
        {
            Items = _items ?? RestoreWork.TypicalItems,
        };
    }

    private static double Average(double before, TimeSpan sample) => before + (Weight * (sample.TotalSeconds - before));
}

/// <summary>How much a vault holds.</summary>
/// <param name="Packs">The number of packs.</param>
/// <param name="Subscribers">The number of subscribers.</param>
/// <param name="Pieces">The number of their pieces.</param>
internal readonly record struct VaultSize(int Packs, int Subscribers, long Pieces);

/// <summary>The work of a full restore until all phones are served.</summary>
/// <param name="EachProcess">What every process has to do: sorting the packs that have no run.</param>
/// <param name="Replay">The CPU time for reading and replaying all subscribers.</param>
/// <param name="Subscribers">The number of subscribers.</param>
/// <param name="BaseShare">The share of the subscribers whose range has a base, from 0 to 1.</param>
internal sealed record RestoreWork(TimeSpan EachProcess, TimeSpan Replay, int Subscribers, double BaseShare)
{
    /// <summary>The writes a second that Amazon S3 promises for a new bucket.</summary>
    public const double CloudWritesPerSecond = 3_500;

    /// <summary>The items of the subscribers with which the costs below were measured.</summary>
    public const double TypicalItems = 1_709;

    /// <summary>The cost of an account without items, which is only a head, relative to one write for a typical subscriber.</summary>
    private const double EmptyWrites = 0.2;

    /// <summary>The cores that one process keeps busy, however many it has.</summary>
    private const double CoresPerProcess = 1.2;

    /// <summary>The writes to each region for a subscriber with a base, and for one with a year's history instead.</summary>
    private const double WritesWithBase = 4, WritesWithoutBase = 8;

    /// <summary>The seconds of CPU for one write to each of three regions, with packing and with the reads that belong to it.</summary>
    private const double EmbeddedWriteSeconds = 0.006, CloudWriteSeconds = 0.012;

    /// <summary>The further seconds of CPU for each of a process's first subscribers, while the runtime still optimizes the code.</summary>
    private const double WarmUpSeconds = 0.05;

    private const double WarmUpSubscribers = 300;

    /// <summary>The time for starting a process.</summary>
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(5);

    /// <summary>The items of an average subscriber.</summary>
    public double Items { get; init; } = TypicalItems;

    /// <summary>The duration: the longer of what the processes need and what the regions admit.</summary>
    public TimeSpan On(RestoreCapacity capacity)
    {
        var (fill, typicalWrites) = (Items / TypicalItems, (BaseShare * WritesWithBase) + ((1 - BaseShare) * WritesWithoutBase));
        var writes = Subscribers * (1 + (fill * (typicalWrites - 1)));
        var weightedWrites = Subscribers * (EmptyWrites + (fill * (typicalWrites - EmptyWrites)));
        var cpu = Replay.TotalSeconds + (weightedWrites * (capacity.IsCloud ? CloudWriteSeconds : EmbeddedWriteSeconds))
            + (WarmUpSeconds * Math.Min(Subscribers, capacity.Shards * WarmUpSubscribers));
        var computing = cpu / Math.Min(capacity.Cores, capacity.Shards * CoresPerProcess);
        return Start + EachProcess + TimeSpan.FromSeconds(Math.Max(computing, capacity.IsCloud ? writes / CloudWritesPerSecond : 0));
    }
}

/// <summary>What a full restore would run on.</summary>
/// <param name="Shards">The number of processes.</param>
/// <param name="Cores">The cores of all processes together.</param>
/// <param name="IsCloud">Whether the regions are containers or buckets.</param>
internal readonly record struct RestoreCapacity(int Shards, int Cores, bool IsCloud);
