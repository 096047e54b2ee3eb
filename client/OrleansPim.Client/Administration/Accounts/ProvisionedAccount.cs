namespace OrleansPim.Client.Administration;

/// <summary>The result of provisioning.</summary>
/// <param name="Account">The account.</param>
/// <param name="IsCreated">Whether this request created it. If not, the request changed nothing.</param>
/// <param name="Link">The setup link, if this request created the account and asked for one.</param>
public sealed record ProvisionedAccount(Account Account, bool IsCreated, SetupLink? Link);
