using OrleansPim.Clustering.Documents;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>The per-account list of admin actions, which the subscriber can read.</summary>
/// <remarks>Thread-safe. It is an excerpt of the audit log. Subscribers see the operator's role, but not the name.</remarks>
internal sealed class AccountAuditLog(DocumentPool documents)
{
    /// <summary>The actions kept per subscriber: half are the newest, and half the earliest, which later actions therefore cannot push out.</summary>
    public const int MaximumCount = 200;

    private const int FirstCount = MaximumCount / 2;

    /// <summary>The number of accounts that are written concurrently.</summary>
    public const int MaximumParallel = 32;

    /// <summary>Records an action for each subscriber that it affects. Idempotent.</summary>
    /// <exception cref="ReplicationException">The write failed for some subscriber. The call may be retried.</exception>
    public async Task AddAsync(AuditRecord order, CancellationToken cancellationToken) => await Parallel.ForEachAsync(
        order.For,
        new ParallelOptions { MaxDegreeOfParallelism = MaximumParallel, CancellationToken = cancellationToken },
        async (id, stop) => await PageOf(id).ChangeAsync(
            orders => orders.Any(one => one.Id == order.Id) ? orders : Add(orders, order),
            stop));

    /// <summary>Rebuilds the lists from the audit log in a full restore. An existing list is kept.</summary>
    /// <param name="orders">All admin actions, oldest first.</param>
    /// <param name="cancellationToken">Cancels the rebuild, which can be repeated.</param>
    /// <returns>The number of subscribers with a list.</returns>
    /// <exception cref="ReplicationException">Not all lists were written.</exception>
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

    /// <summary>Reads the admin actions on one account, oldest first.</summary>
    /// <exception cref="ReplicationException">The list cannot be read now.</exception>
    public Task<IReadOnlyList<AuditRecord>> ReadAsync(string id, CancellationToken cancellationToken) => PageOf(id).ReadAsync(cancellationToken);

    private static IReadOnlyList<AuditRecord> Add(IReadOnlyList<AuditRecord> orders, AuditRecord order)
    {
        var why = order.IsReasonTold ? order.Why : null;
        var told = order with { What = AuditRecord.Shorten(order.What), For = [], Request = string.Empty, Why = why, Before = null };
        return orders.Count < MaximumCount ? [.. orders, told] : [.. orders.Take(FirstCount), .. orders.Skip(FirstCount + 1), told];
    }

    private SharedDocument<IReadOnlyList<AuditRecord>> PageOf(string id) => new(documents, $"trust/accounts/{id}", []);
}
