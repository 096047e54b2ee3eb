using OrleansPim.Contracts.History;

namespace OrleansPim.Client;

/// <summary>The currently missing items that undoing mass deletions would restore.</summary>
/// <param name="Deletions">The mass deletions, oldest first.</param>
/// <param name="Counts">The counts of what would be restored. Empty if nothing is missing.</param>
/// <param name="At">The time the first missing item was deleted.</param>
public sealed record MassDeletionOffer(IReadOnlyList<MassDeletion> Deletions, IReadOnlyList<ChangeCount> Counts, DateTimeOffset At)
{
    /// <summary>Gets the number of items that would be restored, excluding collections.</summary>
    public int Items => Counts.Where(count => count.Kind != ItemKind.Collection).Sum(count => count.Count);
}
