using OrleansPim.Client.Administration;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Audit;

namespace OrleansPim.Silo.Security.Approvals;

/// <summary>Finds the subscribers that an approval request covers, so that the approver can review them.</summary>
/// <remarks>Thread-safe. The audit log has every request that asked for approval, with its subscribers.</remarks>
internal sealed class ListedSubscribers(AuditLog trail)
{
    // Requests come through several silos, and their clocks differ.
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(10);

    /// <summary>Reads the subscribers of a request.</summary>
    /// <exception cref="ReplicationException">The audit log cannot be read now.</exception>
    public async Task<ApprovalSubscribers> ReadAsync(ApprovalRequest request, CancellationToken cancellationToken)
    {
        if (request.List is not { } list)
            return new ApprovalSubscribers(request.Whom is { } one ? [one] : [], Unnamed: 0);
        var found = new SortedSet<string>(StringComparer.Ordinal);
        for (long? page = null; found.Count < list.Digest.Count;)
        {
            var read = await trail.ReadAsync(page, cancellationToken);
            var orders = read.Entries.Select(entry => entry.Read()).OfType<AuditRecord>().ToList();
            found.UnionWith(orders.Where(order => order.Approval == request.Id).SelectMany(order => order.For));
            if (read.Pages == 0 || (orders.Count > 0 && orders.All(order => order.At < request.At - Tolerance)))
                break;
            page = read.Pages;
        }

        return new ApprovalSubscribers([.. found], list.Digest.Count - found.Count);
    }
}
