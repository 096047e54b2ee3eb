namespace OrleansPim.Client.Administration;

/// <summary>Admin API calls for operators, approvals and the audit log.</summary>
/// <remarks>Thread-safe. Never retries. Every method throws <see cref="AdministrationException"/>.</remarks>
public sealed class TrustClient
{
    private readonly AdministrationCalls _calls;

    internal TrustClient(AdministrationCalls calls) => _calls = calls;

    /// <summary>Lists all operators who have been issued a token.</summary>
    public Task<IReadOnlyList<OperatorFigures>> ListOperatorsAsync(CancellationToken cancellationToken) =>
        _calls.SendAsync<IReadOnlyList<OperatorFigures>>(HttpMethod.Get, "admin/operators", body: null, cancellationToken);

    /// <summary>Issues a token to an operator.</summary>
    /// <param name="name">The operator's name.</param>
    /// <param name="role"><c>viewer</c>, <c>support</c>, <c>operator</c> or <c>owner</c>.</param>
    /// <param name="days">The token's lifetime in days, or <see langword="null"/> for the default.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<OperatorAdded> AddOperatorAsync(string name, string role, int? days, CancellationToken cancellationToken) => _calls.SendAsync<OperatorAdded>(
        HttpMethod.Post, $"{Operator(name)}?role={Uri.EscapeDataString(role)}{(days is null ? "" : $"&days={days}")}", body: null, cancellationToken);

    /// <summary>Creates a break-glass token, to be stored securely. It approves one owner's actions while the other owners are unreachable.</summary>
    /// <param name="name">The token's name.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<OperatorAdded> AddSpareAsync(string name, CancellationToken cancellationToken) =>
        _calls.SendAsync<OperatorAdded>(HttpMethod.Post, $"{Operator(name)}/spare", body: null, cancellationToken);

    /// <summary>Revokes an operator's token, or blocks an SSO owner.</summary>
    public Task RevokeOperatorAsync(string name, CancellationToken cancellationToken) =>
        _calls.TellAsync(HttpMethod.Delete, Operator(name), body: null, cancellationToken);

    /// <summary>Makes the node write a new node token to its data folder. The previous token is revoked immediately.</summary>
    public Task RenewNodeTokenAsync(CancellationToken cancellationToken) => _calls.TellAsync(HttpMethod.Post, "admin/token", body: null, cancellationToken);

    /// <summary>Gets one page of the audit log, newest first.</summary>
    /// <param name="page">The value of <see cref="OrderPage.Earlier"/>, or <see langword="null"/> for the newest page.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<OrderPage> ListOrdersAsync(long? page, CancellationToken cancellationToken) =>
        _calls.SendAsync<OrderPage>(HttpMethod.Get, $"admin/orders{(page is null ? "" : $"?page={page}")}", body: null, cancellationToken);

    /// <summary>Reads the whole audit log on demand, newest first.</summary>
    internal IAsyncEnumerable<OrderFigures> ListAllOrdersAsync(CancellationToken cancellationToken) =>
        Paging.ReadAsync((long? page) => ListOrdersAsync(page, cancellationToken), page => page.Earlier).SelectMany(page => page.Orders);

    /// <summary>Reads the whole audit log and reports whether it was altered or truncated.</summary>
    /// <param name="known">A <see cref="TrailReport.Mark"/> from an earlier verification, or <see langword="null"/> for none.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<TrailReport> VerifyOrdersAsync(string? known, CancellationToken cancellationToken) => _calls.SendAsync<TrailReport>(
        HttpMethod.Get, $"admin/orders/verification{(known is null ? "" : $"?known={Uri.EscapeDataString(known)}")}", body: null, cancellationToken);

    /// <summary>Lists the admin actions that are awaiting two-person approval or have been approved.</summary>
    public Task<IReadOnlyList<ApprovalFigures>> ListApprovalsAsync(CancellationToken cancellationToken) =>
        _calls.SendAsync<IReadOnlyList<ApprovalFigures>>(HttpMethod.Get, "admin/approvals", body: null, cancellationToken);

    /// <summary>Lists all subscribers to which a pending or approved action applies.</summary>
    public Task<ApprovalSubscribers> ListApprovalSubscribersAsync(string id, CancellationToken cancellationToken) => _calls.SendAsync<ApprovalSubscribers>(
        HttpMethod.Get, $"admin/approvals/{AdministrationCalls.Segment(id)}/subscribers", body: null, cancellationToken);

    /// <summary>Approves another operator's action. That operator then submits it again.</summary>
    public Task<ApprovalFigures> ApproveAsync(string id, CancellationToken cancellationToken) =>
        _calls.SendAsync<ApprovalFigures>(HttpMethod.Post, $"admin/approvals/{AdministrationCalls.Segment(id)}", body: null, cancellationToken);

    private static string Operator(string name) => $"admin/operators/{AdministrationCalls.Segment(name)}";
}
