namespace OrleansPim.Contracts.Changes;

/// <summary>A limit that a change would exceed.</summary>
/// <param name="Kind">The kind of limit.</param>
/// <param name="Present">The current usage, without the change.</param>
/// <param name="Maximum">The maximum usage.</param>
[GenerateSerializer, Immutable, Alias("pim.ReachedLimit")]
public sealed record ReachedLimit([property: Id(0)] LimitKind Kind, [property: Id(1)] long Present, [property: Id(2)] long Maximum);
