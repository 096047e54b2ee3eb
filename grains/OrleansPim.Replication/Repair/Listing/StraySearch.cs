using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Listing;

/// <summary>Tells among listed blobs what nobody has to repair: what somebody left in a region, under names that no release writes or for subscribers who never were.</summary>
/// <remarks>
/// <para>
/// Copying whatever has a hash for its name would let whoever may write one region fill the disks of all. So an immutable blob that fewer than a quorum hold is
/// anybody's only if a region records that its subscriber exists: that is written before a subscriber's first blob, and every other upload lies on a quorum.
/// </para>
/// <para>
/// A name that is not in the <see cref="BlobCatalog"/> may be a register of a newer release, or of an application that has some of its own. A whole record under
/// this very name proves it. One call at a time.
/// </para>
/// </remarks>
internal sealed class StraySearch(Quorum quorum, RepairContext context)
{
    /// <summary>How many names are looked at together.</summary>
    private const int Lanes = 16;

    private readonly Dictionary<Region, BlobSample> _found = [];

    /// <summary>What was found in a region so far.</summary>
    public BlobSample FoundIn(Region region) => _found.GetValueOrDefault(region, BlobSample.None);

    /// <summary>Finds the strays of a stretch.</summary>
    /// <param name="holders">How many of the stores hold each key.</param>
    /// <param name="listings">What each of them holds; a quorum at least.</param>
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

    // All blobs of a subscriber have the same proof; what is nobody's has to prove itself.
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
                // Whether that is too many is judged by the quorum.
            }
        }

        // Nobody is taken for a stranger because a region is silent.
        return answers < quorum.Size;
    }

    // Under a name that is in no catalog, a record that is damaged or sealed with another key was a register as well: it must be undecided elsewhere, and never absent.
    // Of a known one somebody would make up such a record for a subscriber who never was.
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

    /// <summary>Blobs that are no strays if a whole record lies under one of the names.</summary>
    private sealed record Doubt(IReadOnlyList<BlobKey> Keys, IReadOnlyList<RegisterName> Proofs);
}
