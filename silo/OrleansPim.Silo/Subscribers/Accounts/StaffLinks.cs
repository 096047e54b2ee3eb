using OrleansPim.Client;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Subscribers.Accounts;

/// <summary>Ends unused one-time links that staff have made. Thread-safe.</summary>
/// <remarks>Until the upgrade to 0.8.0 is finalized, all links of an account end together.</remarks>
internal sealed class StaffLinks(PimClient client, AuditLog log, SubscriberRound round, RegionSet regions, TimeProvider time)
{
    /// <summary>Ends the link that expires at this time.</summary>
    public Task WithdrawAsync(SubscriberId id, DateTimeOffset until, CancellationToken cancellationToken) =>
        WithdrawAsync(id, seenBy: null, until, cancellationToken);

    /// <summary>Ends the links that a person may have seen, in every account for which the audit log has such an action. It can be repeated.</summary>
    /// <remarks>A program passes its links on to subscribers, so they outlast a change of its token.</remarks>
    /// <returns>The accounts that cannot be changed now.</returns>
    /// <exception cref="ReplicationException">The audit log cannot be read now.</exception>
    public async Task<List<string>> WithdrawSeenByAsync(string name, CancellationToken cancellationToken)
    {
        var period = new UndoPeriod(name, time.GetUtcNow() - LinkRequest.MaximumLifetime, Until: null);
        var actions = await ActionHistory.ReadAsync(log, period, after: null, cancellationToken);
        var ids = actions.Where(account => account.Any(IsPersonsLink)).Select(account => account.Key).ToList();
        var failed = await round.AskAsync(ids, WithdrawOneAsync, static (id, _) => id, cancellationToken);
        return [.. failed.OfType<string>()];

        async Task<string?> WithdrawOneAsync(string id, CancellationToken stop)
        {
            try
            {
                await WithdrawAsync(SubscriberId.Parse(id), name, until: null, stop);
            }
            catch (InvalidException exception) when (exception.Reason is InvalidReason.UnknownSubscriber or InvalidReason.AccountDeleted)
            {
                // An action is logged before its id is looked up, and links end with their account.
            }

            return null;
        }
    }

    private static bool IsPersonsLink(PastAction action) => action is { Subject: AccountOrderKinds.SendLink, First.Role: not OperatorRole.Program };

    private async Task WithdrawAsync(SubscriberId id, string? seenBy, DateTimeOffset? until, CancellationToken cancellationToken)
    {
        var access = client.Operator.Subscriber(id).Access;
        if (regions.Allows(Features.SingleWithdrawals))
        {
            await access.WithdrawStaffLinksAsync(seenBy, until, cancellationToken);
            return;
        }

        var open = (await access.GetAsync(cancellationToken)).Links;
        if (open.Any(link => link.By == DeviceId.Administration))
            await access.WithdrawAsync(withRecoveryCodes: false, cancellationToken);
    }
}
