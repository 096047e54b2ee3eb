using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Pages;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Desk.Frame;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers.Search;

namespace OrleansPim.Silo.Desk.Customers;

/// <summary>The support desk's customer search.</summary>
internal static class CustomerSearch
{
    /// <summary>The maximum number of results.</summary>
    public const int MaximumShown = 25;

    public static async Task<IResult> ShowAsync(DeskVisit visit, SubscriberSearch search, AccountLimit limit)
    {
        var (text, words) = (visit.Query("q"), visit.WordsFor(null));
        var found = text.Length == 0 ? null : await FindAsync(search, text, visit.Stop);
        var query = new SearchQuery(text);
        var hasWholeMatch = found is not null && found.Subscribers.Any(match => query.Identifies(match.Id, match.Profile));

        // The only match of an incomplete search may be another customer with the same name.
        if (hasWholeMatch && found is { Subscribers: [var one], IsComplete: true })
            return new SeeOther(Customer.PathOf(one.Id));
        var helped = found is null ? await CountAsync(visit, limit, words.Now) : null;
        var searched = new Searched(text, found, helped, limit.Maximum, search.TimeLeft, search.Total) { HasWholeMatch = hasWholeMatch };
        return new PageResult(typeof(SearchPage), words, visit, searched);
    }

    private static async Task<SearchResult> FindAsync(SubscriberSearch search, string text, CancellationToken cancellationToken)
    {
        try
        {
            return await search.FindAsync(text, MaximumShown, cancellationToken);
        }
        catch (InvalidException)
        {
            // No customer can match: the text has no letter or digit, or is too long.
            return new SearchResult([], HasMore: false, IsComplete: true, Searched: 0);
        }
    }

    private static async Task<int?> CountAsync(DeskVisit visit, AccountLimit limit, DateTimeOffset now)
    {
        try
        {
            var caller = Caller.Of(visit.Http);
            if (!AccountLimit.IsFor(caller.Role))
                return null;

            // The limit applies only while an owner could approve an action beyond it.
            var operators = await visit.Get<OperatorStore>().GetAsync(visit.Stop);
            if (!operators.HasApprover(caller.Name, now))
                return null;
            return await limit.CountAsync(caller, now, visit.Stop);
        }
        catch (ReplicationException)
        {
            // The page omits the count. The limit is still checked for each action.
            return null;
        }
    }
}

/// <summary>What the search shows.</summary>
/// <param name="Text">The search text.</param>
/// <param name="Found">The matches; <see langword="null"/> if the text is empty.</param>
/// <param name="Helped">The number of accounts that the operator acted on in the last hour; <see langword="null"/> if it is not shown.</param>
/// <param name="Limit">The hourly limit on that number.</param>
/// <param name="TimeLeft">The time until all customers can be searched; <see langword="null"/> if it is unknown.</param>
/// <param name="Total">About how many customers there are; <see langword="null"/> if that is unknown.</param>
internal sealed record Searched(string Text, SearchResult? Found, int? Helped, int Limit, TimeSpan? TimeLeft, long? Total)
{
    /// <summary>Whether the text identifies one of the matches. Otherwise they are only similar.</summary>
    public bool HasWholeMatch { get; init; }
}
