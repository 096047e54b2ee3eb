using OrleansPim.Contracts.History;

namespace OrleansPim.Client;

/// <summary>What undoing mass deletions would bring back: the items that are missing now.</summary>
/// <param name="Deletions">The mass deletions, oldest first.</param>
/// <param name="Counts">What would come back; empty if nothing is missing.</param>
/// <param name="At">When the first of the missing items was deleted.</param>
public sealed record MassDeletionOffer(IReadOnlyList<MassDeletion> Deletions, IReadOnlyList<ChangeCount> Counts, DateTimeOffset At)
{
    /// <summary>How many items would come back, not counting collections.</summary>
    public int Items => Counts.Where(count => count.Kind != ItemKind.Collection).Sum(count => count.Count);
}
