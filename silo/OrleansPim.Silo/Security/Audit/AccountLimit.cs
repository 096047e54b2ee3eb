using Microsoft.Extensions.Options;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Limits the accounts that one credential acts on: those of a person within an hour, and those that a program locks out within a day.</summary>
/// <remarks>Thread-safe. It counts from the audit log, so at every silo and gateway together.</remarks>
internal sealed class AccountLimit(AuditLog trail, IOptions<AdministrationOptions> options)
{
    /// <summary>The period in which a person's accounts are counted.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromHours(1);

    private readonly RecentActions _recent = new(trail);

    /// <summary>The most accounts that a person may act on within an hour without approval.</summary>
    public int Maximum => options.Value.AccountsPerHour;

    /// <summary>Whether all of this role's actions on accounts count. For other roles, only those with HurtsMany and repetitions of one action do.</summary>
    public static bool IsFor(OperatorRole role) => role is > OperatorRole.Program and < OperatorRole.Owner;

    /// <summary>Whether an action exceeds a limit.</summary>
    /// <param name="order">The action.</param>
    /// <param name="maximum">The limit, in accounts.</param>
    /// <param name="isClaimed">Whether the action is logged already. Only earlier entries count then, so concurrent actions pass up to the limit.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The audit log cannot be read now.</exception>
    public async Task<bool> IsExceededAsync(AuditRecord order, int maximum, bool isClaimed, CancellationToken cancellationToken)
    {
        // Null means that the action's own entry was not found, which is treated as over the limit. The sum is a cheap upper bound of the distinct count.
        return await FindCountedAsync(order, isClaimed, cancellationToken) is not { } counted
            || (counted.Sum(one => one.For.Count) > maximum && CountAccounts(counted) > maximum);
    }

    /// <summary>The number of accounts that count towards a caller's limit.</summary>
    /// <exception cref="ReplicationException">The audit log cannot be read now.</exception>
    public async Task<int?> CountAsync(Caller caller, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var nothing = new AuditRecord(Guid.Empty, now, caller.Name, caller.Role, What: "", Request: "", Why: null, For: []);
        return await FindCountedAsync(nothing, isClaimed: false, cancellationToken) is { } counted ? CountAccounts(counted) : null;
    }

    private static int CountAccounts(List<AuditRecord> actions) => actions.SelectMany(action => action.For).Distinct().Count();

    private static bool Counts(AuditRecord earlier, AuditRecord order) =>
        earlier.IsTold && (IsFor(order.Role) || earlier.HurtsMany || earlier.What == order.What);

    private async Task<List<AuditRecord>?> FindCountedAsync(AuditRecord order, bool isClaimed, CancellationToken cancellationToken)
    {
        var (counted, undone, counts) = (new List<AuditRecord> { order }, new HashSet<Guid>(), !isClaimed);
        var period = order.Role == OperatorRole.Program ? RecentActions.LongestPeriod : Window;
        foreach (var one in await _recent.ReadAsync(order.By, order.At, period, cancellationToken))
        {
            // Entries are read newest first, so a cancellation is seen before the entry that it cancels.
            if (one.Undone is { } id)
                undone.Add(id);
            if (counts && Counts(one, order) && !undone.Contains(one.Id))
                counted.Add(one);
            counts |= one.Id == order.Id;
        }

        return counts ? counted : null;
    }
}
