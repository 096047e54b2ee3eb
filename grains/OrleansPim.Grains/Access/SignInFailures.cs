using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Counts failed sign-ins in memory, and occasionally commits the counts in the background.</summary>
/// <remarks>
/// Strangers can send wrong passwords, so these cause at most one entry per hour, and a single typo causes none. Uncommitted counts are lost with the
/// activation, so a signed-out device's first attempt in an hour is committed immediately. Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class SignInFailures(SubscriberLedger subscriber, SubscriberChanges changes)
{
    /// <summary>The minimum number of uncommitted failures for an entry.</summary>
    public const int WorthAnEntry = 3;

    /// <summary>The maximum number of counts that are kept. There is one count per hour and device.</summary>
    public const int Remembered = 24;

    /// <summary>The minimum time between two entries.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    /// <summary>How long a count is kept.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromDays(30);

    private List<StoredFailures> _counts = [];
    private int _unwritten;
    private long _tried;

    /// <summary>Records a failed sign-in.</summary>
    public void Note(SubscriberState state, string? password)
    {
        var now = subscriber.Settings.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var latest = new StoredFailures { AtUnixMs = now, Device = AppPassword.Find(state.Access().SignedOut.Select(one => one.Device), password)?.Id ?? string.Empty };
        latest.Count = 1 + (Merge(state).Find(count => Key(count) == Key(latest))?.Count ?? 0);
        _counts.Add(latest);
        _counts = Merge(state);
        if (!IsFirstOfDevice(latest))
        {
            _unwritten = Math.Min(_unwritten + 1, WorthAnEntry);
            var written = state.Access().Failures.FirstOrDefault(count => !IsFirstOfDevice(count))?.AtUnixMs ?? 0;
            if (_unwritten < WorthAnEntry || now - Math.Max(_tried, written) < Interval.TotalMilliseconds)
                return;
            (_tried, _unwritten) = (now, 0);
        }

        changes.RunInBackground(DeviceId.Administration, (current, _) => Decide(current));
    }

    /// <summary>The stored and in-memory counts, merged, newest first.</summary>
    public IReadOnlyList<FailedSignIns> List(SubscriberState state) =>
        [.. Merge(state).Select(count => new FailedSignIns(StateViews.ToTime(count.AtUnixMs), count.Count, count.Device.Length > 0 ? new DeviceId(count.Device) : null))];

    private static bool IsFirstOfDevice(StoredFailures count) => count is { Count: 1, Device.Length: > 0 };

    private static (long Hour, string Device) Key(StoredFailures count) => (count.AtUnixMs / (long)Interval.TotalMilliseconds, count.Device);

    // An in-memory count includes the stored count of its hour. Taking the maximum is therefore correct whether or not an entry has committed.
    private List<StoredFailures> Merge(SubscriberState state)
    {
        var earliest = (subscriber.Settings.Time.GetUtcNow() - Retention).ToUnixTimeMilliseconds();
        return [.. _counts.Concat(state.Access().Failures).Where(count => count.AtUnixMs >= earliest).GroupBy(Key)
            .Select(same => same.MaxBy(count => count.Count)!).OrderByDescending(count => count.AtUnixMs).Take(Remembered)];
    }

    private Decision<bool> Decide(SubscriberState state) => AccessEntry.Commit(state, true, access =>
    {
        access.Failures.Clear();
        access.Failures.AddRange(Merge(state));
    });
}
