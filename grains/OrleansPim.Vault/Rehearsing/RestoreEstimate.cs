using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Sorted;

namespace OrleansPim.Vault.Rehearsing;

/// <summary>Estimates from the vault's contents how long the first phase of a full restore would take. Not thread-safe.</summary>
/// <remarks>
/// All costs are from the benchmarks <c>disaster</c> and <c>million</c>. The times of restore tests would be no basis: they are few, favour busy
/// subscribers, and include the waits of a process that has other work.
/// </remarks>
internal sealed class RestoreEstimate
{
    /// <summary>The seconds of CPU for a byte of a base, including the changes that usually follow it.</summary>
    private const double SecondsPerBaseByte = 160e-9;

    /// <summary>The seconds of CPU for replaying a history without a base.</summary>
    private const double SecondsPerEntryByte = 200e-9, SecondsPerPiece = 100e-6;

    /// <summary>The seconds for sorting packs that have no run.</summary>
    private const double SecondsPerSortedPack = 0.002, SecondsPerSortedPiece = 50e-6;

    /// <summary>The bytes of a history for each segment or snapshot that its restore writes.</summary>
    private const double BytesPerWrite = 400_000;

    /// <summary>Twice the ratio of a typical year's history to its base.</summary>
    private const double YearlyHistoryPerBaseByte = 16;

    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    // What the last listing showed: the share of ids with a base, the bytes of those bases, the packs without a run, and the vault's size at that time.
    private (double Based, long BaseBytes, int Unsorted, VaultSize Size)? _observed;

    // The years from the oldest pack that prunings have left to the newest, but at least 1: a new vault also gets the history that the regions have.
    private double _years = 1;

    /// <summary>Records which bases and runs the vault has.</summary>
    /// <param name="view">The vault's files.</param>
    /// <param name="added">The number of packs written since they were listed.</param>
    /// <param name="size">The vault's size now.</param>
    public void Observe(VaultView view, int added, VaultSize size)
    {
        var bases = view.Bases.Newest.Files;
        var based = (double)bases.Sum(file => file.Range.To - file.Range.From) / IdRange.Positions;
        var oldest = view.Bases.OldestIn(IdRange.All);
        var unsorted = added + view.Listing.Days.Where(day => !(day.End < oldest) && !view.Runs.CandidatesOf(day).Any()).Sum(day => day.Count);
        _observed = (based, bases.DistinctBy(file => file.Name).Sum(file => file.Length), unsorted, size);
        if (view.Listing.Days is [var first, .., var newest])
            _years = Math.Max(1, (newest.End - first.End) / Year);
    }

    /// <summary>The work of a restore of a vault that may have grown since the last <see cref="Observe"/>; <see langword="null"/> before the first.</summary>
    public RestoreWork? Of(VaultSize size)
    {
        if (_observed is not var (observedShare, baseBytes, observedPacks, earlier))
            return null;

        // New subscribers have no base, and new packs no run.
        var based = size.Subscribers > earlier.Subscribers ? observedShare * earlier.Subscribers / size.Subscribers : observedShare;
        var unsorted = observedPacks + Math.Max(0, size.Packs - earlier.Packs);
        var unsortedPieces = size.Pieces * Math.Min(1, unsorted / Math.Max(1.0, size.Packs));
        var sorting = (unsorted * SecondsPerSortedPack) + (unsortedPieces * SecondsPerSortedPiece);
        var histories = (size.Pieces * SecondsPerPiece) + (size.EntryBytes * SecondsPerEntryByte);

        // A base's range also covers subscribers who were added or filled after it. The size of the bases shows how much history they can replace.
        var replaceable = baseBytes * YearlyHistoryPerBaseByte * _years / Math.Max(1, size.EntryBytes);
        var replayed = 1 - Math.Min(based, replaceable);
        var replay = (baseBytes * SecondsPerBaseByte) + (replayed * histories);
        return new RestoreWork(TimeSpan.FromSeconds(sorting), TimeSpan.FromSeconds(replay), size.Subscribers, based)
        {
            HistoryWrites = replayed * size.EntryBytes / BytesPerWrite / Math.Max(1, size.Subscribers),
        };
    }
}

/// <summary>How much a vault holds, apart from photos.</summary>
/// <param name="Packs">The number of all packs.</param>
/// <param name="Subscribers">The number of subscribers.</param>
/// <param name="Pieces">The number of their pieces with entries or states.</param>
/// <param name="EntryBytes">The length of those pieces.</param>
internal readonly record struct VaultSize(int Packs, int Subscribers, long Pieces, long EntryBytes);

/// <summary>The work of a full restore until all phones are served.</summary>
/// <param name="EachProcess">What every process has to do: sorting the packs that have no run.</param>
/// <param name="Replay">The CPU time for reading and replaying all subscribers.</param>
/// <param name="Subscribers">The number of subscribers.</param>
/// <param name="BaseShare">The share of the subscribers whose range has a base, from 0 to 1.</param>
internal sealed record RestoreWork(TimeSpan EachProcess, TimeSpan Replay, int Subscribers, double BaseShare)
{
    /// <summary>The writes a second that Amazon S3 promises for a new bucket.</summary>
    public const double CloudWritesPerSecond = 3_500;

    /// <summary>The cores that one process keeps busy, however many it has.</summary>
    private const double CoresPerProcess = 1.2;

    /// <summary>The writes to each region for a subscriber's existence record and head, and the average further ones for a base.</summary>
    private const double HeadWrites = 3, BaseWrites = 1.6;

    /// <summary>The seconds of CPU for one write to each of three regions, with the reads that belong to it.</summary>
    private const double EmbeddedWriteSeconds = 0.000_7, CloudWriteSeconds = 0.005;

    /// <summary>The further seconds of CPU for each of a process's first subscribers, while the runtime still optimizes the code.</summary>
    private const double WarmUpSeconds = 0.05;

    private const double WarmUpSubscribers = 300;

    /// <summary>The time for starting a process.</summary>
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(5);

    /// <summary>The writes to each region for the histories that no base replaces, averaged over all subscribers.</summary>
    public double HistoryWrites { get; init; }

    /// <summary>The duration: the longer of what the processes need and what the regions admit.</summary>
    public TimeSpan On(RestoreCapacity capacity)
    {
        var writes = Subscribers * (HeadWrites + (BaseShare * BaseWrites) + HistoryWrites);
        var cpu = Replay.TotalSeconds + (writes * (capacity.IsCloud ? CloudWriteSeconds : EmbeddedWriteSeconds))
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
