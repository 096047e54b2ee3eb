using System.Text.Json;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Silo.Subscribers;

/// <summary>Looks at many subscribers while the deployment recovers, or releases them.</summary>
/// <remarks>
/// Thread-safe. Who was released says so in the own ledger, so a round that broke off is simply made again, and two at once do the same.
/// </remarks>
internal sealed class RecoveryRound(SubscriberListing subscribers, PimClient client, SubscriberRound round, RegionSet regions)
{
    /// <summary>How many are opened at a time: there is hardly any traffic to go beside, and commits that are under way together share a disk's time.</summary>
    private static readonly RoundPace Pace = new(Parallel: 128, Patience: TimeSpan.FromMinutes(1));

    // What the regions lack themselves may still be brought back, and no release gives it up.
    private static readonly string[] Damaged = [.. new[] { HeldReason.Lost, HeldReason.Corrupt }.Select(reason => JsonNamingPolicy.CamelCase.ConvertName($"{reason}"))];

    private readonly ReleasedPages _released = new();

    /// <summary>Does it for the named ones, or for one page of all.</summary>
    /// <exception cref="InvalidException">The request asks for too many, or for what is no id.</exception>
    /// <exception cref="UnavailableException">Too few regions answered to know who exists.</exception>
    public async Task<RecoveryPage> RunAsync(RecoveryRequest request, CancellationToken cancellationToken)
    {
        if (request.Limit is < 1 or > RecoveryRequest.MaximumLimit || request.Subscribers.Count > RecoveryRequest.MaximumLimit)
            throw new InvalidException(InvalidReason.Limit, $"One request can cover at most {RecoveryRequest.MaximumLimit} subscribers.");
        List<string> ids = [.. request.Subscribers.Select(id => SubscriberId.Parse(id).Value).Distinct()];
        string? after = null;
        if (ids.Count == 0)
        {
            var start = string.IsNullOrEmpty(request.After) ? default(Replication.Stores.BlobKey?) : SubscriberListing.Key(SubscriberId.Parse(request.After).Value);
            var page = await subscribers.ListAsync(start, request.Limit, cancellationToken);
            (ids, after) = ([.. page.Subscribers], page.After);
        }

        var found = await round.AskAsync(
            ids, Pace, (id, stop) => LookAsync(id, request.Release, stop),
            static (id, detail) => new Finding(ImpactSurvey.New(id, AffectedSubscriber.Unknown, [], detail)), cancellationToken);
        var result = new RecoveryPage(
            found.Length,
            found.Count(one => one.IsServed),
            found.Count(one => one.IsReleased),
            found.Count(one => one is { IsServed: false, Affected: null }),
            [.. found.Select(one => one.Affected).OfType<AffectedSubscriber>()],
            after);
        if (request.Subscribers.Count == 0 && regions.Recovery is { } recovery && !WaitsIn(result))
            _released.Add(recovery.Id, request.After, after);
        return result;
    }

    /// <summary>Finds out whether anybody still waits to be released.</summary>
    /// <param name="recovery">In which recovery.</param>
    /// <param name="cancellationToken">Stops it; the next call goes on from there.</param>
    /// <returns>Who, for people; <see langword="null"/> if nobody does.</returns>
    /// <exception cref="UnavailableException">Too few regions answered to know who exists.</exception>
    public async Task<string?> FindHeldAsync(Guid recovery, CancellationToken cancellationToken)
    {
        while (regions.Recovery?.Id == recovery && _released.FindNext(recovery) is { } after)
        {
            var page = await RunAsync(new RecoveryRequest { After = after }, cancellationToken);
            if (WaitsIn(page))
                return $"of the {page.Checked} subscribers after '{after}' only {page.Served} are served.";
        }

        return null;
    }

    // Whom no release can help keeps nobody else from being served.
    private static bool WaitsIn(RecoveryPage page) => page.Waiting > 0 || page.Affected.Any(static one =>
        one.State == AffectedSubscriber.Unknown || (one is { State: AffectedSubscriber.Held, Sequence: > 0 } && !Damaged.Contains(one.Reason)));

    private async Task<Finding> LookAsync(string id, bool releases, CancellationToken cancellationToken)
    {
        var subscriber = client.Subscriber(SubscriberId.Parse(id));
        if (releases)
        {
            try
            {
                await subscriber.ReleaseAsync(cancellationToken);
                return new Finding(null) { IsServed = true, IsReleased = true };
            }
            catch (InvalidException exception) when (exception.Reason == InvalidReason.NotHeld)
            {
                // Served already, or held for what nobody can accept.
            }
        }

        var standing = await subscriber.GetStandingAsync(cancellationToken);
        return standing.Hold switch
        {
            // A creation that broke off was promised to nobody.
            null => new Finding(null) { IsServed = true },

            // Without a sequence, there is no ledger yet: the subscriber is on the way back from the vault.
            { Reason: HeldReason.Recovering, Witnessed: null } or { Reason: HeldReason.Recovering, Sequence: null } => new Finding(null),
            var hold => new Finding(ImpactSurvey.Of(id, hold, [])),
        };
    }

    private sealed record Finding(AffectedSubscriber? Affected)
    {
        public bool IsServed { get; init; }

        public bool IsReleased { get; init; }
    }
}

/// <summary>Up to which subscriber nobody waits to be released any more: whoever has just released a million is not made to wait until they are looked at again.</summary>
/// <remarks>Thread-safe. Who was released stays so, whoever goes through the others meanwhile.</remarks>
internal sealed class ReleasedPages
{
    private readonly Lock _gate = new();
    private Guid _recovery;
    private string? _next = string.Empty;

    /// <summary>Nobody waits on a page.</summary>
    /// <param name="recovery">In which recovery.</param>
    /// <param name="after">The page has everybody above this id; <see langword="null"/> from the beginning.</param>
    /// <param name="next">After whom the next page begins; <see langword="null"/> if this was the last.</param>
    public void Add(Guid recovery, string? after, string? next)
    {
        lock (_gate)
        {
            if (_recovery != recovery)
                (_recovery, _next) = (recovery, string.Empty);
            if (_next is { } reached && string.CompareOrdinal(after ?? string.Empty, reached) <= 0 && (next is null || string.CompareOrdinal(next, reached) > 0))
                _next = next;
        }
    }

    /// <summary>After whom somebody may still wait; <see langword="null"/> if nobody does.</summary>
    public string? FindNext(Guid recovery)
    {
        lock (_gate)
            return _recovery == recovery ? _next : string.Empty;
    }
}
