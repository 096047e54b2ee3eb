using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>What the stores have accepted of one register.</summary>
/// <param name="stores">Those that answered, each with <see langword="null"/> where it holds no good record. One that did not answer is never behind.</param>
internal sealed class AcceptedValues(IReadOnlyDictionary<Region, AcceptedAt?> stores)
{
    /// <summary>The highest of them; <see langword="null"/> if no store holds a good record.</summary>
    public AcceptedAt? Newest { get; } = stores.Values.Max();

    /// <summary>Whether any store holds a value: otherwise there is nothing to bring to the others.</summary>
    public bool HaveValue => Newest is { Version: > 0 };

    /// <summary>Whether all of them hold the same.</summary>
    public bool AreEqual => stores.Values.Distinct().Count() <= 1;

    /// <summary>Those whose blob is no record.</summary>
    public IReadOnlyCollection<Region> Damaged { get; init; } = [];

    /// <summary>Those that were rebuilt when nobody could tell what they had held.</summary>
    public IReadOnlyCollection<Region> Undecided { get; init; } = [];

    /// <summary>Whether a store's record can be neither read nor replaced, for example because it is in an offline tier.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>Those that hold the newest, and those that do not.</summary>
    public ILookup<bool, Region> ByWhetherBehind => stores.ToLookup(store => store.Value is not { } at || at < Newest, store => store.Key);

    /// <summary>Whether a store holds a value at least as new as this one.</summary>
    public bool Has(Region region, AcceptedAt value) => stores.TryGetValue(region, out var at) && at >= value;

    /// <summary>Whether nothing was brought to any of them since.</summary>
    /// <remarks>A lane that makes a blank of a hole has brought nothing yet, and may rest then.</remarks>
    public bool IsAsIn(AcceptedValues before) => stores.All(store => before.Of(store.Key) == (store.Value ?? AcceptedAt.Nothing));

    private AcceptedAt Of(Region region) => stores.GetValueOrDefault(region) ?? AcceptedAt.Nothing;
}
