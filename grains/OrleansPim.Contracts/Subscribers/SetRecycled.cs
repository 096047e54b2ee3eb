namespace OrleansPim.Contracts.Subscribers;

/// <summary>Sets <see cref="SubscriberInfo.IsRecycled"/>. Only a deleted account can lose its number.</summary>
/// <param name="IsRecycled">The new value.</param>
[GenerateSerializer, Immutable, Alias("pim.SetRecycled")]
public sealed record SetRecycled([property: Id(0)] bool IsRecycled) : AccountChange;
