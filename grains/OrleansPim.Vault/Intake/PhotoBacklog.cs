using OrleansPim.Replication.Ledger;

namespace OrleansPim.Vault.Intake;

/// <summary>The ledgers whose backup may take long: those that wait for their photos, and those whose earlier content must be checked.</summary>
/// <remarks>It is only in memory. After a restart, the tips show which ledgers are behind. Not thread-safe.</remarks>
internal sealed class PhotoBacklog
{
    private readonly Dictionary<LedgerId, Item> _items = [];
    private long _lastPlace;

    public IEnumerable<LedgerId> Ledgers => _items.Keys;

    /// <summary>The number of those ledgers.</summary>
    public int Count => _items.Count;

    /// <summary>The subscribers whose newer entries wait for their photos.</summary>
    public IEnumerable<string> Waiting => _items.Where(pair => pair.Value.IsWaiting).Select(pair => pair.Key.Value);

    /// <summary>The number of ledgers whose earlier content is still to be checked.</summary>
    public int Unchecked => _items.Values.Count(item => item.NeedsCheck);

    /// <summary>Adds a ledger whose backup stopped at a photo.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="completeAt">The time up to which its backup is complete; <see langword="null"/> if that is unknown.</param>
    public void AddWaiting(LedgerId ledger, DateTimeOffset? completeAt) => _items[ledger] = FindOrCreate(ledger, completeAt) with { IsWaiting = true };

    /// <summary>Adds a ledger whose earlier content may be missing in the vault.</summary>
    /// <inheritdoc cref="AddWaiting"/>
    public void AddCheck(LedgerId ledger, DateTimeOffset? completeAt) => _items[ledger] = FindOrCreate(ledger, completeAt) with { NeedsCheck = true };

    public bool NeedsCheck(LedgerId ledger) => _items[ledger].NeedsCheck;

    /// <summary>Notes that a ledger has newly diverged, so that its fork must wait for its hold.</summary>
    public void DeferFork(LedgerId ledger) => _items[ledger] = _items[ledger] with { Fork = ForkStage.Deferred };

    /// <summary>Lets a ledger's deferred fork be stored. It has no effect on a ledger without one.</summary>
    public void AllowFork(LedgerId ledger)
    {
        if (_items[ledger] is { Fork: ForkStage.Deferred } item)
            _items[ledger] = item with { Fork = ForkStage.Allowed };
    }

    public bool MayFork(LedgerId ledger) => _items[ledger].Fork == ForkStage.Allowed;

    /// <summary>Sends a ledger whose turn ended early to the end of the queue for further turns.</summary>
    public void Requeue(LedgerId ledger) => _items[ledger] = _items[ledger] with { HadTurn = true, Place = ++_lastPlace };

    /// <summary>Removes a ledger whose backup is in the vault.</summary>
    public void Remove(LedgerId ledger)
    {
        _items.Remove(ledger);
        if (_items.Count == 0)
            _items.TrimExcess();
    }

    /// <summary>The time up to which all ledgers are complete; <see langword="null"/> if that is unknown.</summary>
    /// <param name="others">That time for the ledgers outside the backlog.</param>
    public DateTimeOffset? FindCompleteAt(DateTimeOffset? others) => FindEarliest(_items.Values, others);

    /// <summary>The time up to which the vault has all entries, whether or not their content was checked; <see langword="null"/> if that is unknown.</summary>
    /// <param name="others">That time for the ledgers that do not wait for photos.</param>
    /// <param name="finished">The ledgers that no longer wait.</param>
    public DateTimeOffset? FindEntriesCompleteAt(DateTimeOffset? others, IEnumerable<LedgerId> finished)
    {
        var done = finished.ToHashSet();
        var waiting = _items.Where(pair => pair.Value.IsWaiting && !done.Contains(pair.Key));
        return FindEarliest(waiting.Select(pair => pair.Value), others);
    }

    /// <summary>The order of the first turns, or of further ones. Waiting ledgers and checks alternate, so that neither kind holds up the other.</summary>
    public IReadOnlyList<LedgerId> Plan(bool hadTurn)
    {
        var queue = _items.Where(pair => pair.Value.HadTurn == hadTurn).OrderBy(pair => pair.Value.Place);
        var byKind = queue.ToLookup(pair => pair.Value.IsWaiting, pair => pair.Key);
        var numbered = byKind[true].Index().Concat(byKind[false].Index());
        return [.. numbered.OrderBy(pair => pair.Index).Select(pair => pair.Item)];
    }

    private static DateTimeOffset? FindEarliest(IEnumerable<Item> items, DateTimeOffset? others)
    {
        var times = items.Select(item => item.CompleteAt).Append(others);
        return times.Contains(null) ? null : times.Min();
    }

    private Item FindOrCreate(LedgerId ledger, DateTimeOffset? completeAt) =>
        _items.TryGetValue(ledger, out var item) ? item : new Item(completeAt, ++_lastPlace);

    private enum ForkStage
    {
        None,
        Deferred,
        Allowed,
    }

    private readonly record struct Item(DateTimeOffset? CompleteAt, long Place)
    {
        public bool IsWaiting { get; init; }

        public bool NeedsCheck { get; init; }

        public bool HadTurn { get; init; }

        public ForkStage Fork { get; init; }
    }
}
