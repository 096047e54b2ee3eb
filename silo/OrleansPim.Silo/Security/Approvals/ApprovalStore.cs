using OrleansPim.Clustering.Documents;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Approvals;

/// <summary>Asks for a second person where an order hurts many or cannot be undone, as soon as there are two owners.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ApprovalStore(DocumentPool documents, OperatorStore operators, IIdSource ids, TimeProvider time)
{
    private readonly SharedDocument<ApprovalList> _document = new(documents, "trust/approvals", ApprovalList.Empty);

    /// <summary>Lets an order pass, or asks for a second person.</summary>
    /// <param name="order">The order.</param>
    /// <param name="whom">The only subscriber for whom it may be done; <see langword="null"/> if it concerns none, or a list of them.</param>
    /// <param name="list">The list; <see langword="null"/> if it is for no list.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns><see langword="null"/> if it may be done now; otherwise what waits for a second person.</returns>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<ApprovalRequest?> AskAsync(AuditRecord order, string? whom, ApprovedList? list, CancellationToken cancellationToken) =>
        (await operators.GetAsync(cancellationToken)).AsksForTwo(time.GetUtcNow()) ? await FindAsync(order, whom, list, cancellationToken) : null;

    /// <summary>The same for who has helped as many as one person may: a single owner is enough to approve that, unless it is this one.</summary>
    /// <inheritdoc cref="AskAsync"/>
    public async Task<ApprovalRequest?> AskForMoreAsync(AuditRecord order, string? whom, ApprovedList? list, CancellationToken cancellationToken) =>
        (await operators.GetAsync(cancellationToken)).HasApprover(order.By, time.GetUtcNow()) ? await FindAsync(order, whom, list, cancellationToken) : null;

    /// <summary>Whether an order may be done now, for whoever only reads and so cannot ask.</summary>
    /// <inheritdoc cref="AskAsync"/>
    public async Task<bool> IsApprovedAsync(AuditRecord order, string? whom, ApprovedList? list, CancellationToken cancellationToken) =>
        !(await operators.GetAsync(cancellationToken)).AsksForTwo(time.GetUtcNow())
        || (await ListAsync(cancellationToken)).Any(one => one.ApprovedBy is not null && one.IsFor(order.By, order.What, whom, list?.Digest));

    /// <summary>What waits, and what was approved and is not over.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<IReadOnlyList<ApprovalRequest>> ListAsync(CancellationToken cancellationToken) =>
        (await _document.ReadAsync(cancellationToken)).At(time.GetUtcNow());

    /// <summary>Approves an order of somebody else.</summary>
    /// <returns>What was approved; <see langword="null"/> if nothing of this id waits for this person.</returns>
    /// <exception cref="ReplicationException">It was not approved, or it cannot be told.</exception>
    public async Task<ApprovalRequest?> ApproveAsync(string id, string by, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        return (await _document.ChangeAsync(list => list.Approve(id, by, now), cancellationToken))?.Requests.First(one => one.Id == id);
    }

    private async Task<ApprovalRequest?> FindAsync(AuditRecord order, string? whom, ApprovedList? list, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var id = Convert.ToHexStringLower(ids.NextId().ToByteArray().AsSpan(0, 4));
        var request = new ApprovalRequest(id, order.By, order.What, whom, order.Why, now, now + ApprovalList.Wait) { List = list };
        var all = await _document.ChangeAsync(before => before.Ask(request), cancellationToken);
        var asked = all!.At(now).First(one => one.IsFor(order.By, order.What, whom, list?.Digest));
        return asked.ApprovedBy is null ? asked : null;
    }
}
