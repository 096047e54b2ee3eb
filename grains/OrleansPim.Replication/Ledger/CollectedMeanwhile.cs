using OrleansPim.Replication.Errors;

namespace OrleansPim.Replication.Ledger;

/// <summary>Distinguishes data loss from a read of an outdated head, after the garbage collector deleted that head's blobs.</summary>
/// <remarks>
/// Every delete follows a condemnation (rule G1 of <c>GarbageCollector</c>). So if the newest head has the same <see cref="LedgerHead.Condemnations"/> as the
/// head that was read, the collector did not remove the missing blob.
/// </remarks>
internal static class CollectedMeanwhile
{
    /// <summary>Call this when a blob that <paramref name="head"/> references is missing. Returns normally if garbage collection cannot explain that.</summary>
    /// <exception cref="QuorumUnavailableException">A condemnation followed that head, so no loss is proven. Open the ledger again.</exception>
    /// <exception cref="ReplicationException">The newest head cannot be read.</exception>
    public static async Task ThrowAsync(
        LedgerSettings settings, LedgerKeys keys, LedgerHead head, CorruptReplicasException loss, CancellationToken cancellationToken)
    {
        if (await IsSoAsync(settings, keys, head, cancellationToken))
            throw new QuorumUnavailableException($"Garbage collection ran on ledger {keys.Id} while it was being read.", loss);
    }

    /// <summary>Whether blobs were condemned after <paramref name="head"/>.</summary>
    /// <exception cref="ReplicationException">The newest head cannot be read.</exception>
    public static async Task<bool> IsSoAsync(LedgerSettings settings, LedgerKeys keys, LedgerHead head, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(keys.Head);
        if (await register.ReadAsync(cancellationToken) is not { } newest)
            return false;

        // Otherwise a kept head would go on confirming the outdated one.
        settings.Keeper?.Compare(keys.Id, newest);
        return LedgerHead.Read(keys.Id, newest.Payload).Condemnations != head.Condemnations;
    }
}
