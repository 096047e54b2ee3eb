using Microsoft.Extensions.Options;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>To how many accounts one person may do something within an hour without a second one.</summary>
/// <remarks>Thread-safe. Counted from the trail, so at every silo and gateway together.</remarks>
internal sealed class AccountLimit(AuditLog trail, IOptions<AdministrationOptions> options)
{
    /// <summary>The time in which accounts are counted.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromHours(1);

    /// <summary>How many may be.</summary>
    public int Maximum => options.Value.AccountsPerHour;

    /// <summary>Whether all that this role does to accounts counts; of owners only what hurts many does, and the same order again and again.</summary>
    public static bool IsFor(OperatorRole role) => role < OperatorRole.Owner;

    /// <summary>Whether an order goes beyond it.</summary>
    /// <param name="order">The order.</param>
    /// <param name="isClaimed">Whether it is noted down already: only what was noted down before it counts then, so that of many at once as many pass as may.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<bool> IsExceededAsync(AuditRecord order, bool isClaimed, CancellationToken cancellationToken)
    {
        // A claim that is not found counted nobody.
        return await CountAsync(order, isClaimed, cancellationToken) is not { } count || count > Maximum;
    }

    /// <summary>How many somebody has helped within the hour; beyond <see cref="Maximum"/> not all are counted.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public Task<int?> CountAsync(Caller caller, DateTimeOffset now, CancellationToken cancellationToken) =>
        CountAsync(new AuditRecord(Guid.Empty, now, caller.Name, caller.Role, What: "", Request: "", Why: null, For: []), isClaimed: false, cancellationToken);

    private async Task<int?> CountAsync(AuditRecord order, bool isClaimed, CancellationToken cancellationToken)
    {
        var (accounts, undone, counts) = (order.For.ToHashSet(), new HashSet<Guid>(), !isClaimed);
        for (long? page = null; accounts.Count <= Maximum;)
        {
            var read = await trail.ReadAsync(page, cancellationToken);
            var orders = read.Entries.Reverse().Select(entry => entry.Read()).OfType<AuditRecord>().Where(one => one.At > order.At - Window).ToList();
            foreach (var one in orders)
            {
                // That an order was not done is noted down after it, so it is read before.
                if (one.Undone is { } id)
                    undone.Add(id);
                if (counts && Counts(one, order) && !undone.Contains(one.Id))
                    accounts.UnionWith(one.For);
                counts |= one.Id == order.Id;
            }

            // One order alone may be older: it was noted down late.
            if (read.Pages == 0 || (orders.Count == 0 && read.Entries.Count > 0))
                break;
            page = read.Pages;
        }

        return counts ? accounts.Count : null;
    }

    private static bool Counts(AuditRecord earlier, AuditRecord order) =>
        earlier.By == order.By && earlier.IsTold && (IsFor(order.Role) || earlier.HurtsMany || earlier.What == order.What);
}
