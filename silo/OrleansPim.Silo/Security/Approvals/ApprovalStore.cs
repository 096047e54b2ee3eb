using OrleansPim.Clustering.Documents;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Approvals;

/// <summary>Enforces two-person approval for actions that affect many subscribers or cannot be undone, once there are two owners.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ApprovalStore(DocumentPool documents, OperatorStore operators, IIdSource ids, TimeProvider time)
{
    private readonly SharedDocument<ApprovalList> _document = new(documents, "trust/approvals", ApprovalList.Empty);

    /// <summary>Allows an action, or requests its approval.</summary>
    /// <param name="order">The admin action.</param>
    /// <param name="whom">The only subscriber for whom it may be done; <see langword="null"/> if it concerns none, or a list of them.</param>
    /// <param name="list">The list; <see langword="null"/> if it is for no list.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns><see langword="null"/> if the action may run now; otherwise the pending request.</returns>
    /// <exception cref="ReplicationException">The approvals cannot be read or written now.</exception>
    public async Task<ApprovalRequest?> AskAsync(AuditRecord order, string? whom, ApprovedList? list, CancellationToken cancellationToken) =>
        (await operators.GetAsync(cancellationToken)).AsksForTwo(time.GetUtcNow()) ? await FindAsync(order, whom, list, cancellationToken) : null;

    /// <summary>The same for an operator who has reached the hourly account limit. It applies as soon as one other person is an owner.</summary>
    /// <inheritdoc cref="AskAsync"/>
    public async Task<ApprovalRequest?> AskForMoreAsync(AuditRecord order, string? whom, ApprovedList? list, CancellationToken cancellationToken) =>
        (await operators.GetAsync(cancellationToken)).HasApprover(order.By, time.GetUtcNow()) ? await FindAsync(order, whom, list, cancellationToken) : null;

    /// <summary>The same for an action that only an owner may ever do alone. Anybody else waits even if no owner is named yet.</summary>
    /// <remarks>An approval allows the action once.</remarks>
    /// <inheritdoc cref="AskAsync"/>
    public async Task<ApprovalRequest?> AskSecondPersonAsync(AuditRecord order, string? whom, ApprovedList? list, CancellationToken cancellationToken)
    {
        if (order.Role == OperatorRole.Owner && !(await operators.GetAsync(cancellationToken)).HasApprover(order.By, time.GetUtcNow()))
            return null;
        var request = NewRequest(order, whom, list);
        var all = await _document.ChangeAsync(before => before.Use(request) ?? before.Ask(request), cancellationToken);
        return all!.Find(request);
    }

    /// <summary>Whether an action may run now. For read-only processes, which cannot store a request.</summary>
    /// <inheritdoc cref="AskAsync"/>
    public async Task<bool> IsApprovedAsync(AuditRecord order, string? whom, ApprovedList? list, CancellationToken cancellationToken) =>
        !(await operators.GetAsync(cancellationToken)).AsksForTwo(time.GetUtcNow())
        || (await ListAsync(cancellationToken)).Any(one => one.ApprovedBy is not null && one.IsFor(order.By, order.What, whom, list?.Digest));

    /// <summary>Lists the unexpired requests, pending and approved.</summary>
    /// <exception cref="ReplicationException">The approvals cannot be read now.</exception>
    public async Task<IReadOnlyList<ApprovalRequest>> ListAsync(CancellationToken cancellationToken) =>
        (await _document.ReadAsync(cancellationToken)).At(time.GetUtcNow());

    /// <summary>Approves another operator's action.</summary>
    /// <returns>The request; <see langword="null"/> if it is unknown, expired or the approver's own.</returns>
    /// <exception cref="ReplicationException">The write failed, or its outcome is unknown.</exception>
    public async Task<ApprovalRequest?> ApproveAsync(string id, string by, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        return (await _document.ChangeAsync(list => list.Approve(id, by, now), cancellationToken))?.Requests.First(one => one.Id == id);
    }

    private async Task<ApprovalRequest?> FindAsync(AuditRecord order, string? whom, ApprovedList? list, CancellationToken cancellationToken)
    {
        var request = NewRequest(order, whom, list);
        var all = await _document.ChangeAsync(before => before.Ask(request), cancellationToken);
        var asked = all!.Find(request)!;
        return asked.ApprovedBy is null ? asked : null;
    }

    private ApprovalRequest NewRequest(AuditRecord order, string? whom, ApprovedList? list)
    {
        var now = time.GetUtcNow();
        var id = Convert.ToHexStringLower(ids.NextId().ToByteArray().AsSpan(0, 4));
        return new ApprovalRequest(id, order.By, order.What, whom, order.Why, now, now + ApprovalList.Wait) { List = list };
    }
}
