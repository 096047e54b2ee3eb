using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Witness;

/// <summary>Learns from the stores' copies of the configuration which keys are retired (rule K6).</summary>
/// <remarks>
/// A quorum read would come too late: the holder of a retired key could forge its result, or counters that take the votes of the other stores. One copy
/// suffices even if it was never chosen, because a rotation proposes a retirement only when no record needs the key any more. But a copy says nothing once it
/// is outdated: a forced recovery may have continued from before that rotation, with the former key. One forged region outdates no copy.
/// </remarks>
internal static class RetiredKeyReader
{
    /// <summary>Retires the keys of each copy, unless the known configuration or a quorum of copies is later, or of another deployment.</summary>
    public static void Learn(RegionSet regions, IReadOnlyList<ClusterConfiguration> copies, ClusterConfiguration? known)
    {
        foreach (var copy in copies)
        {
            if (!(known is not null && Outdates(known, copy)) && copies.Count(other => Outdates(other, copy)) < regions.Quorum.Size)
                regions.Seals.Keys.Retire(copy.KeyRing?.Retired ?? [], isChosen: false);
        }
    }

    /// <summary>Reads within the replica timeout. A process with only one key that is not retired has nothing to learn, and sends no request.</summary>
    /// <returns>Whether the store responded, and its copy if that is authentic.</returns>
    /// <exception cref="OperationCanceledException">The caller stopped the wait.</exception>
    public static async Task<(bool HasResponded, ClusterConfiguration? Copy)> TryReadAsync(
        Region region, ReplicaClock clock, CancellationToken cancellationToken)
    {
        if (region.Seals.KeyIds.Count < 2)
            return (true, null);
        using var deadline = clock.StartDeadline(cancellationToken);
        var name = new RegisterName(StoreBlobs.Configuration);
        try
        {
            if (await Retry.BrieflyAsync(() => region.Store.ReadAsync(name.Key, deadline.Token), clock.Time, deadline.Token) is { } blob
                && RegisterRecordCodec.TryRead(blob.Content, name, region.Seals, out var record) == RecordDamage.None && !record!.IsBlank)
                return (true, ClusterConfiguration.Read(record.Payload) with { Version = record.Accepted.Version });
            return (true, null);
        }
        catch (CorruptReplicasException)
        {
            // The quorum read of the configuration reports the damage.
            return (true, null);
        }
        catch (RegionUnavailableException exception)
        {
            // A failure of only this blob counts as a response, because the store must keep its vote for the unreadable copy to be repaired.
            return (exception.MayConcernOneBlob, null);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (false, null);
        }
    }

    private static bool Outdates(ClusterConfiguration other, ClusterConfiguration copy) => other.Deployment != copy.Deployment || other.Version > copy.Version;
}
