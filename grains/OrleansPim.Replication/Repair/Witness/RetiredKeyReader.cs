using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Witness;

/// <summary>Learns from one store's copy of the configuration which keys are retired (rule K6).</summary>
/// <remarks>
/// A quorum read would come too late: the holder of a retired key could forge its result, or counters that take the votes of the other stores. One copy
/// suffices even if it was never chosen, because a rotation proposes a retirement only when no record needs the key any more.
/// </remarks>
internal static class RetiredKeyReader
{
    /// <summary>Reads within the replica timeout. A process with only one key that is not retired has nothing to learn, and sends no request.</summary>
    /// <returns><see langword="false"/> if the store did not respond.</returns>
    /// <exception cref="OperationCanceledException">The caller stopped the wait.</exception>
    public static async Task<bool> TryReadAsync(Region region, ReplicaClock clock, CancellationToken cancellationToken)
    {
        if (region.Seals.KeyIds.Count < 2)
            return true;
        using var deadline = clock.StartDeadline(cancellationToken);
        var name = new RegisterName(StoreBlobs.Configuration);
        try
        {
            if (await Patience.AskBrieflyAsync(() => region.Store.ReadAsync(name.Key, deadline.Token), clock.Time, deadline.Token) is { } blob
                && RegisterRecordCodec.TryRead(blob.Content, name, region.Seals, out var record) == RecordDamage.None && !record!.IsBlank)
                region.Seals.Keys.Retire(ClusterConfiguration.Read(record.Payload).KeyRing?.Retired ?? [], isChosen: false);
            return true;
        }
        catch (CorruptReplicasException)
        {
            // The read of the register reports it.
            return true;
        }
        catch (RegionUnavailableException exception)
        {
            // A copy that stays unreadable is repaired only while its store votes.
            return exception.MayConcernOneBlob;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
