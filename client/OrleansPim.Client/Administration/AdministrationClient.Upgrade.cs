namespace OrleansPim.Client.Administration;

public sealed partial class AdministrationClient
{
    /// <summary>Permanently switches the deployment to the newest storage format. Refused while an older process is running. Safe to repeat.</summary>
    public Task<UpgradeReport> FinalizeUpgradeAsync(CancellationToken cancellationToken) =>
        SendAsync<UpgradeReport>(HttpMethod.Post, "admin/upgrade/finalization", cancellationToken);

    /// <summary>Verifies the production checklist on a single node, or on the cluster of the responding silo. Changes nothing.</summary>
    public Task<CheckReport> CheckAsync(CancellationToken cancellationToken) => SendAsync<CheckReport>(HttpMethod.Get, "admin/check", cancellationToken);
}
