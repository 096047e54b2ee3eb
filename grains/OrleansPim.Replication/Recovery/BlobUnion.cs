using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Recovery;

/// <summary>Copies an immutable blob to every store that takes part in a recovery, from any store with an intact copy.</summary>
/// <param name="members">The participating stores.</param>
/// <param name="context">What the parts of repair share.</param>
/// <remarks>A blob that all stores have is not read. The scrub finds and repairs damaged copies, as usual.</remarks>
internal sealed class BlobUnion(IReadOnlyList<Region> members, RepairContext context)
{
    /// <summary>Copies one blob to the stores that lack it.</summary>
    /// <param name="key">The blob's key.</param>
    /// <param name="holders">The stores that list it.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="RegionUnavailableException">A store does not answer, or takes no writes.</exception>
    public async Task UniteAsync(BlobKey key, IReadOnlyCollection<Region> holders, CancellationToken cancellationToken)
    {
        var lacking = members.Where(member => !holders.Contains(member)).ToList();
        if (lacking.Count == 0 || await ReadIntactAsync(key, holders, cancellationToken) is not { } content)
            return;

        // Losing a write race is harmless: the key is the content's hash, so the winner wrote the same content.
        await Task.WhenAll(lacking.Select(member => member.Store.TryWriteAsync(key, content, null, cancellationToken).AsTask()));
    }

    private async Task<ReadOnlyMemory<byte>?> ReadIntactAsync(BlobKey key, IReadOnlyCollection<Region> holders, CancellationToken cancellationToken)
    {
        Region? archived = null;
        foreach (var holder in holders)
        {
            try
            {
                if (await holder.Store.ReadAsync(key, cancellationToken) is { } blob && BlobRefill.IsIntact(key, blob.Content.Span))
                    return blob.Content;
            }
            catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Archived)
            {
                archived = holder;
            }
            catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.KeyMissing)
            {
                // The copy stays as it is (rule K3), and another holder may have one that opens.
            }
        }

        // An archived blob stays in its region, where readers find it unavailable and not lost. A comparison copies it once it is rehydrated.
        if (archived is not null)
            RecoveryLog.SkippedArchived(context.Logger, key, archived.Name);
        else
            RecoveryLog.NowhereIntact(context.Logger, key);
        return null;
    }
}
