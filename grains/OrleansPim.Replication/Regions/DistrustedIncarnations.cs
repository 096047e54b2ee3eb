namespace OrleansPim.Replication.Regions;

/// <summary>The incarnations of one store that this process no longer trusts, shared by all its views of that store.</summary>
/// <remarks>
/// An incarnation is recorded even if no view knows it yet, because its admission may become known later. Thread-safe. Standings change only under
/// <see cref="Gate"/>, so an incarnation cannot get a vote while it is being distrusted.
/// </remarks>
internal sealed class DistrustedIncarnations
{
    private readonly Dictionary<StoreIncarnation, string> _reasons = [];
    private readonly HashSet<StoreIncarnation> _goneBack = [];
    private readonly List<Region> _views = [];

    /// <summary>Held while a standing changes.</summary>
    public Lock Gate { get; } = new();

    /// <summary>Registers a view of the store, so that its standing is kept up to date.</summary>
    public void Join(Region view)
    {
        lock (Gate)
            _views.Add(view);
    }

    /// <summary>Whether an incarnation is distrusted.</summary>
    public bool Contains(StoreIncarnation incarnation)
    {
        lock (Gate)
            return _reasons.ContainsKey(incarnation);
    }

    /// <summary>Whether a rollback of an incarnation was detected. Other processes must be informed of that.</summary>
    public bool HasGoneBack(StoreIncarnation incarnation)
    {
        lock (Gate)
            return _goneBack.Contains(incarnation);
    }

    /// <summary>Distrusts an incarnation, and records that it was rolled back.</summary>
    public void AddGoneBack(StoreIncarnation incarnation, string reason)
    {
        lock (Gate)
        {
            _goneBack.Add(incarnation);
            Add(incarnation, reason);
        }
    }

    /// <summary>Distrusts an incarnation that has lost data. It loses its vote in every view at once.</summary>
    public void Add(StoreIncarnation incarnation, string reason)
    {
        lock (Gate)
        {
            _reasons.TryAdd(incarnation, reason);
            foreach (var view in _views)
                view.Correct();
        }
    }

    /// <summary>Returns the standing, quarantined if it votes under a distrusted incarnation. Call it under <see cref="Gate"/>.</summary>
    public RegionStanding Correct(RegionStanding standing) => standing.HasVote && _reasons.TryGetValue(standing.Incarnation, out var reason)
        ? standing with { HasVote = false, IsQuarantined = true, Reason = reason }
        : standing;
}
