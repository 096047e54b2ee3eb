using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>The gateways that report to the judge, from which it tells each where to pass requests. Not thread-safe.</summary>
internal sealed class GatewayList(TimeProvider time)
{
    /// <summary>A list that is younger may lack a running gateway.</summary>
    private static readonly TimeSpan FillingTime = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan MaximumSilence = TimeSpan.FromSeconds(8);

    /// <summary>If no gateway has reported for longer, the judge itself was paused or cut off, and the list fills anew.</summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(4);

    private readonly Dictionary<string, (GatewayPeer Peer, string Version, long At)> _gateways = [];
    private long _fillsSince = time.GetTimestamp();
    private long _reportedAt = time.GetTimestamp();

    /// <summary>Records a report. A restarted gateway replaces its predecessor.</summary>
    public void Note(GatewayPeer peer, string version)
    {
        if (time.GetElapsedTime(_reportedAt) > LongestGap)
            _fillsSince = time.GetTimestamp();
        _reportedAt = time.GetTimestamp();
        foreach (var (url, _) in _gateways.Where(known => time.GetElapsedTime(known.Value.At) > MaximumSilence).ToList())
            _gateways.Remove(url);
        if (_gateways.Count < Processes.ProcessListGrain.MaximumCount || _gateways.ContainsKey(peer.Url))
            _gateways[peer.Url] = (peer, version, time.GetTimestamp());
    }

    /// <summary>Returns the routes of a gateway; <see langword="null"/> if the list may still lack all its peers.</summary>
    /// <param name="rollout">The rollout.</param>
    /// <param name="isNew">Whether the gateway runs the new version.</param>
    /// <param name="hasFewOldGateways">See <see cref="GatewayLoad.NeedsNewGateways"/>.</param>
    public GatewayRoutes? RoutesOf(Rollout rollout, bool isNew, bool hasFewOldGateways)
    {
        var passesRequests = isNew ? !hasFewOldGateways : rollout.State == RolloutState.Running;
        if (!passesRequests)
            return new GatewayRoutes(isNew, []);
        var others = _gateways.Values.Where(known => rollout.IsNew(known.Version) != isNew && time.GetElapsedTime(known.At) <= MaximumSilence);
        GatewayPeer[] peers = [.. others.Select(known => known.Peer)];
        if (peers.Length == 0 && time.GetElapsedTime(_fillsSince) < FillingTime)
            return null;
        return new GatewayRoutes(isNew, peers) { ComparesAll = rollout.Step == 0, Accepted = [.. rollout.Accepted] };
    }
}
