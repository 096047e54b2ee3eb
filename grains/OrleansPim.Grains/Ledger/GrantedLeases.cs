using OrleansPim.Contracts.Silos;

namespace OrleansPim.Grains.Ledger;

/// <summary>The leases that this silo has granted. While one lasts, this silo sends no response for a subscriber whose home holds it (rule H2).</summary>
/// <remarks>Only responses wait. A commit needs no lease, because the register fences. <see cref="HeldLeases"/> has the proof. Thread-safe.</remarks>
internal sealed class GrantedLeases(SiloAddress self, TimeProvider time)
{
    /// <summary>The longest lease, and so the longest delay of a response.</summary>
    public static readonly TimeSpan Longest = ProbeSchedule.Beat * ProbeSchedule.MostMisses;

    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<SiloAddress, Lease> _leases = [];

    // All leases are for this view.
    private volatile IHomeView? _view;

    /// <summary>Grants or renews a lease, if the asker has this silo's view.</summary>
    /// <param name="asker">The other silo.</param>
    /// <param name="askersView">The fingerprint of its view.</param>
    /// <param name="length">The length that it asks for.</param>
    /// <param name="view">This silo's present view.</param>
    public bool TryGrant(SiloAddress asker, ulong askersView, TimeSpan length, IHomeView view)
    {
        if (askersView != view.Fingerprint || length <= TimeSpan.Zero || length > Longest)
            return false;
        lock (_gate)
        {
            var now = time.GetTimestamp();
            foreach (var (holder, lease) in _leases)
            {
                if (lease.End <= now)
                    _leases.Remove(holder);
            }

            var isBoundToOtherView = _leases.Count > 0 && _view!.Fingerprint != askersView;
            var earlier = _leases.GetValueOrDefault(asker, new Lease(now, IsAwaited: false));
            if (isBoundToOtherView || earlier.IsAwaited)
                return false;
            var end = now + (long)(length.TotalSeconds * time.TimestampFrequency);
            _view = view;
            _leases[asker] = earlier with { End = Math.Max(earlier.End, end) };
            return true;
        }
    }

    /// <summary>Waits until no other silo answers reads of a subscriber from the memory that it has now. Call it between a commit and its response.</summary>
    public async ValueTask OutlastAsync(SubscriberId subscriber)
    {
        var isOwn = _view?.HomeOf(subscriber.Value) is not { } home || home.Equals(self);
        if (isOwn || StopRenewing(subscriber) is not { } end)
            return;

        // A timer may fire early.
        for (var now = time.GetTimestamp(); now < end; now = time.GetTimestamp())
            await Task.Delay(time.GetElapsedTime(now, end) + TimerResolution, time);
    }

    // Returns the end of the home's lease.
    private long? StopRenewing(SubscriberId subscriber)
    {
        lock (_gate)
        {
            if (_view!.HomeOf(subscriber.Value) is not { } home || !_leases.TryGetValue(home, out var lease))
                return null;
            _leases[home] = lease with { IsAwaited = true };
            return lease.End;
        }
    }

    private readonly record struct Lease(long End, bool IsAwaited);
}
