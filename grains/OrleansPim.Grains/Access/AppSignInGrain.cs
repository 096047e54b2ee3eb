using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Access;

/// <summary>Keeps the links of allowed sign-ins in memory. A poll stores nothing, so only signed-in subscribers can fill it, each with a few links.</summary>
internal sealed class AppSignInGrain(LedgerSettings settings) : Grain, IAppSignInGrain
{
    /// <summary>The most links of one grain.</summary>
    private const int MaximumLinks = 10_000;

    private readonly Dictionary<Guid, OneTimeLink> _links = [];

    public Task<bool> GrantAsync(Guid signIn, OneTimeLink link, CancellationToken cancellationToken)
    {
        var now = settings.Time.GetUtcNow();
        if (_links.TryGetValue(signIn, out var earlier) && earlier.Subscriber != link.Subscriber)
            return Task.FromResult(false);

        // The subscriber's ledger keeps no more links either.
        var replaced = _links.Where(one => one.Value.Subscriber == link.Subscriber).OrderBy(one => one.Value.Until).SkipLast(LinkDecider.MaximumLinks - 1);
        foreach (var (id, _) in _links.Where(one => one.Value.Until <= now).Concat(replaced).ToList())
            _links.Remove(id);
        if (_links.Count >= MaximumLinks)
            throw new UnavailableException("Too many apps are signing in.");
        _links[signIn] = link;
        DelayDeactivation(LinkRequest.DefaultLifetime);
        return Task.FromResult(true);
    }

    public Task<OneTimeLink?> FindAsync(Guid signIn, CancellationToken cancellationToken) =>
        Task.FromResult(_links.TryGetValue(signIn, out var link) && link.Until > settings.Time.GetUtcNow() ? link : null);
}
