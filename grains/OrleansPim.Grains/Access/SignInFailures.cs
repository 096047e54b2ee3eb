using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Counts wrong passwords in memory, and writes the counts down now and then, beside the answer.</summary>
/// <remarks>
/// Anybody can send wrong passwords, so they cause at most one entry in an hour, and a single typing error causes none. Unwritten counts end with the
/// activation. A signed-out device's first attempt in an hour is therefore written at once. Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class SignInFailures(SubscriberLedger subscriber, SubscriberChanges changes)
{
    /// <summary>So many that are not written down yet are worth an entry.</summary>
    public const int WorthAnEntry = 3;

    /// <summary>The most counts that are kept.</summary>
    public const int Remembered = 24;

    /// <summary>The least time between two entries.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    /// <summary>How long a count is kept.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromDays(30);

    private List<StoredFailures> _counts = [];
    private int _unwritten;
    private long _tried;

    /// <summary>Somebody has shown what opens nothing.</summary>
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

    /// <summary>What the ledger and this memory know, newest first.</summary>
    public IReadOnlyList<FailedSignIns> List(SubscriberState state) =>
        [.. Merge(state).Select(count => new FailedSignIns(StateViews.ToTime(count.AtUnixMs), count.Count, count.Device.Length > 0 ? new DeviceId(count.Device) : null))];

    private static bool IsFirstOfDevice(StoredFailures count) => count is { Count: 1, Device.Length: > 0 };

    private static (long Hour, string Device) Key(StoredFailures count) => (count.AtUnixMs / (long)Interval.TotalMilliseconds, count.Device);

    // A count in memory includes what was stored of its hour, so nothing is counted twice, whatever became of an entry.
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
