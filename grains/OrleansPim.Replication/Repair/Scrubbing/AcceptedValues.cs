using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>The accepted ballot and version of one register in each store.</summary>
/// <param name="stores">The stores that answered, with <see langword="null"/> for no valid record. A store that did not answer never counts as behind.</param>
internal sealed class AcceptedValues(IReadOnlyDictionary<Region, AcceptedAt?> stores)
{
    /// <summary>The highest accepted value; <see langword="null"/> if no store has a valid record.</summary>
    public AcceptedAt? Newest { get; } = stores.Values.Max();

    /// <summary>Whether any store has a value. Otherwise there is nothing to copy.</summary>
    public bool HaveValue => Newest is { Version: > 0 };

    /// <summary>Whether all stores have accepted the same value.</summary>
    public bool AreEqual => stores.Values.Distinct().Count() <= 1;

    /// <summary>The stores whose blob is not a valid record.</summary>
    public IReadOnlyCollection<Region> Damaged { get; init; } = [];

    /// <summary>The stores in which a rebuild marked the register as undecided.</summary>
    public IReadOnlyCollection<Region> Undecided { get; init; } = [];

    /// <summary>Whether a store's record can be neither read nor replaced, for example because it is in an offline tier.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>The stores, grouped by whether they lack the newest value.</summary>
    public ILookup<bool, Region> ByWhetherBehind => stores.ToLookup(store => store.Value is not { } at || at < Newest, store => store.Key);

    /// <summary>Whether a store holds a value at least as new as this one.</summary>
    public bool Has(Region region, AcceptedAt value) => stores.TryGetValue(region, out var at) && at >= value;

    /// <summary>Whether no store's value has changed since an earlier read.</summary>
    /// <remarks>A hole that became a blank is no progress: the lane has delivered no value yet, and may now be idle.</remarks>
    public bool IsAsIn(AcceptedValues before) => stores.All(store => before.Of(store.Key) == (store.Value ?? AcceptedAt.Nothing));

    private AcceptedAt Of(Region region) => stores.GetValueOrDefault(region) ?? AcceptedAt.Nothing;
}
