using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Items;

/// <summary>The decision for one change of a request.</summary>
/// <param name="Mutations">The mutations to commit; empty if the change is refused.</param>
/// <param name="Outcome">The result for the caller.</param>
/// <param name="Refusal">Why it is refused.</param>
/// <param name="Existing">For a UID conflict, the name of the conflicting item.</param>
internal readonly record struct Step(IReadOnlyList<Mutation> Mutations, StoredOutcome? Outcome, RefusalReason? Refusal, string? Existing)
{
    /// <summary>The limit that caused the refusal; otherwise <see langword="null"/>.</summary>
    public ReachedLimit? Limit { get; private init; }

    public static Step Refuse(RefusalReason reason, string? existing = null) => new([], null, reason, existing);

    public static Step Refuse(ReachedLimit limit) =>
        Refuse(limit.Kind is LimitKind.Bytes or LimitKind.DeviceBytes ? RefusalReason.QuotaExceeded : RefusalReason.LimitReached) with { Limit = limit };

    public static Step Do(Mutation mutation, bool created, ItemTag? tag = null) => Do([mutation], created, tag);

    public static Step Do(IReadOnlyList<Mutation> mutations, bool created, ItemTag? tag = null) =>
        new(mutations, new StoredOutcome { Created = created, Tag = tag?.ToStored() }, null, null);
}
