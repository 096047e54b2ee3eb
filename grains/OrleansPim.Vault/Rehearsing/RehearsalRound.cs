using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Rehearsing;

/// <summary>Rehearses the restore of everybody, one after the other and all the time: what was never tried does not work on the day it is needed.</summary>
/// <remarks>
/// Where pieces lie is known of those only whose turn is near, since knowing it of all would take too much memory. A test reads each piece
/// separately, so its cost grows with the subscriber's age. A read budget bounds that cost by making the round longer, never a test shorter. Not thread-safe.
/// </remarks>
internal sealed class RehearsalRound(IVaultStore store, KeyRing keys, TimeProvider time)
{
    /// <summary>How long a round takes if the budget allows. A subscriber who is added during a round may be tested only in the next.</summary>
    private static readonly TimeSpan Length = TimeSpan.FromDays(14);

    /// <summary>So many have their turn before the ends of all packs are read again.</summary>
    private const int BatchSize = 1_000;

    /// <summary>A batch ends earlier once its subscribers have this many pieces, which take some 500 bytes each.</summary>
    private const int BatchPieces = 100_000;

    /// <summary>How many of those who differed are tried again each time.</summary>
    private const int TriedAgain = 8;

    /// <summary>Marks a position in the order of list parts. It sorts before every id, so 0.2.0 repeats such a round and skips no subscriber.</summary>
    private const char ByPart = '!';

    private static readonly TimeSpan BatchAge = TimeSpan.FromDays(1);
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromHours(1);

    private readonly ReadBudget _budget = new(store);
    private readonly Queue<string> _left = new();
    private VaultIndex? _batch;
    private HashSet<string> _inBatch = [];
    private DateTimeOffset _batchReadAt;
    private RehearsalNote? _note;
    private DateTimeOffset _writtenAt;
    private bool _isByPart;

    /// <summary>Hears of a new pack.</summary>
    public void Add(Pack pack) => _batch?.Add(pack);

    /// <summary>Forgets where everything lies: packs were found damaged.</summary>
    public void Forget() => _batch = null;

    /// <summary>Rehearses those whose turn it is.</summary>
    /// <param name="regions">What all ledgers share; only read.</param>
    /// <param name="vault">Whom the vault knows.</param>
    /// <param name="interval">The time until the next call; at most half of it is used.</param>
    /// <param name="readsPerDay">The average number of vault reads that the tests and their index may use.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>How far it has come.</returns>
    /// <exception cref="VaultUnavailableException">The vault cannot be read or written.</exception>
    public async Task<RehearsalNote> GoOnAsync(
        LedgerSettings regions, VaultIndex vault, TimeSpan interval, double readsPerDay, CancellationToken cancellationToken)
    {
        // A note from a clock that was ahead would stay the newest: every start would resume from it, and overstate the coverage.
        var now = time.GetUtcNow();
        if (_note?.RoundBegan > now + ClockTolerance)
        {
            _note = null;
            _left.Clear();
        }

        _note ??= await RehearsalNote.ReadAsync(store, keys.Seals, now + ClockTolerance, cancellationToken)
            ?? new RehearsalNote(VaultJson.PlainFormat, now, now);
        var before = _note.Differing;
        _budget.Grant(readsPerDay * interval.TotalDays);
        if (_budget.HasReads)
            await StepAsync(new Rehearsal(regions, new PackReader(_budget, keys)), vault, interval, cancellationToken);
        if ((now - _writtenAt).Duration() > BatchAge || !before.Keys.SequenceEqual(_note.Differing.Keys))
        {
            _note = _note with { WrittenAt = now };
            await _note.WriteAsync(store, keys.Seals, cancellationToken);
            _writtenAt = now;
        }

        return _note;
    }

    /// <summary>Takes subscribers from the front of a queue, at least one, until their index would take too much memory.</summary>
    public static HashSet<string> ChooseBatch(IEnumerable<string> candidates, VaultTips tips)
    {
        var (batch, pieces) = (new HashSet<string>(StringComparer.Ordinal), 0L);
        foreach (var subscriber in candidates.TakeWhile(_ => batch.Count < BatchSize && pieces < BatchPieces))
            pieces += batch.Add(subscriber) ? tips.Subscribers.GetValueOrDefault(subscriber)?.Pieces ?? 0 : 0;
        return batch;
    }

    private async Task StepAsync(Rehearsal rehearsal, VaultIndex vault, TimeSpan interval, CancellationToken cancellationToken)
    {
        var startedAt = time.GetTimestamp();
        var known = vault.Tips.Subscribers.Values.Where(tip => tip is { Tip.Sequence: > 0, IsEnded: false }).Select(tip => tip.Subscriber.Value).ToList();
        var count = Math.Min(known.Count, Math.Max(1, (int)Math.Ceiling(known.Count * (interval / Length))));
        foreach (var subscriber in _note!.Differing.Keys.Take(TriedAgain).ToList())
            await RunAsync(rehearsal, await FindAsync(subscriber, vault, known, cancellationToken), cancellationToken);
        for (var done = 0; done < count && time.GetElapsedTime(startedAt) < interval / 2; done++)
        {
            var next = Next(known);
            var isReadable = await RunAsync(rehearsal, await FindAsync(next, vault, known, cancellationToken), cancellationToken);
            _note = _note with { Reached = PositionOf(_left.Dequeue()) };

            // The budget is checked after the test, so that the retries above cannot stall the round.
            if (!isReadable || !_budget.HasReads)
                break;
        }
    }

    private async Task<VaultHistory> FindAsync(string subscriber, VaultIndex vault, List<string> known, CancellationToken cancellationToken)
    {
        if (_batch is null || !_inBatch.Contains(subscriber) || time.GetUtcNow() - _batchReadAt > BatchAge)
        {
            var candidates = _note!.Differing.Keys.Take(TriedAgain).Concat(_left).Concat(known.Count <= BatchSize ? known : []);
            (_batch, _inBatch) = (null, ChooseBatch(candidates.Prepend(subscriber), vault.Tips));
            _batch = await VaultIndex.ReadScopeAsync(store, vault.Damaged, IndexScope.Names with { Only = _inBatch, Via = _budget }, cancellationToken);
            await keys.RefreshAsync(cancellationToken);
            _batchReadAt = time.GetUtcNow();
        }

        return _batch.Of(new LedgerId(subscriber));
    }

    // Returns whether the regions could be read.
    private async Task<bool> RunAsync(Rehearsal rehearsal, VaultHistory history, CancellationToken cancellationToken)
    {
        var (subscriber, isReadable) = (history.Subscriber.Value, true);
        string? difference;
        try
        {
            difference = await rehearsal.RunAsync(history, cancellationToken);
        }
        catch (VaultUnavailableException)
        {
            // A pack that was pruned meanwhile is looked for no more.
            Forget();
            throw;
        }
        catch (ReplicationException exception)
        {
            (difference, isReadable) = ($"could not be compared with the regions, and will be retried: {exception.Message}", false);
        }

        var differing = new SortedDictionary<string, string>(_note!.Differing.ToDictionary(), StringComparer.Ordinal);
        differing.Remove(subscriber);
        if (difference is not null)
            differing.Add(subscriber, difference);
        _note = difference is null
            ? _note with { Differing = differing, Last = subscriber, LastAt = time.GetUtcNow() }
            : _note with { Differing = differing };
        return isReadable;
    }

    private string Next(List<string> known)
    {
        if (_left.Count == 0)
            Fill(known);
        if (_left.Count == 0)
        {
            _note = _note! with { CompleteSince = _note.RoundBegan, RoundBegan = time.GetUtcNow(), Reached = null };
            Fill(known);
        }

        return _left.Peek();
    }

    // A large vault needs many batches. If the subscribers of a batch share a part, the batch reads only that part of each list.
    private void Fill(List<string> known)
    {
        var reached = _note!.Reached;
        _isByPart = reached?.StartsWith(ByPart) ?? known.Count > BatchSize;
        foreach (var subscriber in known.Where(id => string.CompareOrdinal(PositionOf(id), reached) > 0).OrderBy(PositionOf, StringComparer.Ordinal))
            _left.Enqueue(subscriber);
    }

    private string PositionOf(string subscriber) =>
        _isByPart ? FormattableString.Invariant($"{ByPart}{PackLists.PartOf(subscriber):d2}{subscriber}") : subscriber;
}
