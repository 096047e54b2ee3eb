using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Text;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Wire;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Records the lost parts of photos that an operator has given up, so that no silo reports them as urgent.</summary>
/// <remarks>They are stored in the shared progress. If that is lost or full, the finding returns. One asynchronous call at a time.</remarks>
internal sealed class GivenUpLosses
{
    /// <summary>Leaves half of the search's findings for new losses.</summary>
    private const int MaximumLedgers = LossSearch.MaximumFound / 2;

    private const int MaximumParts = 50_000;

    /// <summary>A request that waited longer would give up what was lost after the operator has looked.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<LedgerId, (long At, int FailedChecks)> _requested = [];
    private readonly ReplicaClock _clock;
    private readonly LossSearch _search;
    private readonly SharedProgress _progress;

    public GivenUpLosses(LossSearch search, ReplicaClock clock, SharedProgress progress)
    {
        _clock = clock;
        _search = search;
        _progress = progress;
        search.IsGivenUp = (id, loss) => FindKeys(id).IsSupersetOf(loss.Needed.Select(HashOf));
    }

    /// <summary>Gives up what the next check finds missing in these ledgers. Thread-safe.</summary>
    public void Request(IEnumerable<LedgerId> ids)
    {
        foreach (var id in ids.TakeWhile(_ => _requested.Count < MaximumLedgers))
            _requested[id] = (_clock.Timestamp, 0);
    }

    /// <summary>Checks some of the requested ledgers, and stores what they lack.</summary>
    public async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        foreach (var expired in _requested.Where(request => _clock.ElapsedSince(request.Value.At) > LongestWait))
            _requested.TryRemove(expired);
        if (_requested.IsEmpty)
            return;
        var waiting = _requested.ToArray().OrderBy(request => request.Value.FailedChecks).ThenBy(request => request.Key.Value, StringComparer.Ordinal);
        var next = waiting.Take(LossSearch.Rate).ToList();
        var known = await _search.RecheckAsync(next.Select(request => request.Key), cancellationToken);
        await StoreAsync(known.ToDictionary(id => id, FindLost), cancellationToken);
        foreach (var (id, request) in next)
        {
            if (known.Contains(id))
                _requested.TryRemove(id, out _);
            else
                _requested.TryUpdate(id, request with { FailedChecks = request.FailedChecks + 1 }, request);
        }
    }

    /// <summary>Forgets the parts that these ledgers were just found to have again, or not to need.</summary>
    public Task ForgetFoundAsync(IEnumerable<LedgerId> examined, CancellationToken cancellationToken)
    {
        var changed = examined.Where(id => !FindKeys(id).IsSubsetOf(FindLost(id)));
        return StoreAsync(changed.ToDictionary(id => id, id => FindLost(id).FindAll(FindKeys(id).Contains)), cancellationToken);
    }

    private static uint HashOf(BlobKey key) => XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(key.Value));

    private static void Replace(ScrubState state, LedgerId id, List<uint> keys)
    {
        var others = state.GivenUp.Where(ledger => ledger.Key != id.Value).ToList();
        var parts = keys.Count + others.Sum(ledger => ledger.Value.Keys.Count);
        if (keys.Count == 0)
            state.GivenUp.Remove(id.Value);
        else if (parts <= MaximumParts && others.Count < MaximumLedgers)
            state.GivenUp[id.Value] = new GivenUpParts { Keys = { keys } };
    }

    private HashSet<uint> FindKeys(LedgerId id) => _progress.State.GivenUp.TryGetValue(id.Value, out var parts) ? [.. parts.Keys] : [];

    // A ledger that cannot be loaded is put on hold, which has its own command.
    private List<uint> FindLost(LedgerId id) =>
        _search.Found.GetValueOrDefault(id) is { NeedsOnlyContent: true } loss ? [.. loss.Needed.Select(HashOf)] : [];

    private async Task StoreAsync(Dictionary<LedgerId, List<uint>> ledgers, CancellationToken cancellationToken)
    {
        if (ledgers.Count == 0)
            return;
        await _progress.ChangeAsync(
            state =>
            {
                foreach (var (id, keys) in ledgers)
                    Replace(state, id, keys);
            },
            cancellationToken);
    }
}
