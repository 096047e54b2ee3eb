using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.State;
using OrleansPim.Silo.Monitoring.Capacity;

namespace OrleansPim.Silo.Subscribers.Search;

/// <summary>Finds subscribers by id, name, phone number or e-mail address.</summary>
/// <remarks>Thread-safe. The index only supplies candidates. The details of each result come from the subscriber's grain.</remarks>
internal sealed class SubscriberSearch(
    SubscriberIndex index, ProfileSource profiles, PimClient client, SubscriberRound round, TimeProvider time, CensusTaker? census = null)
{
    /// <summary>How long a search waits for the index, and for each subscriber.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <inheritdoc cref="SubscriberIndex.Progress"/>
    public IndexProgress Progress => new(index.Progress);

    /// <summary>The time until the running update of the index ends; <see langword="null"/> if none runs, or the time is unknown.</summary>
    public TimeSpan? TimeLeft => index.EstimateTimeLeft(census?.Report?.Subscribers);

    /// <summary>About how many subscribers there are; <see langword="null"/> before the first census.</summary>
    public long? Total => census?.Report?.Subscribers;

    /// <summary>Searches.</summary>
    /// <param name="text">The search text.</param>
    /// <param name="limit">1 to <see cref="SearchResult.MaximumLimit"/>.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="InvalidException">The text has no letter and no digit, or it or the limit is out of range.</exception>
    public async Task<SearchResult> FindAsync(string text, int limit, CancellationToken cancellationToken)
    {
        if (limit is < 1 or > SearchResult.MaximumLimit)
            throw new InvalidException(InvalidReason.Limit, $"limit must be 1 to {SearchResult.MaximumLimit}.");
        if (text.Length > SubscriberProfile.MaximumLength || new SearchQuery(text) is not { IsEmpty: false } query)
            throw new InvalidException(InvalidReason.Limit, $"Search for an id, a name, a phone number or an e-mail address of at most {SubscriberProfile.MaximumLength} characters.");
        var (view, isComplete) = await FollowAsync(cancellationToken);

        // An exact id or number is found even while the index is empty.
        var holders = await FindHoldersAsync(query, cancellationToken);
        List<string> proposed = [.. holders.Select(holder => holder.Id).OfType<string>().Union(view.Find(query, limit + 1))];
        List<string> ids = SubscriberId.TryParse(text.Trim().ToLowerInvariant(), out var exact) ? [.. proposed.Prepend(exact.Value).Distinct()] : proposed;
        var looks = await round.AskAsync<(FoundSubscriber? Found, bool IsSure)>(
            ids,
            new RoundPace(ids.Count + 1, 2 * Patience),
            async (id, stop) => (await LookAsync(id, stop), true),
            (id, _) => proposed.Contains(id) ? (new FoundSubscriber(id, SubscriberProfile.Empty, IsDeleted: false, IsHeld: true), true) : (null, false),
            cancellationToken);
        List<FoundSubscriber> found = [.. looks.Select(look => look.Found).OfType<FoundSubscriber>().Where(one => one.IsHeld || Matches(query, one))];
        var isSure = looks.All(look => look.IsSure) && holders.All(holder => holder.IsSure);
        return new SearchResult([.. found.Take(limit)], proposed.Count > limit || found.Count > limit, isComplete && isSure, view.Count);
    }

    /// <summary>Reads the name, address and phone that a deleted account had.</summary>
    /// <exception cref="UnavailableException">They cannot be read now.</exception>
    public async Task<SubscriberProfile> ReadFormerProfileAsync(SubscriberInfo deleted, CancellationToken cancellationToken)
    {
        var (_, copy) = await profiles.ReadCopyAsync(deleted.Id.Value, cancellationToken);
        return FormerProfileOf(deleted, copy);
    }

    private static bool Matches(SearchQuery query, FoundSubscriber found)
    {
        SubscriberProfile[] profiles = [found.Profile, found.Profile with { Phone = found.OtherNumber }];
        return profiles.Any(profile => query.Judge(IndexEntry.Of(found.Id, profile)) != SearchFit.None);
    }

    private static FoundSubscriber Describe(SubscriberInfo account, SubscriberProfile profile)
    {
        var phone = AccountPhone.Of(account) with { Written = profile.Phone };
        return new FoundSubscriber(account.Id.Value, profile with { Phone = phone.Shown }, account.DeletedAt is not null, IsHeld: false)
        {
            OtherNumber = phone.Other,
        };
    }

    private SubscriberProfile FormerProfileOf(SubscriberInfo deleted, ProfileCopy? copy)
    {
        if (copy?.Deleted is not { } former || deleted.DeletedAt + ErasedAccounts.Grace <= time.GetUtcNow())
            return SubscriberProfile.Empty;

        // The number has a new holder, who may also have got the address.
        return deleted.IsRecycled ? new SubscriberProfile { Name = former.Name } : former;
    }

    // The index has only the profiles, which may lack the account's number.
    private Task<(string? Id, bool IsSure)[]> FindHoldersAsync(SearchQuery query, CancellationToken cancellationToken) =>
        round.AskAsync<(string? Id, bool IsSure)>(
            query.ListNumbers(),
            new RoundPace(Parallel: 2, 2 * Patience),
            async (number, stop) => ((await client.FindByNumberAsync(SubscriberId.Parse(number), stop))?.Id.Value, true),
            static (_, _) => (null, false),
            cancellationToken);

    private async Task<(IndexView View, bool IsComplete)> FollowAsync(CancellationToken cancellationToken)
    {
        var asked = time.GetTimestamp();
        var age = index.MaximumAge;

        // The next refresh starts while the index is still fresh enough, so that frequent searches do not wait.
        index.Begin(asked - (age / 3));
        if (!(index.View.WholeAt >= asked - age))
        {
            using var patience = new CancellationTokenSource(Patience, time);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
            try
            {
                await index.FollowAsync(asked - (age / 3), stop.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                // The current index is searched, and the result is marked as incomplete.
            }
        }

        var view = index.View;
        return (view, view.WholeAt >= asked - age);
    }

    private async Task<FoundSubscriber?> LookAsync(string id, CancellationToken cancellationToken)
    {
        var (exists, copy) = await profiles.ReadCopyAsync(id, cancellationToken);
        if (!exists)
            return null;
        try
        {
            var info = await client.Operator.Subscriber(SubscriberId.Parse(id)).GetInfoAsync(ReadConsistency.Bounded, cancellationToken)
                .WaitAsync(Patience, time, cancellationToken);
            if (info.DeletedAt is not null)
                return Describe(info, FormerProfileOf(info, copy));
            return Describe(info, info.Profile ?? copy?.Profile ?? SubscriberProfile.Empty);
        }
        catch (Exception exception) when (exception is PimException or TimeoutException)
        {
            return new FoundSubscriber(id, copy?.Profile ?? SubscriberProfile.Empty, IsDeleted: false, IsHeld: true);
        }
    }
}
