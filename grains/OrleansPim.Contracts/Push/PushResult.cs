namespace OrleansPim.Contracts.Push;

/// <summary>The result of a push registration.</summary>
/// <param name="Refusal">
/// <see langword="null"/> on success; otherwise <see cref="RefusalReason.CollectionMissing"/>, <see cref="RefusalReason.LimitReached"/>, or
/// <see cref="RefusalReason.NotAllowed"/> if the device is signed out.
/// </param>
/// <param name="Until">The time when the registration expires unless it is renewed.</param>
[GenerateSerializer, Immutable, Alias("pim.PushResult")]
public sealed record PushResult([property: Id(0)] RefusalReason? Refusal, [property: Id(1)] DateTimeOffset Until);
