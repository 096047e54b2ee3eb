using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Decides a browser's sign-out. Sessions are not stored, so it ends all that a device has begun until then. Pure.</summary>
internal static class SessionEnds
{
    /// <summary>How far the caller's clock may be ahead.</summary>
    private static readonly TimeSpan MaximumLead = TimeSpan.FromDays(1);

    /// <summary>Ends the sessions that began before a time, and drops the records of devices that have ended.</summary>
    public static Decision<bool> Decide(SubscriberState state, DeviceId device, long stamp, DateTimeOffset before, DateTimeOffset time)
    {
        if (state.FindDevice(device) is not { } found || found.Stamp != stamp)
            return Decision<bool>.Nothing(false);
        var limit = time + MaximumLead;
        var end = new StoredSessionEnd { DeviceStamp = stamp, BeforeUnixMs = Math.Min(before.ToUnixTimeMilliseconds(), limit.ToUnixTimeMilliseconds()) };
        if (found.SessionsValidFrom >= StateViews.ToTime(end.BeforeUnixMs))
            return Decision<bool>.Nothing(true);
        var others = state.Devices.Values.Select(one => one.Stamp()).Where(other => other != stamp).ToHashSet();
        var kept = state.Access().SessionEnds.Where(one => one.DeviceStamp == AccessViews.AllDevices || others.Contains(one.DeviceStamp)).ToList();
        return AccessEntry.Commit(state, true, access =>
        {
            access.SessionEnds.Clear();
            access.SessionEnds.AddRange(kept.Append(end));
        });
    }
}
