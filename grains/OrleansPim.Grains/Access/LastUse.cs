using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Access;

/// <summary>Records the use of a device that only reads: in the subscriber's next commit, or else in a commit of its own once a day.</summary>
/// <remarks>
/// <para>
/// The use is recorded as an empty entry with the device as its author, because every version updates an author's time of last use
/// (<see cref="EntryTransition"/>). A login has three cases, depending on the age of the stored time:
/// </para>
/// <para>1. Less than <see cref="JoinInterval"/>: nothing happens.</para>
/// <para>2. At least that: the silo notes the login, and the next commit includes an entry with the login's time.</para>
/// <para>
/// 3. At least <see cref="Interval"/>: the entry is committed in the background, and after a failure again with a login an hour later. This case depends only
/// on the ledger, so the limit holds although notes get lost.
/// </para>
/// <para>Not thread-safe: all calls on the grain's scheduler.</para>
/// </remarks>
internal sealed class LastUse
{
    /// <summary>The maximum lag of the stored time behind the last login.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromDays(1);

    /// <summary>How far behind a login the stored use must be for that login to join a commit.</summary>
    public static readonly TimeSpan JoinInterval = Interval / 2;

    /// <summary>The minimum time between two attempts to commit a device's use.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromHours(1);

    private readonly SubscriberLedger _subscriber;
    private readonly SubscriberChanges _changes;
    private readonly Dictionary<string, DateTimeOffset> _tried = [];

    public LastUse(SubscriberLedger subscriber, SubscriberChanges changes)
    {
        (_subscriber, _changes) = (subscriber, changes);
        changes.TryAppendLogins = TryAppendLogins;
    }

    /// <summary>Records a successful login.</summary>
    public void Note(StoredDevice device)
    {
        var now = _subscriber.Settings.Time.GetUtcNow();
        if (IsBehind(device, now, JoinInterval))
            _subscriber.Residency?.Capacity.Logins.Add(_subscriber.Id, device, now);
        if (!IsBehind(device, now, Interval) || (_tried.TryGetValue(device.Id, out var tried) && now - tried < RetryInterval))
            return;
        _tried[device.Id] = now;
        var id = new DeviceId(device.Id);
        _changes.RunInBackground(id, (state, time) => Decide(state, id, time));
    }

    private static bool IsBehind(StoredDevice device, DateTimeOffset time, TimeSpan interval) =>
        time.ToUnixTimeMilliseconds() - Math.Max(device.LastChangedUnixMs, device.CreatedUnixMs) >= (long)interval.TotalMilliseconds;

    // The device may have been revoked, or have committed a change, since it logged in.
    private static Decision<bool> Decide(SubscriberState state, DeviceId device, DateTimeOffset time) =>
        state.Devices.TryGetValue(device.Value, out var stored) && IsBehind(stored, time, Interval)
            ? Decision<bool>.Commit(new EntryContent(), _ => true)
            : Decision<bool>.Nothing(false);

    private static long NewestTimeOf(LedgerHead head) => head switch
    {
        { Tail: [.., var entry] } => EntryLabel.Read(entry).TimeUnixMs,
        { Segments: [.., var segment] } => segment.LastTimeUnixMs,
        _ => long.MaxValue,
    };

    // The entry is pending when this returns, and shares the commit of the author's entry, whose caller gets any failure.
    private static async Task AppendAsync(Ledger<SubscriberState> ledger, EntryDraft draft)
    {
        try
        {
            await ledger.AppendAsync(draft, CancellationToken.None);
        }
        catch (ReplicationException)
        {
            // The device's next login is noted again.
        }
    }

    // A point-in-time restore picks the newest entry dated at or before its time. So a login entry must not be dated before its predecessor,
    // or the restore would include later changes.
    private bool TryAppendLogins(Ledger<SubscriberState> ledger, DeviceId author, DateTimeOffset now)
    {
        var state = ledger.Committed;
        if (_subscriber.Residency?.Capacity.Logins is not { } notes || !ReferenceEquals(ledger, _subscriber.Loader.Current)
            || !ReferenceEquals(state, ledger.Decided) || state.IsDeleted)
            return false;
        List<EntryDraft>? logins = null;
        foreach (var (label, device) in state.Devices)
        {
            if (IsBehind(device, now, JoinInterval) && notes.Take(_subscriber.Id, device) is { } time && label != author.Value
                && IsBehind(device, time, JoinInterval) && time <= now && time.ToUnixTimeMilliseconds() >= NewestTimeOf(ledger.Head))
                (logins ??= []).Add(new EntryDraft(time, label, _subscriber.Settings.Ids.NextId(), ReadOnlyMemory<byte>.Empty));
        }

        if (logins is null)
            return false;
        foreach (var login in logins.OrderBy(login => login.Time))
            _subscriber.Blobs.Blobs.Background.Add(AppendAsync(ledger, login));
        return true;
    }
}
