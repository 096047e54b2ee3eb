using OrleansPim.Clustering.Documents;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>What was done to each subscriber's account, for the subscriber.</summary>
/// <remarks>Thread-safe. An excerpt of the trail: who gave the order is told by role only.</remarks>
internal sealed class AccountAuditLog(DocumentPool documents)
{
    /// <summary>So many orders are kept for each subscriber: the first ones for ever, so that nobody pushes them out, and the newest.</summary>
    public const int MaximumCount = 200;

    private const int FirstCount = MaximumCount / 2;

    /// <summary>For how many subscribers of one order it is written at a time.</summary>
    public const int MaximumParallel = 32;

    /// <summary>Notes an order down for everybody whom it concerns; one that is there already is not added again.</summary>
    /// <exception cref="ReplicationException">For somebody it is not noted down: the same may be tried again.</exception>
    public async Task AddAsync(AuditRecord order, CancellationToken cancellationToken) => await Parallel.ForEachAsync(
        order.For,
        new ParallelOptions { MaxDegreeOfParallelism = MaximumParallel, CancellationToken = cancellationToken },
        async (id, stop) => await PageOf(id).ChangeAsync(
            orders => orders.Any(one => one.Id == order.Id) ? orders : Add(orders, order),
            stop));

    /// <summary>Makes the lists anew from the trail, where all are lost; whoever has one keeps it.</summary>
    /// <param name="orders">All that were ever given, oldest first.</param>
    /// <param name="cancellationToken">Stops it; it may be begun again.</param>
    /// <returns>How many subscribers have one.</returns>
    /// <exception cref="ReplicationException">They are not all there.</exception>
    public async Task<int> BringBackAsync(IReadOnlyCollection<AuditRecord> orders, CancellationToken cancellationToken)
    {
        var undone = orders.Select(order => order.Undone).OfType<Guid>().ToHashSet();
        var lists = new Dictionary<string, IReadOnlyList<AuditRecord>>(StringComparer.Ordinal);
        foreach (var order in orders.Where(order => order.IsTold && !undone.Contains(order.Id)))
        {
            foreach (var id in order.For.Where(id => SubscriberId.TryParse(id, out _)))
                lists[id] = Add(lists.GetValueOrDefault(id) ?? [], order);
        }

        await Parallel.ForEachAsync(
            lists,
            new ParallelOptions { MaxDegreeOfParallelism = MaximumParallel, CancellationToken = cancellationToken },
            async (list, stop) => await PageOf(list.Key).ChangeAsync(former => former.Count > 0 ? former : list.Value, stop));
        return lists.Count;
    }

    /// <summary>What was done to one account, oldest first.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public Task<IReadOnlyList<AuditRecord>> ReadAsync(string id, CancellationToken cancellationToken) => PageOf(id).ReadAsync(cancellationToken);

    private static IReadOnlyList<AuditRecord> Add(IReadOnlyList<AuditRecord> orders, AuditRecord order)
    {
        var why = order.IsReasonTold ? order.Why : null;
        var told = order with { What = AuditRecord.Shorten(order.What), For = [], Request = string.Empty, Why = why, Before = null };
        return orders.Count < MaximumCount ? [.. orders, told] : [.. orders.Take(FirstCount), .. orders.Skip(FirstCount + 1), told];
    }

    private SharedDocument<IReadOnlyList<AuditRecord>> PageOf(string id) => new(documents, $"trust/accounts/{id}", []);
}
