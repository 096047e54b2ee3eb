using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Keys;

/// <summary>Finds out which packs hold something that no key opens any more.</summary>
internal static class LostKeys
{
    /// <summary>Looks at all that counts.</summary>
    /// <returns>One for each such pack, with those whose keys are lost.</returns>
    /// <exception cref="VaultUnavailableException">The key sheets cannot be read.</exception>
    public static async Task<IReadOnlyList<DamagedPackException>> FindAsync(VaultIndex index, KeyRing keys, CancellationToken cancellationToken)
    {
        var lost = new HashSet<(string Subscriber, string Key)>();
        var pieces = index.Subscribers.Values.SelectMany(PiecesOf).Where(stored => stored.Piece.Key is not null).ToList();
        foreach (var (subscriber, key) in pieces.Select(stored => (stored.Piece.Subscriber, stored.Piece.Key!)).Distinct())
        {
            if (await keys.FindAsync(subscriber, key, cancellationToken) is null)
                lost.Add((subscriber, key));
        }

        return [.. pieces.Where(stored => lost.Contains((stored.Piece.Subscriber, stored.Piece.Key!)))
            .GroupBy(stored => stored.Pack.Name, stored => stored.Piece.Subscriber)
            .Select(pack => Describe(pack.Key, pack))];
    }

    /// <summary>Describes a pack that needs the lost keys of some subscribers.</summary>
    public static DamagedPackException Describe(PackName pack, IEnumerable<string> subscribers) =>
        new(pack.ToString(), "no intact key sheet has the keys of some of its subscribers", [.. subscribers.Distinct(StringComparer.Ordinal)]);

    private static IEnumerable<StoredPiece> PiecesOf(VaultHistory history) =>
        history.Pieces.Concat(history.Others).Concat(history.Forks).Concat(history.Content.Values).Concat(history.Former is { } former ? PiecesOf(former) : []);
}
