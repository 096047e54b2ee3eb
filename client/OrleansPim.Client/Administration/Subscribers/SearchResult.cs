namespace OrleansPim.Client.Administration;

/// <summary>The result of a subscriber search.</summary>
/// <param name="Subscribers">The matches: the exact id first, then whole-word matches, then the rest. Each group is ordered by id.</param>
/// <param name="HasMore">Whether there are more matches than were returned.</param>
/// <param name="IsComplete">Whether all subscribers were searched. If not, there may be other matches: retry shortly.</param>
/// <param name="Searched">The number of subscribers searched.</param>
public sealed record SearchResult(IReadOnlyList<FoundSubscriber> Subscribers, bool HasMore, bool IsComplete, long Searched)
{
    /// <summary>The default number of results.</summary>
    public const int DefaultLimit = 20;

    /// <summary>The maximum number of results.</summary>
    public const int MaximumLimit = 100;
}
