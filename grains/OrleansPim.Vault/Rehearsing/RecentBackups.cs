using OrleansPim.Vault.Packs;

namespace OrleansPim.Vault.Rehearsing;

/// <summary>A sample of the subscribers backed up since the last restore test. They are tested out of turn, to find a faulty writer at once.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class RecentBackups
{
    /// <summary>The most subscribers whose history began or ended, which changes their keys.</summary>
    private const int MaximumNew = 8;

    /// <summary>The most other subscribers with new content, and the most with only new entries.</summary>
    private const int MaximumChanged = 1;

    private readonly List<string> _new = [], _withContent = [], _changed = [];

    /// <summary>Takes the subscribers of a new pack. They displace earlier ones.</summary>
    public void Add(Pack pack)
    {
        foreach (var piece in pack.Footer.Pieces.Where(piece => piece.Kind != PieceKind.Fork))
        {
            var (sample, maximum) = piece switch
            {
                { Kind: PieceKind.Content } => (_withContent, MaximumChanged),
                { Kind: PieceKind.Entries, First: > 1 } => (_changed, MaximumChanged),
                _ => (_new, MaximumNew),
            };
            sample.Remove(piece.Subscriber);
            sample.Add(piece.Subscriber);
            if (sample.Count > maximum)
                sample.RemoveAt(0);
        }
    }

    /// <summary>The sample.</summary>
    public IReadOnlyList<string> Subscribers => [.. _new.Concat(_withContent).Concat(_changed).Distinct(StringComparer.Ordinal)];

    /// <summary>Removes a subscriber that was tested.</summary>
    public void Remove(string subscriber)
    {
        _new.Remove(subscriber);
        _withContent.Remove(subscriber);
        _changed.Remove(subscriber);
    }
}
