using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Rollouts.Judging;

namespace OrleansPim.Silo.Rollouts.Repair;

/// <summary>Remembers the new version's entries that were compared last, whichever gateway reported them. It tells a repair edits from damage.</summary>
/// <remarks>An entry that it has forgotten counts as not compared, which only causes a warning. Not thread-safe.</remarks>
internal sealed class CheckedRequests
{
    /// <summary>The most requests and item names together: several minutes of changes at a gateway's highest rate.</summary>
    private const int MaximumSize = 65_536;

    // The items that a faulty entry was asked to change; null if everything that the entry changed counts as asked.
    private readonly Dictionary<Guid, HashSet<(CollectionId Collection, string? Name)>?> _asked = [];
    private readonly Queue<Guid> _order = new();
    private int _size;

    /// <summary>Adds receipts that were compared with their entries.</summary>
    public void Add(IEnumerable<ChangeReceipt> compared, IReadOnlyCollection<ChangeReceipt> faulty)
    {
        foreach (var receipt in compared.Where(receipt => !Contains(receipt.Request)))
        {
            // A faulty request that is gone, or that does more than put and delete, is named as unrepaired anyway.
            var items = faulty.Contains(receipt) ? receipt.Sent?.Changes.Select(change => (change.Collection, Name: RecentEdits.ItemOf(change))) : null;
            var asked = _asked[receipt.Request] = items is not null && items.All(item => item.Name is not null) ? [.. items] : null;
            _order.Enqueue(receipt.Request);
            _size += 1 + (asked?.Count ?? 0);
        }

        while (_size > MaximumSize && _asked.Remove(_order.Dequeue(), out var oldest))
            _size -= 1 + (oldest?.Count ?? 0);
    }

    public bool Contains(Guid request) => _asked.ContainsKey(request);

    /// <summary>Whether a request's entry is known to have changed an item without being asked to.</summary>
    public bool HasDamaged(Guid request, CollectionId collection, string? name) => _asked.GetValueOrDefault(request)?.Contains((collection, name)) == false;
}
