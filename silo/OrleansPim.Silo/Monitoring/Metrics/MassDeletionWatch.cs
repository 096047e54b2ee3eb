using OrleansPim.Client;

namespace OrleansPim.Silo.Monitoring.Metrics;

/// <summary>Fetches the other silos' counts of mass deletions. A surge is spread over all silos, so one silo's count may not show it.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class MassDeletionWatch(IGrainFactory grains, CommitMeter meter, NodeHistory history, TimeProvider time, ILocalSiloDetails? silo = null)
{
    private volatile MassDeletionCounts _elsewhere = MassDeletionCounts.None;

    /// <summary>The sum over the other silos, at most a few seconds old. It is zero while the exchange fails.</summary>
    public MassDeletionCounts Elsewhere => _elsewhere;

    public async Task ExchangeAsync(CancellationToken cancellationToken)
    {
        try
        {
            var own = MassDeletionCounts.Of(meter.MassDeletions, history.Samples, time.GetUtcNow() - history.Began);
            var others = grains.GetGrain<IMassDeletionTallyGrain>(0).ExchangeAsync(silo?.SiloAddress, own, cancellationToken);
            _elsewhere = await others.WaitOrAbandonAsync(NodeHistory.Interval, time, cancellationToken);
        }
        catch
        {
            _elsewhere = MassDeletionCounts.None;
            throw;
        }
    }
}

/// <summary>The mass deletions of one silo or several.</summary>
/// <param name="Recent">Those within <see cref="NodeHistory.Length"/>.</param>
/// <param name="PerDay">The daily average since the start. It is too low during a silo's first day, which errs towards reporting a surge.</param>
[GenerateSerializer, Immutable, Alias("pim.MassDeletionCounts")]
internal sealed record MassDeletionCounts([property: Id(0)] long Recent, [property: Id(1)] double PerDay)
{
    public static readonly MassDeletionCounts None = new(0, 0);

    // The limits of the alert PimMassDeletions: more than Few deletions, at more than Jump times the average rate.
    private const int Few = 10;
    private const double Jump = 5;

    /// <summary>Whether there are many, and far more than usual.</summary>
    public bool IsWave => Recent > Few && Recent / NodeHistory.Length.TotalDays > Jump * PerDay;

    /// <summary>The counts of one process.</summary>
    public static MassDeletionCounts Of(long total, IReadOnlyList<NodeSample> history, TimeSpan uptime) =>
        new(total - (history.Count < NodeHistory.MaximumSamples ? 0 : history[0].MassDeletions), total / Math.Max(1, uptime.TotalDays));

    public MassDeletionCounts Plus(MassDeletionCounts other) => new(Recent + other.Recent, PerDay + other.PerDay);
}

/// <summary>Adds up the mass deletions of a cluster's silos, in memory only.</summary>
[Alias("pim.IMassDeletionTallyGrain")]
internal interface IMassDeletionTallyGrain : IGrainWithIntegerKey
{
    /// <summary>Records the counts of a silo, and returns the sum over all other silos. A gateway passes no silo.</summary>
    [Alias("Exchange")]
    Task<MassDeletionCounts> ExchangeAsync(SiloAddress? silo, MassDeletionCounts own, CancellationToken cancellationToken);
}

/// <summary>Keeps each silo's last report for as long as its deletions are recent, even if the silo has ended.</summary>
internal sealed class MassDeletionTallyGrain(TimeProvider time) : Grain, IMassDeletionTallyGrain
{
    private const int MaximumSilos = 1_000;

    private readonly Dictionary<SiloAddress, (MassDeletionCounts Counts, long At)> _silos = [];

    /// <inheritdoc/>
    public Task<MassDeletionCounts> ExchangeAsync(SiloAddress? silo, MassDeletionCounts own, CancellationToken cancellationToken)
    {
        foreach (var (silent, _) in _silos.Where(one => time.GetElapsedTime(one.Value.At) > NodeHistory.Length).ToList())
            _silos.Remove(silent);
        if (silo is not null && (_silos.Count < MaximumSilos || _silos.ContainsKey(silo)))
            _silos[silo] = (own, time.GetTimestamp());
        return Task.FromResult(_silos.Where(one => !one.Key.Equals(silo)).Aggregate(MassDeletionCounts.None, (sum, one) => sum.Plus(one.Value.Counts)));
    }
}
