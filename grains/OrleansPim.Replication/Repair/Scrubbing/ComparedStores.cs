using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>The shared state of one comparison: the stores that still take part, the outcomes for their blobs, and the pace.</summary>
/// <param name="voters">The stores that took part at the start.</param>
/// <param name="context">The clock.</param>
internal sealed class ComparedStores(IReadOnlyList<Region> voters, RepairContext context)
{
    /// <summary>How many keys are processed concurrently. A pause between batches lets other work run.</summary>
    private const int BatchSize = 16;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly ConcurrentDictionary<Region, bool> _leftOut = [];
    private readonly ConcurrentDictionary<Region, bool> _incomplete = [];
    private readonly ConcurrentDictionary<Region, BlobSample> _strays = [];
    private readonly ConcurrentDictionary<Region, BlobSample> _undecided = [];

    /// <summary>The stores that have not failed so far, evaluated at each enumeration.</summary>
    public IEnumerable<Region> Answering => voters.Where(region => !_leftOut.ContainsKey(region));

    /// <summary>Whether a store answered to the end, and no repair in it failed.</summary>
    public bool HasCompleted(Region region) => !_incomplete.ContainsKey(region);

    /// <summary>Excludes a failed store, so that it does not block the comparison of the others.</summary>
    public void LeaveOut(Region region, string reason)
    {
        _incomplete[region] = true;
        if (_leftOut.TryAdd(region, true))
            RepairLog.LeftOut(context.Logger, region.Name, reason);
    }

    /// <summary>Counts a blob that a store lacked.</summary>
    public void Count(Region region, BlobKey key, bool isCompleted)
    {
        region.Figures.Scrubbed.Add(isCompleted ? ScrubOutcome.Completed : ScrubOutcome.Failed);
        if (isCompleted)
        {
            region.Figures.Missed.Remove(key);
            return;
        }

        _incomplete[region] = true;
        region.Figures.Missed.Add(key, context.Clock.Timestamp);
    }

    /// <summary>Copies an immutable blob to a store that lacks it, and counts the outcome.</summary>
    public async Task CompleteAsync(RegionSet regions, Region region, BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            await new BlobRefill(region, regions, context, RepairReason.Scrub).FillVotingAsync(key, cancellationToken);
            Count(region, key, isCompleted: true);
        }
        catch (RegionUnavailableException exception)
        {
            Count(region, key, isCompleted: false);
            if (exception.IsBrokenRead)
                RepairLog.NotCompleted(context.Logger, key, exception.Message);
            else
                LeaveOut(region, exception.Message);
        }
        catch (CorruptReplicasException exception) when (!exception.MayBeIntact)
        {
            // No region has an intact copy, so another comparison would not help. Readers of the blob get an error that it is lost.
            RepairLog.NotCompleted(context.Logger, key, exception.Message);
        }
        catch (ReplicationException exception)
        {
            // One blob that cannot be copied now must not block the others.
            Count(region, key, isCompleted: false);
            RepairLog.NotCompleted(context.Logger, key, exception.Message);
        }
    }

    /// <summary>The blobs in a store that have a known kind of name, but are invalid and exist in no other store.</summary>
    public BlobSample StraysIn(Region region) => _strays.GetValueOrDefault(region, BlobSample.None);

    /// <summary>The registers that a store lacks, and whose chosen value the other stores cannot determine.</summary>
    public BlobSample UndecidedIn(Region region) => _undecided.GetValueOrDefault(region, BlobSample.None);

    /// <summary>Records an invalid blob of which no store has a valid copy. It cannot be repaired, and does not make the store incomplete.</summary>
    public void NoteStray(Region region, BlobKey key) => Note(_strays, region, key);

    /// <summary>Records that a store lacks a record which cannot be repaired until its register is decided.</summary>
    public void NoteUndecided(Region region, BlobKey key) => Note(_undecided, region, key);

    /// <summary>Runs an operation for each key, in paced batches.</summary>
    public async Task ForEachAsync(IEnumerable<BlobKey> keys, Func<BlobKey, Task> work, CancellationToken cancellationToken)
    {
        foreach (var batch in keys.Chunk(BatchSize))
        {
            await Task.WhenAll(batch.Select(work));
            await context.Clock.DelayAsync(Pause, cancellationToken);
        }
    }

    private static void Note(ConcurrentDictionary<Region, BlobSample> samples, Region region, BlobKey key) =>
        samples.AddOrUpdate(region, static (_, name) => BlobSample.None.With(name), static (_, sample, name) => sample.With(name), BlobCatalog.Describe(key));
}
