using System.Collections.Concurrent;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Repair.Progress;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Records the lost parts of photos that an operator has given up, so that no silo reports them as urgent.</summary>
/// <remarks>
/// It stores only a count for each ledger, in the shared progress. If that is lost, the finding returns. One call of <see cref="AdvanceAsync"/> at a time.
/// </remarks>
internal sealed class GivenUpLosses
{
    private readonly ConcurrentDictionary<LedgerId, bool> _requested = [];
    private readonly LossSearch _search;
    private readonly SharedProgress _progress;

    public GivenUpLosses(LossSearch search, SharedProgress progress)
    {
        _search = search;
        _progress = progress;
        search.CountGivenUp = id => progress.State.GivenUp.GetValueOrDefault(id.Value);
    }

    /// <summary>Gives up what the next check finds missing in these ledgers. Thread-safe.</summary>
    public void Request(IEnumerable<LedgerId> ids)
    {
        foreach (var id in ids.TakeWhile(_ => _requested.Count < LossSearch.MaximumFound))
            _requested[id] = true;
    }

    /// <summary>Checks some of the requested ledgers, and stores their counts.</summary>
    public async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        if (_requested.IsEmpty)
            return;
        var next = _requested.Keys.OrderBy(id => id.Value, StringComparer.Ordinal).Take(LossSearch.Rate);
        var known = await _search.RecheckAsync(next, cancellationToken);
        await StoreAsync(known, cancellationToken);
        foreach (var id in known)
            _requested.TryRemove(id, out _);
    }

    /// <summary>Lowers the counts of ledgers that were just found to lack less, so that a new loss cannot hide behind a repaired one.</summary>
    public Task LowerAsync(IEnumerable<LedgerId> examined, CancellationToken cancellationToken) =>
        StoreAsync([.. examined.Where(id => CountLost(id) < _search.CountGivenUp(id))], cancellationToken);

    private int CountLost(LedgerId id) => _search.Found.GetValueOrDefault(id) is { NeedsOnlyContent: true } loss ? loss.Needed.Count : 0;

    private async Task StoreAsync(List<LedgerId> ids, CancellationToken cancellationToken)
    {
        if (ids.Count == 0)
            return;
        await _progress.ChangeAsync(
            state =>
            {
                foreach (var id in ids)
                {
                    var count = CountLost(id);
                    state.GivenUp.Remove(id.Value);
                    if (count > 0 && state.GivenUp.Count < LossSearch.MaximumFound)
                        state.GivenUp[id.Value] = count;
                }
            },
            cancellationToken);
    }
}
