namespace OrleansPim.Grains.Ledger;

/// <summary>Tracks whether another silo joined or left recently. Until all silos know of the change, two of them may serve one subscriber.</summary>
/// <param name="time">The clock.</param>
/// <remarks>
/// Writes do not depend on this class, because the register fences them (rule B5). But a bounded read from one silo's memory could miss a change that the
/// other silo has just acknowledged. So while the membership settles, a quorum confirms every read. Thread-safe.
/// </remarks>
internal sealed class MembershipWatch(TimeProvider time)
{
    /// <summary>How long the membership settles after a change: twice the default interval at which each silo reads the membership table.</summary>
    public static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(10);

    private const long Never = long.MinValue;

    // Every read checks this field, so it has no lock.
    private long _changedAt = Never;

    /// <summary>Whether another silo's status changed within <see cref="SettlingTime"/>.</summary>
    public bool IsSettling => Volatile.Read(ref _changedAt) is var changedAt and not Never && time.GetElapsedTime(changedAt) < SettlingTime;

    /// <summary>The timestamp of the last change; <see cref="long.MinValue"/> if there was none.</summary>
    public long ChangedAt => Volatile.Read(ref _changedAt);

    /// <summary>Records that another silo's status has changed.</summary>
    public void Notice() => Volatile.Write(ref _changedAt, time.GetTimestamp());
}
