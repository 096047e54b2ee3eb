using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.History;

/// <summary>Each subscriber's <i>tip</i>: how far the backup reaches. The memory grows with subscribers, but not with changes or content chunks.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class VaultTips : IDisposable
{
    private readonly Dictionary<string, SubscriberTip> _subscribers = new(StringComparer.Ordinal);
    private readonly HashSet<(LedgerId, long)> _cuts;
    private readonly ScratchList<ChunkLink> _chunks;
    private readonly int _knownCuts;

    /// <summary>Creates empty tips.</summary>
    /// <param name="inexact">An earlier attempt on the same packs that was not <see cref="IsExact"/>, or <see langword="null"/>.</param>
    /// <param name="scratch">Temporary storage for the names of the chunks. By default they stay in memory.</param>
    public VaultTips(VaultTips? inexact = null, ScratchSpace? scratch = null)
    {
        _chunks = new ScratchList<ChunkLink>(scratch ?? ScratchSpace.None());
        _cuts = inexact?._cuts ?? [];
        _knownCuts = _cuts.Count;
    }

    /// <summary>All subscribers that the vault knows, by id.</summary>
    public IReadOnlyDictionary<string, SubscriberTip> Subscribers => _subscribers;

    /// <summary>
    /// Whether the tips are those that a restore finds. Consecutive pieces behind a gap are merged, which forgets their boundaries. If a tip later lands
    /// inside them, it is unknown whether a piece continues it. The packs must then be added again, to new tips that do not merge at those places (cuts).
    /// </summary>
    public bool IsExact => _cuts.Count == _knownCuts;

    /// <inheritdoc cref="ScratchList{T}.IsBroken"/>
    public bool IsBroken => _chunks.IsBroken;

    /// <summary>The number of pieces that no checkpoint covers.</summary>
    public long UnsavedPieces { get; set; }

    /// <summary>The keys of accounts that were deleted permanently.</summary>
    public IEnumerable<string> EndedKeys => _subscribers.Values.SelectMany(tip => tip.EndedKeys);

    /// <summary>The tip of a subscriber, which is empty if the vault has nothing yet.</summary>
    public SubscriberTip Of(LedgerId subscriber)
    {
        if (!_subscribers.TryGetValue(subscriber.Value, out var tip))
            _subscribers.Add(subscriber.Value, tip = new SubscriberTip(subscriber, _chunks));
        return tip;
    }

    /// <summary>Adds a subscriber from a checkpoint.</summary>
    public void Load(SavedTip saved) => _subscribers[saved.Subscriber] = SubscriberTip.Load(saved, _chunks);

    /// <summary>Adds a pack that was written after all others.</summary>
    public void Add(PackFooter footer)
    {
        foreach (var piece in footer.Pieces)
            Of(new LedgerId(piece.Subscriber)).Add(piece, footer.WrittenAt, _cuts);
        UnsavedPieces += footer.Pieces.Count;
    }

    /// <summary>Adds pieces from packs that were written after all others, in the order of writing for each subscriber.</summary>
    public void Add(IEnumerable<StoredPiece> pieces)
    {
        foreach (var (pack, piece) in pieces)
        {
            Of(new LedgerId(piece.Subscriber)).Add(piece, pack.Footer.WrittenAt, _cuts);
            UnsavedPieces++;
        }
    }

    /// <inheritdoc cref="ScratchList{T}.Flush"/>
    public void Flush() => _chunks.Flush();

    /// <summary>Deletes the scratch file.</summary>
    public void Dispose() => _chunks.Dispose();
}
