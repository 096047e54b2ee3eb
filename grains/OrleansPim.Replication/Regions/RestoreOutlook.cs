using OrleansPim.Replication.Regions.Wire;

namespace OrleansPim.Replication.Regions;

/// <summary>The progress of a full restore beyond <see cref="ClusterRecovery.Back"/>, for display only.</summary>
/// <param name="Complete">The number of subscribers whose history and photos are restored.</param>
/// <param name="ServedAt">When all subscribers are expected to be served; <see langword="null"/> if that is unknown, or if they are.</param>
/// <param name="CompleteAt">When the restore is expected to end; <see langword="null"/> if that is unknown.</param>
/// <param name="UnfinishedShards">The shards that have not finished the current phase; empty for a restore without shards.</param>
/// <param name="ReportedAt">When a restoring process last reported.</param>
internal sealed record RestoreOutlook(long Complete, DateTimeOffset? ServedAt, DateTimeOffset? CompleteAt, string UnfinishedShards, DateTimeOffset ReportedAt)
{
    public static RestoreOutlook Read(RestoreOutlookMessage message) => new(
        message.Complete, TimeOf(message.ServedUnixMs), TimeOf(message.CompleteUnixMs), message.UnfinishedShards, TimeOf(message.ReportedUnixMs) ?? default);

    public RestoreOutlookMessage ToMessage() => new()
    {
        Complete = Complete,
        ServedUnixMs = ServedAt?.ToUnixTimeMilliseconds() ?? 0,
        CompleteUnixMs = CompleteAt?.ToUnixTimeMilliseconds() ?? 0,
        UnfinishedShards = UnfinishedShards,
        ReportedUnixMs = ReportedAt.ToUnixTimeMilliseconds(),
    };

    private static DateTimeOffset? TimeOf(long milliseconds) =>
        milliseconds > 0 && milliseconds <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds) : null;
}
