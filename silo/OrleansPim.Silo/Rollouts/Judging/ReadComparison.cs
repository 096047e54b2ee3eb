using OrleansPim.Contracts.Limits;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>Recomputes sampled reads from this silo's own replay of the ledger. It never becomes the head's leader, so it disturbs no writer.</summary>
/// <remarks>
/// A response names only a lower bound of the entry at which it was read. So it is right if any recent state gives the same response, and wrong only if
/// every state at which it can have been read was tried. Not thread-safe.
/// </remarks>
internal sealed class ReadComparison(LedgerSettings ledgers)
{
    /// <summary>A ledger that needs more bytes to load is not compared, because it would take memory outside the silo's budget.</summary>
    public const long MaximumLength = 8 * 1024 * 1024;

    /// <summary>The most states before the newest that are tried.</summary>
    public const int MaximumEntries = 256;

    /// <summary>What all comparisons may read from the regions, on average.</summary>
    public const long BytesPerSecond = 2 * 1024 * 1024;

    /// <summary>The cost of reading a head, in bytes.</summary>
    private const long HeadCost = 64 * 1024;

    /// <summary>How old the state behind a sample can be. It exceeds the sum of the sample's age, its staleness and the comparison's timeout.</summary>
    private static readonly TimeSpan Reach = TimeSpan.FromMinutes(2);

    /// <summary>How far the clock of a ledger's writer may be behind this silo's.</summary>
    private static readonly TimeSpan MaximumSkew = TimeSpan.FromHours(1);

    private readonly LeakyBucket _read = new(BytesPerSecond, TimeSpan.FromSeconds(1));

    private TimeSpan Now => ledgers.Time.GetMonotonicTime();

    /// <summary>Compares the samples of one subscriber, and checks the snapshot and the digest that the new version wrote.</summary>
    /// <exception cref="ReplicationException">The ledger cannot be read now.</exception>
    public async Task<ReadFindings> RunAsync(Rollout rollout, IReadOnlyList<ReadSample> samples, CancellationToken cancellationToken)
    {
        var id = new LedgerId(samples[0].Subscriber);
        if (!_read.TryAdd(HeadCost, Now, MaximumLength))
            return default;
        if (await ledgers.ObserveHeadAsync(id, cancellationToken) is not { LoadLength: <= MaximumLength, Sequence: > 0 } head)
            return default;
        _read.Add(head.LoadLength, Now);
        var (blobs, isNew) = (ledgers.NewBlobs(id), rollout.IsNew(head.WriterRelease));
        try
        {
            var (same, different) = await CompareAsync(blobs, head, samples, cancellationToken);

            // A snapshot does not name its writer. One from before the rollout is no fault of the new version.
            var hasWrongSnapshot = isNew && head.Snapshots.Any(snapshot =>
                blobs.WrongSnapshots.Contains(snapshot.Sha256) && snapshot.TimeUnixMs >= rollout.StartedAt.ToUnixTimeMilliseconds());
            return new ReadFindings(
                same, different, different > 0 ? RolloutFault.OfWrongRead(id.Value) : hasWrongSnapshot ? RolloutFault.OfWrongSnapshot(id.Value) : null);
        }
        catch (CorruptReplicasException exception) when (isNew && (exception.IsContradiction || exception.IsTooNew))
        {
            return new ReadFindings(0, 0, RolloutFault.OfUnreadable(id.Value));
        }
    }

    private async Task<(int Same, int Different)> CompareAsync(
        LedgerBlobs blobs, LedgerHead head, IReadOnlyList<ReadSample> samples, CancellationToken cancellationToken)
    {
        var replay = new LedgerReplay<SubscriberState>(blobs, head, ledgers.Logger);
        var newest = await replay.RunAsync(cancellationToken);
        var open = samples.Where(sample => !sample.Matches(newest)).ToList();
        if (open.Count == 0)
            return (samples.Count, 0);

        var after = Math.Max(head.Beginning?.Sequence ?? 1, head.Sequence - MaximumEntries);
        var entries = await LedgerHistory.AggregateAsync(blobs, head, after, DateTimeOffset.MinValue, new List<Entry>(), Append, cancellationToken);
        var recent = entries.SkipWhile(entry => entry.Time < ledgers.Time.GetUtcNow() - MaximumSkew).ToList();
        var isComplete = after == 1 || recent.Count < entries.Count || (recent is [var first, .., var last] && last.Time - first.Time > Reach);
        _read.Add(head.LoadLength + entries.Sum(entry => entry.Bytes.Length), Now);
        var oldest = recent.Count == 0 ? newest : await replay.RunAsync(head.Sequence - recent.Count, cancellationToken);
        var state = oldest;
        foreach (var entry in recent)
        {
            open.RemoveAll(sample => sample.Matches(state));
            if (open.Count == 0)
                break;
            state = state.Apply(entry);
            await Task.Yield();
        }

        // After an accepted loss, the state that was read may be in no history.
        var different = oldest.Epoch == newest.Epoch ? open.Count(sample => isComplete || sample.Position >= oldest.Sequence) : 0;
        return (samples.Count - open.Count, different);

        static List<Entry> Append(List<Entry> all, Entry entry)
        {
            all.Add(entry);
            return all;
        }
    }
}

/// <summary>The result of a <see cref="ReadComparison"/>. A sample that is too expensive or cannot be decided is in neither count.</summary>
/// <param name="Same">The right responses.</param>
/// <param name="Different">The wrong responses.</param>
/// <param name="Fault">The reason to stop the rollout; <see langword="null"/> if there is none.</param>
internal readonly record struct ReadFindings(int Same, int Different, RolloutFault? Fault);
