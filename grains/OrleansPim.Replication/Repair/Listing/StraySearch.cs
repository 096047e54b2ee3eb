using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Listing;

/// <summary>Finds <i>strays</i>, which need no repair: blobs with names that no release writes, or of subscribers that never existed.</summary>
/// <remarks>
/// <para>
/// If every blob that is named by a hash were copied, a writer of one region could fill the disks of all. So an immutable blob on fewer than a quorum counts
/// only if a region has its subscriber's existence record. That record precedes the first blob, and every other upload is on a quorum.
/// </para>
/// <para>
/// A name outside the <see cref="BlobCatalog"/> may be a register of a newer release or of an application. An intact record with that name proves this. One
/// call at a time.
/// </para>
/// </remarks>
internal sealed class StraySearch(Quorum quorum, RepairContext context)
{
    /// <summary>The number of names that are checked concurrently.</summary>
    private const int Lanes = 16;

    private readonly Dictionary<Region, BlobSample> _found = [];

    /// <summary>The strays that have been found in a region so far.</summary>
    public BlobSample FoundIn(Region region) => _found.GetValueOrDefault(region, BlobSample.None);

    /// <summary>Finds the strays of a stretch.</summary>
    /// <param name="holders">How many of the stores hold each key.</param>
    /// <param name="listings">The listings of at least a quorum of stores.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<IReadOnlySet<BlobKey>> FindAsync(
        IEnumerable<KeyValuePair<BlobKey, int>> holders, IReadOnlyDictionary<Region, IReadOnlyList<BlobInfo>> listings, CancellationToken cancellationToken)
    {
        var strays = new HashSet<BlobKey>();
        foreach (var together in holders.Where(IsDoubtful).GroupBy(static blob => BlobCatalog.OwnerOf(blob.Key)).SelectMany(SplitByProof).Chunk(Lanes))
        {
            var proven = await Task.WhenAll(together.Select(doubt => HasRecordAsync(doubt.Proofs, listings.Keys, cancellationToken)));
            strays.UnionWith(together.Where((_, index) => !proven[index]).SelectMany(doubt => doubt.Keys));
        }

        if (strays.Count > 0)
            Note(strays, listings);
        return strays;
    }

    private bool IsDoubtful(KeyValuePair<BlobKey, int> blob) =>
        !BlobCatalog.IsKnown(blob.Key) || (blob.Value < quorum.Size && BlobCatalog.MethodOf(blob.Key) == RepairMethod.Immutable);

    // All blobs of a subscriber share one proof. Any other blob must be its own proof.
    private static IEnumerable<Doubt> SplitByProof(IGrouping<LedgerId?, KeyValuePair<BlobKey, int>> blobs) => blobs.Key is { } owner
        ? [new Doubt([.. blobs.Select(static blob => blob.Key)], [new LedgerKeys(owner).Existence, new LedgerKeys(owner).Head])]
        : blobs.Select(static blob => new Doubt([blob.Key], [new RegisterName(blob.Key)]));

    private async Task<bool> HasRecordAsync(IReadOnlyList<RegisterName> names, IEnumerable<Region> stores, CancellationToken cancellationToken)
    {
        var answers = 0;
        foreach (var region in stores)
        {
            try
            {
                foreach (var name in names)
                {
                    if (await new RetryingRegionStore(region, context).ReadAsync(name.Key, cancellationToken) is { } blob && IsRecord(blob, name, region))
                        return true;
                }

                answers++;
            }
            catch (RegionUnavailableException)
            {
                // The quorum is checked below.
            }
        }

        // A silent region must not turn a blob into a stray.
        return answers < quorum.Size;
    }

    // Under an unknown name, a record that is damaged or sealed with another key also counts as a register, which must never be read as absent. Under a known
    // name it does not count, because an attacker could invent it for a subscriber that never existed.
    private static bool IsRecord(Blob blob, RegisterName name, Region region) => RegisterRecordCodec.TryRead(blob.Content, name, region.Seals, out var record) switch
    {
        RecordDamage.None => !record!.IsBlank || record.IsUndecided,
        RecordDamage.TooNew => true,
        RecordDamage.Checksum or RecordDamage.UnknownKey => !BlobCatalog.IsKnown(name.Key),
        _ => false,
    };

    private void Note(HashSet<BlobKey> strays, IReadOnlyDictionary<Region, IReadOnlyList<BlobInfo>> listings)
    {
        foreach (var (region, blobs) in listings)
        {
            foreach (var stray in blobs.Where(blob => strays.Contains(blob.Key)))
                _found[region] = FoundIn(region).With(BlobCatalog.Describe(stray.Key));
        }
    }

    /// <summary>Blobs that are not strays if one of the names has an intact record.</summary>
    private sealed record Doubt(IReadOnlyList<BlobKey> Keys, IReadOnlyList<RegisterName> Proofs);
}
