using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Rehearsing;

/// <summary>Rehearses the restore of everybody, one after the other and all the time: what was never tried does not work on the day it is needed.</summary>
/// <remarks>
/// Where pieces lie is known of those only whose turn is near, since knowing it of all would take too much memory. Not thread-safe.
/// </remarks>
internal sealed class RehearsalRound(IVaultStore store, KeyRing keys, TimeProvider time)
{
    /// <summary>How long a round takes at most. Who came just after one had begun has their turn in the next, and so within twice this time.</summary>
    private static readonly TimeSpan Length = TimeSpan.FromDays(14);

    /// <summary>So many have their turn before the ends of all packs are read again.</summary>
    private const int BatchSize = 1_000;

    /// <summary>How many of those who differed are tried again each time.</summary>
    private const int TriedAgain = 8;

    private static readonly TimeSpan BatchAge = TimeSpan.FromDays(1);

    private readonly PackReader _packs = new(store, keys);
    private readonly Queue<string> _left = new();
    private VaultIndex? _batch;
    private HashSet<string> _inBatch = [];
    private DateTimeOffset _batchReadAt;
    private RehearsalNote? _note;
    private DateTimeOffset _writtenAt;

    /// <summary>Hears of a new pack.</summary>
    public void Add(Pack pack) => _batch?.Add(pack);

    /// <summary>Forgets where everything lies: packs were found damaged.</summary>
    public void Forget() => _batch = null;

    /// <summary>Rehearses those whose turn it is.</summary>
    /// <param name="regions">What all ledgers share; only read.</param>
    /// <param name="vault">Whom the vault knows.</param>
    /// <param name="interval">The time until the next call; at most half of it is used.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>How far it has come.</returns>
    /// <exception cref="VaultUnavailableException">The vault cannot be read or written.</exception>
    public async Task<RehearsalNote> GoOnAsync(LedgerSettings regions, VaultIndex vault, TimeSpan interval, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        _note ??= await RehearsalNote.ReadAsync(store, keys.Seals, cancellationToken) ?? new RehearsalNote(VaultJson.PlainFormat, now, now);
        var (before, startedAt) = (_note.Differing, time.GetTimestamp());
        var known = vault.Subscribers.Values.Where(history => history is { Tip.Sequence: > 0, IsEnded: false }).Select(history => history.Subscriber.Value).ToList();
        var count = Math.Min(known.Count, Math.Max(1, (int)Math.Ceiling(known.Count * (interval / Length))));
        var rehearsal = new Rehearsal(regions, _packs);
        foreach (var subscriber in _note.Differing.Keys.Take(TriedAgain).ToList())
            await RunAsync(rehearsal, await FindAsync(subscriber, vault, known, cancellationToken), cancellationToken);
        for (var done = 0; done < count && time.GetElapsedTime(startedAt) < interval / 2; done++)
        {
            var next = Next(known);
            var isReadable = await RunAsync(rehearsal, await FindAsync(next, vault, known, cancellationToken), cancellationToken);
            _note = _note with { Reached = _left.Dequeue() };
            if (!isReadable)
                break;
        }

        if (now - _writtenAt > BatchAge || !before.Keys.SequenceEqual(_note.Differing.Keys))
        {
            _note = _note with { WrittenAt = now };
            await _note.WriteAsync(store, keys.Seals, cancellationToken);
            _writtenAt = now;
        }

        return _note;
    }

    private async Task<VaultHistory> FindAsync(string subscriber, VaultIndex vault, List<string> known, CancellationToken cancellationToken)
    {
        if (_batch is null || !_inBatch.Contains(subscriber) || time.GetUtcNow() - _batchReadAt > BatchAge)
        {
            _inBatch = (known.Count <= BatchSize ? known : [subscriber, .. _note!.Differing.Keys.Take(TriedAgain), .. _left.Take(BatchSize)])
                .ToHashSet(StringComparer.Ordinal);
            _batch = await VaultIndex.ReadAsync(store, vault.Damaged, _inBatch, cancellationToken);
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
        {
            known.Sort(StringComparer.Ordinal);
            foreach (var subscriber in known.Where(subscriber => string.CompareOrdinal(subscriber, _note!.Reached) > 0))
                _left.Enqueue(subscriber);
        }

        if (_left.Count == 0)
        {
            _note = _note! with { CompleteSince = _note.RoundBegan, RoundBegan = time.GetUtcNow(), Reached = null };
            known.ForEach(_left.Enqueue);
        }

        return _left.Peek();
    }
}
