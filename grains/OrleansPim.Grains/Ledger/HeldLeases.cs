using OrleansPim.Contracts.Silos;

namespace OrleansPim.Grains.Ledger;

/// <summary>The leases that the other silos have granted to this one. They decide whether it may answer a read from memory (rule H1).</summary>
/// <remarks>
/// <para>A <i>run</i> is a period in which this silo has one view, and a lease for that view from every other member. Proof that a state of a subscriber
/// whose home this is, confirmed during the present run, includes every change for which another silo has responded:</para>
/// <para>1. A change that was committed before the run began is in the state, because the confirmation began later.</para>
/// <para>2. For any other change, that silo checked its leases after the commit, and so during the run. It found the one that it had granted, since a lease
/// counts here from the sending of the probe, and there from its arrival.</para>
/// <para>3. It then waited for the end of that lease without renewing it (<see cref="GrantedLeases"/>), which has ended the run.</para>
/// <para>Thread-safe.</para>
/// </remarks>
internal sealed class HeldLeases(SiloAddress self, TimeProvider time)
{
    /// <summary>The part of a lease that its holder uses. The rest allows for clocks that run at different rates.</summary>
    private const double UsedPart = 0.99;

    private readonly Lock _gate = new();
    private Dictionary<SiloAddress, long> _ends = [];
    private volatile Run _run = new(View: null, Start: long.MinValue, End: long.MinValue);

    /// <summary>The calls for which leases are needed.</summary>
    public RecentCalls Calls { get; } = new();

    /// <summary>Whether this silo now has a lease from every other member.</summary>
    public bool HasRun => time.GetTimestamp() < _run.End;

    /// <summary>Sets the view and the other members. If either has changed, all leases are dropped.</summary>
    public void Adopt(IHomeView view, IReadOnlyCollection<SiloAddress> peers)
    {
        lock (_gate)
        {
            var hasSamePeers = peers.Count == _ends.Count && peers.All(_ends.ContainsKey);
            if (hasSamePeers && view.Fingerprint == _run.View?.Fingerprint)
                return;
            var now = time.GetTimestamp();
            _ends = peers.ToDictionary(peer => peer, _ => now);
            _run = new Run(view, now, peers.Count == 0 ? long.MaxValue : now);
        }
    }

    /// <summary>Starts a request for a lease. Call it before the probe is sent.</summary>
    public LeaseRequest Request(TimeSpan length)
    {
        var usedTicks = (long)(UsedPart * length.TotalSeconds * time.TimestampFrequency);
        return new LeaseRequest(_run.View?.Fingerprint ?? 0, length, time.GetTimestamp() + usedTicks);
    }

    /// <summary>Records a lease that a silo has granted.</summary>
    public void Add(SiloAddress peer, LeaseRequest request)
    {
        lock (_gate)
        {
            if (request.View != _run.View?.Fingerprint || !_ends.TryGetValue(peer, out var end))
                return;
            _ends[peer] = Math.Max(end, request.End);
            var now = time.GetTimestamp();
            var hasGap = _run.End <= now;
            _run = _run with { Start = hasGap ? now : _run.Start, End = _ends.Values.Min() };
        }
    }

    /// <summary>Returns the age of the present run; zero if there is none, or if this silo is not the subscriber's home.</summary>
    public TimeSpan MeasureRun(SubscriberId subscriber)
    {
        Calls.Note();
        var run = _run;
        var now = time.GetTimestamp();
        var isHome = self.Equals(run.View?.HomeOf(subscriber.Value));
        return isHome && now < run.End ? time.GetElapsedTime(run.Start, now) : TimeSpan.Zero;
    }

    private sealed record Run(IHomeView? View, long Start, long End);
}

/// <summary>A request for a lease.</summary>
/// <param name="View">The fingerprint of the asker's view.</param>
/// <param name="Length">The length to ask for.</param>
/// <param name="End">The timestamp at which the asker stops using the lease.</param>
internal readonly record struct LeaseRequest(ulong View, TimeSpan Length, long End);
