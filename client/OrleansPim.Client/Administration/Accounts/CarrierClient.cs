namespace OrleansPim.Client.Administration;

/// <summary>The carrier API, for billing programs. Every call may be repeated, and fails with an <see cref="AdministrationException"/>.</summary>
/// <remarks>Thread-safe. It never retries. It needs a token with the role <c>program</c>, <c>operator</c> or <c>owner</c>.</remarks>
public sealed class CarrierClient
{
    private readonly AdministrationCalls _calls;

    /// <summary>Creates a client.</summary>
    /// <param name="http">An HTTP client whose base address is the admin API of a node.</param>
    /// <param name="token">The bearer token.</param>
    public CarrierClient(HttpClient http, string token) => _calls = new AdministrationCalls(http, token);

    /// <summary>Creates a client with the address and the token of another.</summary>
    public CarrierClient(AdministrationClient client) => _calls = client.Calls;

    /// <summary>Creates an account, unless it exists. A deleted account gives <see cref="AdministrationError.Refused"/>.</summary>
    public Task<ProvisionedAccount> ProvisionAsync(string id, NewAccount account, CancellationToken cancellationToken) =>
        _calls.SendAsync<ProvisionedAccount>(HttpMethod.Put, PathOf(id), account, cancellationToken);

    /// <summary>Gets an account, also a deleted one.</summary>
    public Task<Account> GetAsync(string id, CancellationToken cancellationToken) => SendAsync(HttpMethod.Get, id, "", cancellationToken);

    /// <summary>Gets the account of a number's latest owner.</summary>
    public Task<Account> GetByNumberAsync(string number, CancellationToken cancellationToken) =>
        _calls.SendAsync<Account>(HttpMethod.Get, $"admin/v1/numbers/{AdministrationCalls.Segment(number)}", null, cancellationToken);

    /// <summary>Creates a new setup link for an account that has never had a device.</summary>
    public Task<SetupLink> CreateLinkAsync(string id, int days, CancellationToken cancellationToken) =>
        _calls.SendAsync<SetupLink>(HttpMethod.Post, $"{PathOf(id)}/link", new SetupLinkRequest(days), cancellationToken);

    /// <summary>Replaces the plan.</summary>
    public Task<Account> SetPlanAsync(string id, AccountPlan plan, CancellationToken cancellationToken) =>
        _calls.SendAsync<Account>(HttpMethod.Put, $"{PathOf(id)}/plan", plan, cancellationToken);

    /// <summary>Suspends an account.</summary>
    public Task<Account> SuspendAsync(string id, CancellationToken cancellationToken) => SendAsync(HttpMethod.Put, id, "/suspension", cancellationToken);

    /// <summary>Ends a suspension. A program cannot end one that a person imposed (<see cref="AdministrationError.Refused"/>).</summary>
    public Task<Account> ResumeAsync(string id, CancellationToken cancellationToken) => SendAsync(HttpMethod.Delete, id, "/suspension", cancellationToken);

    /// <summary>Deletes an account. It can be reinstated for 30 days.</summary>
    public Task<Account> DeleteAsync(string id, CancellationToken cancellationToken) => SendAsync(HttpMethod.Delete, id, "", cancellationToken);

    /// <summary>Reinstates a deleted account, with its data and device passwords.</summary>
    public Task<Account> ReturnAsync(string id, CancellationToken cancellationToken) => SendAsync(HttpMethod.Post, id, "/return", cancellationToken);

    /// <summary>Changes an account's phone number. One that an account in use has gives <see cref="AdministrationError.Refused"/>.</summary>
    public Task<Account> SetNumberAsync(string id, string number, CancellationToken cancellationToken) =>
        _calls.SendAsync<Account>(HttpMethod.Put, $"{PathOf(id)}/number", new NumberRequest(number), cancellationToken);

    /// <summary>Takes the phone number from an account, so that another one can get it.</summary>
    public Task<Account> RemoveNumberAsync(string id, CancellationToken cancellationToken) => SendAsync(HttpMethod.Delete, id, "/number", cancellationToken);

    /// <summary>Gives the number of a deleted account to a new account, which gets an id of its own.</summary>
    public Task<ProvisionedAccount> RecycleAsync(string id, NewAccount successor, CancellationToken cancellationToken) =>
        _calls.SendAsync<ProvisionedAccount>(HttpMethod.Put, $"{PathOf(id)}/successor", successor, cancellationToken);

    /// <summary>Gives a recycled number back to an account. Delete the account of the later owner first.</summary>
    public Task<Account> ReclaimNumberAsync(string id, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Delete, id, "/successor", cancellationToken);

    /// <summary>Gets a page of the ids of all accounts, also of deleted ones.</summary>
    /// <param name="after"><see cref="SubscriberList.After"/> of the previous page; <see langword="null"/> for the first.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<SubscriberList> ListAsync(string? after, CancellationToken cancellationToken) =>
        _calls.SendAsync<SubscriberList>(HttpMethod.Get, $"admin/v1/accounts?after={Uri.EscapeDataString(after ?? string.Empty)}", null, cancellationToken);

    /// <summary>Changes the fields of the profile that are not <see langword="null"/>. An empty string removes one.</summary>
    public Task<Account> ChangeProfileAsync(string id, SubscriberProfile fields, CancellationToken cancellationToken) =>
        _calls.SendAsync<Account>(HttpMethod.Patch, $"{PathOf(id)}/profile", fields, cancellationToken);

    /// <summary>Signs all devices out, ends all links, codes and secret URLs, and pauses all shares. Use the same random id for a retry.</summary>
    public Task<Account> SecureAsync(string id, Guid requestId, CancellationToken cancellationToken) =>
        _calls.SendAsync<Account>(HttpMethod.Post, $"{PathOf(id)}/secure", new { requestId }, cancellationToken);

    /// <summary>Unlinks an account from its identity at the provider. Use the same random id for a retry.</summary>
    public Task<Account> UnlinkAsync(string id, Guid requestId, CancellationToken cancellationToken) =>
        _calls.SendAsync<Account>(HttpMethod.Post, $"{PathOf(id)}/unlink", new { requestId }, cancellationToken);

    /// <summary>Gets the calling program's share: how many accounts it may suspend, delete or downgrade within 24 hours.</summary>
    public Task<ProgramShare> GetShareAsync(CancellationToken cancellationToken) =>
        _calls.SendAsync<ProgramShare>(HttpMethod.Get, "admin/v1/share", null, cancellationToken);

    private static string PathOf(string id) => $"admin/v1/accounts/{AdministrationCalls.Segment(id)}";

    private Task<Account> SendAsync(HttpMethod method, string id, string part, CancellationToken cancellationToken) =>
        _calls.SendAsync<Account>(method, PathOf(id) + part, null, cancellationToken);
}
