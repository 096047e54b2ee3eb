using OrleansPim.Vault.Packs;

namespace OrleansPim.Vault.Pruning;

/// <summary>The packs that a pruning deletes, and in which order (P4). Immutable.</summary>
internal sealed class PackPlan
{
    private readonly Dictionary<PackName, HashSet<PackName>> _overruled;
    private readonly HashSet<PackName> _names = [];

    // A pack stays as long as a pack that it overrules does. Those are earlier, so one pass decides.
    private PackPlan(IEnumerable<Pack> candidates, Dictionary<PackName, HashSet<PackName>> overruled)
    {
        _overruled = overruled;
        Going = [.. candidates.Where(pack => OverruledBy(pack).All(_names.Contains) && _names.Add(pack.Name))];
    }

    /// <summary>The packs to delete, in the order of their names.</summary>
    public IReadOnlyList<Pack> Going { get; }

    /// <summary>Chooses among the old packs, from their footers alone.</summary>
    /// <inheritdoc cref="PruningSource.ReadAsync"/>
    public static async Task<PackPlan> ComputeAsync(PackSurvey survey, PruningSource source, CancellationToken cancellationToken)
    {
        // P1: the newest pack stays.
        var (staying, overruled) = (new HashSet<PackName> { survey.Newest!.Name }, new Dictionary<PackName, HashSet<PackName>>());
        await foreach (var partial in source.ReadAsync(readsStates: false, cancellationToken).SelectMany(range => range))
        {
            var subscriber = partial.DependsOnLaterEntries(source.IsLive) ? await source.CompleteAsync(partial, cancellationToken) : partial;
            staying.UnionWith(subscriber.Old.Where(MustStay(subscriber, source)).Select(stored => stored.Pack.Name));
            foreach (var later in subscriber.Old.Where(stored => stored.Piece.Kind is PieceKind.Accepted or PieceKind.Ended or PieceKind.State))
            {
                foreach (var earlier in subscriber.Old.Where(stored => stored.Pack.Name.CompareTo(later.Pack.Name) < 0 && Overrules(later.Piece, stored.Piece)))
                    (overruled[later.Pack.Name] = overruled.GetValueOrDefault(later.Pack.Name) ?? []).Add(earlier.Pack.Name);
            }
        }

        return new PackPlan(survey.Old.Where(pack => !staying.Contains(pack.Name)), overruled);
    }

    /// <summary>Whether a piece is in one of the packs.</summary>
    public bool Contains(StoredPiece stored) => _names.Contains(stored.Pack.Name);

    /// <summary>The packs that must be gone before a pack is deleted, because pieces in them would count again without it.</summary>
    public IReadOnlyCollection<PackName> OverruledBy(Pack pack) => _overruled.GetValueOrDefault(pack.Name) ?? [];

    /// <summary>The plan without some packs, and without those that overrule them.</summary>
    public PackPlan Without(Func<Pack, bool> stays) => new(Going.Where(pack => !stays(pack)), _overruled);

    private static Func<StoredPiece, bool> MustStay(OldHistory subscriber, PruningSource source)
    {
        if (subscriber.History.IsEnded)
            return static _ => false;

        // P2: an uncertain history keeps all its packs.
        if (!subscriber.IsCertain)
            return static _ => true;

        // P6: only the piece that ends an account marks its key for erasure. It is not written again once a new account has the id, so its pack stays.
        return stored => stored.Piece is { Kind: PieceKind.Ended, Key: { } key } && subscriber.History.EndedKeys.Contains(key) && source.IsLive(key);
    }

    // A state after an end begins a new account with the same id. Without that state, the earlier end would outrank the new account's end, whose sequence
    // may be lower.
    private static bool Overrules(PackPiece later, PackPiece earlier) =>
        later.Kind == PieceKind.State ? earlier.Kind == PieceKind.Ended : earlier.Kind != PieceKind.Content;
}
