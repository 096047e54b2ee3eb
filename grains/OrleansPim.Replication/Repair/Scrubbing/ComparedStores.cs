using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>What the parts of one comparison share: which stores still take part in it, what became of their blobs, and its pace.</summary>
/// <param name="voters">Those that took part when it began.</param>
/// <param name="context">The clock.</param>
internal sealed class ComparedStores(IReadOnlyList<Region> voters, RepairContext context)
{
    /// <summary>How many keys are looked at in one go; between two goes others have their turn.</summary>
    private const int BatchSize = 16;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly ConcurrentDictionary<Region, bool> _leftOut = [];
    private readonly ConcurrentDictionary<Region, bool> _incomplete = [];
    private readonly ConcurrentDictionary<Region, BlobSample> _strays = [];
    private readonly ConcurrentDictionary<Region, BlobSample> _undecided = [];

    /// <summary>Those that have not failed so far, whenever they are gone through.</summary>
    public IEnumerable<Region> Answering => voters.Where(region => !_leftOut.ContainsKey(region));

    /// <summary>Whether a store answered to the end and lacks nothing that it was found to lack.</summary>
    public bool HasCompleted(Region region) => !_incomplete.ContainsKey(region);

    /// <summary>Asks a store nothing more, since it failed: one that is sick must not keep the others from being compared.</summary>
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
            // Nobody can complete it, so it makes no comparison due. Whoever names it is told that it is lost.
            RepairLog.NotCompleted(context.Logger, key, exception.Message);
        }
        catch (ReplicationException exception)
        {
            // One blob that cannot be completed now must not keep the others from it.
            Count(region, key, isCompleted: false);
            RepairLog.NotCompleted(context.Logger, key, exception.Message);
        }
    }

    /// <summary>What lies in a store under the name of a register or of a blob, is none, and is nowhere else.</summary>
    public BlobSample StraysIn(Region region) => _strays.GetValueOrDefault(region, BlobSample.None);

    /// <summary>The registers that a store lacks, and of which the others together cannot tell what was chosen.</summary>
    public BlobSample UndecidedIn(Region region) => _undecided.GetValueOrDefault(region, BlobSample.None);

    /// <summary>A store holds damage where no store holds anything else: there is nothing to repair it from, and nothing that it lacks.</summary>
    public void NoteStray(Region region, BlobKey key) => Note(_strays, region, key);

    /// <summary>A store lacks a record that cannot be brought to it before somebody decides what it is.</summary>
    public void NoteUndecided(Region region, BlobKey key) => Note(_undecided, region, key);

    /// <summary>Does something for each of many keys, a few at a time.</summary>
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
