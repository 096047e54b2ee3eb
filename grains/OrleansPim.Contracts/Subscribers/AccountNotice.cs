namespace OrleansPim.Contracts.Subscribers;

/// <summary>Something of which the subscriber is told once, by mail or in the calendar.</summary>
/// <param name="Kind">What has happened.</param>
/// <param name="At">When it happened.</param>
[GenerateSerializer, Immutable, Alias("pim.AccountNotice")]
public sealed record AccountNotice([property: Id(0)] NoticeKind Kind, [property: Id(1)] DateTimeOffset At)
{
    /// <summary>The part of the quota from which the storage is almost full, in percent.</summary>
    public const int AlmostFullPercent = 90;
}
