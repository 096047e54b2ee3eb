using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Decides which gateway notifies the subscriber of a mass deletion: the first one that claims it. Pure.</summary>
internal static class ClaimDecider
{
    /// <summary>Older mass deletions cannot be claimed, and their claims are dropped.</summary>
    public static readonly TimeSpan MaximumAge = TimeSpan.FromDays(1);

    /// <returns>The deletions that this request has claimed, now or in an earlier attempt.</returns>
    public static Decision<IReadOnlyList<long>> Decide(SubscriberState state, RequestId requestId, IReadOnlyList<long> deletions, DateTimeOffset time)
    {
        var id = ByteString.CopyFrom(requestId.Value.ToByteArray(bigEndian: true));
        var news = state.Deletions.Marked.Where(window => time - StateViews.ToTime(window.FirstUnixMs) < MaximumAge).Select(window => window.BeforeSequence).ToHashSet();
        var claims = state.Access().Claims.Where(claim => news.Contains(claim.BeforeSequence)).ToList();
        var free = news.Intersect(deletions).Except(claims.Select(claim => claim.BeforeSequence)).Order().ToList();
        claims.AddRange(free.Select(before => new StoredClaim { BeforeSequence = before, RequestId = id }));
        IReadOnlyList<long> own = claims.Where(claim => claim.RequestId == id).Select(claim => claim.BeforeSequence).ToArray();
        return free.Count == 0 ? Decision<IReadOnlyList<long>>.Nothing(own) : AccessEntry.Commit(state, own, access =>
        {
            access.Claims.Clear();
            access.Claims.AddRange(claims);
        });
    }
}
