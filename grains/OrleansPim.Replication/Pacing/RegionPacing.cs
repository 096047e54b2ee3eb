using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Pacing;

/// <summary>Paces all regions of a process that runs a full restore or a repair, and serves no phones.</summary>
/// <remarks>
/// Such a process waits for every busy region, so the slowest one sets the pace and misses no write. Time in the queue must cause no timeout, so the process
/// uses the options of <see cref="Paced(RegisterOptions)"/>, and each <see cref="StorePace"/> decides when its store has failed. Thread-safe once set up.
/// </remarks>
/// <param name="time">The clock.</param>
/// <param name="ids">The source of the jitter.</param>
/// <param name="timeout">How long a store may take for one attempt.</param>
internal sealed class RegionPacing(TimeProvider time, IIdSource ids, TimeSpan timeout)
{
    /// <summary>Longer than any wait, and short enough for a timer.</summary>
    private static readonly TimeSpan NoTimeout = TimeSpan.FromDays(20);

    private readonly OrderedDictionary<RegionName, StorePace> _paces = [];

    /// <summary>The regions whose stores are paced. While it is <see langword="null"/>, every store counts as needed for the quorum.</summary>
    public RegionSet? Regions { get; set; }

    /// <summary>The pace of each region.</summary>
    public IEnumerable<StorePace> Paces => _paces.Values;

    /// <summary>Returns a copy of the options that leaves the timeouts to the paced stores.</summary>
    public static RegisterOptions Paced(RegisterOptions options) => options.ForPacedStores(NoTimeout);

    /// <inheritdoc cref="Paced(RegisterOptions)"/>
    public static LedgerOptions Paced(LedgerOptions options) => options.ForPacedStores(NoTimeout);

    /// <summary>Returns the paced view of a region's store.</summary>
    /// <param name="region">The region.</param>
    /// <param name="store">Its store.</param>
    /// <param name="setting">The name of the store's settings.</param>
    public IRegionStore Add(RegionName region, IRegionStore store, string? setting = null)
    {
        var pace = new StorePace($"Region {region}", time, ids, static message => new RegionUnavailableException(RegionFailure.Unreachable, message))
        {
            IsDispensable = () => HasQuorumWithout(region),
        };
        _paces.Add(region, pace);
        return new RetryingRegionStore(store, new Policy(pace, timeout, setting), new ReplicaClock(time, timeout))
        {
            IsPaced = true,
            NeedsExactOutcome = static key => !LedgerKeys.IsImmutable(key),
        };
    }

    private bool HasQuorumWithout(RegionName name) => Regions is { } regions
        && regions.Regions.Count(other => other.Name != name && other.Standing.HasVote && _paces[other.Name].IsReliable) >= regions.Quorum.Size;

    /// <summary>Sends requests at a region's pace, and names the setting in the message of a misconfiguration.</summary>
    private sealed class Policy(StorePace pace, TimeSpan timeout, string? setting) : IRetryPolicy
    {
        public async ValueTask<T> SendAsync<T>(bool isWrite, Func<TimeSpan, ValueTask<T>> attempt, CancellationToken cancellationToken)
        {
            try
            {
                return await pace.SendAsync(isWrite, () => attempt(timeout).AsTask(), Classify, cancellationToken);
            }
            catch (RegionUnavailableException failure) when (Describe(failure) != failure.Message)
            {
                throw new RegionUnavailableException(failure.Reason, Describe(failure), failure);
            }
        }

        private StoreFailure? Classify(Exception exception) =>
            exception is RegionUnavailableException failure ? new StoreFailure(failure.Answer, Describe(failure), failure.RetryAfter) : null;

        private string Describe(RegionUnavailableException failure) =>
            failure is { Reason: RegionFailure.Denied or RegionFailure.Missing, IsClockSkew: false } && setting is not null
                ? $"{failure.Message} Check {setting}."
                : failure.Message;
    }
}
