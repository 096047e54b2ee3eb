using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Pages;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Desk.Frame;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers.Search;

namespace OrleansPim.Silo.Desk.Customers;

/// <summary>Finds who is calling.</summary>
internal static class CustomerSearch
{
    /// <summary>How many are listed.</summary>
    public const int MaximumShown = 25;

    public static async Task<IResult> ShowAsync(DeskVisit visit, SubscriberSearch search, AccountLimit limit)
    {
        var (text, words) = (visit.Query("q"), visit.WordsFor(null));
        var found = text.Length == 0 ? null : await FindAsync(search, text, visit.Stop);

        // While not everybody was searched, the only one may be a namesake.
        if (found is { Subscribers: [var one], IsComplete: true })
            return new SeeOther(Customer.PathOf(one.Id));
        var helped = found is null ? await CountAsync(visit, limit, words.Now) : null;
        return new PageResult(typeof(SearchPage), words, visit, new Searched(text, found, helped, limit.Maximum));
    }

    private static async Task<SearchResult> FindAsync(SubscriberSearch search, string text, CancellationToken cancellationToken)
    {
        try
        {
            return await search.FindAsync(text, MaximumShown, cancellationToken);
        }
        catch (InvalidException)
        {
            // Nobody is called so: it has no letter and no digit, or is longer than any name.
            return new SearchResult([], HasMore: false, IsComplete: true, Searched: 0);
        }
    }

    private static async Task<int?> CountAsync(DeskVisit visit, AccountLimit limit, DateTimeOffset now)
    {
        try
        {
            return Caller.Of(visit.Http) is var caller && AccountLimit.IsFor(caller.Role) ? await limit.CountAsync(caller, now, visit.Stop) : null;
        }
        catch (ReplicationException)
        {
            // The page does without the figure; each order is counted by itself.
            return null;
        }
    }
}

/// <summary>What the search shows.</summary>
/// <param name="Text">What was typed.</param>
/// <param name="Found">Who fits; <see langword="null"/> if nothing was typed.</param>
/// <param name="Helped">How many the reader helped within the hour; <see langword="null"/> if it is not shown.</param>
/// <param name="Limit">How many that may be.</param>
internal sealed record Searched(string Text, SearchResult? Found, int? Helped, int Limit);
